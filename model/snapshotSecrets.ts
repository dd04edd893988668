import { z } from "zod";
import type { SnapshotsConfig } from "./cluster/snapshots";
import { ConfigError, type ConfigProblem } from "./configError";
import { parseConfig } from "./parseConfig";

/** The stack's configuration key for these secrets. */
export const SNAPSHOT_SECRETS = "quorate:snapshotSecrets";

const setCommand = (path: string) => `pulumi config set --stack STACK --secret --path '${SNAPSHOT_SECRETS}.${path}'`;

/** A secret access key, or a private key in PEM; no message repeats it. */
export const secretSchema = z
    .string()
    .regex(/^([\w/+=.~-]+|-----BEGIN [\w ]+-----[\w/+=\s]+-----END [\w ]+-----)\s*$/, {
        error: "is neither a secret access key nor a private SSH key; write it alone, as it was given to you",
    });

const secretsSchema = z.strictObject({
    /** By the store's name: the secret access key of `s3`, the private key of `sftp`. */
    stores: z.record(z.string(), secretSchema).optional(),
    /** A URL that receives a POST request when a snapshot fails. */
    webhook: z
        .string()
        .regex(/^https?:\/\/[!#-[\]-~]+$/, { error: "is not a URL; write for example https://hooks.example.org/..." })
        .optional(),
});

/** The stores' credentials and the webhook URL, from the stack's encrypted configuration. */
export type SnapshotSecrets = z.output<typeof secretsSchema>;

/**
 * Reads the secrets of a configuration's stores.
 * @throws ConfigError with every problem at once, and without any value
 */
export function parseSnapshotSecrets({ stores }: SnapshotsConfig, input: unknown): SnapshotSecrets {
    const secrets = parseConfig(secretsSchema, input, SNAPSHOT_SECRETS);
    const given = Object.keys(secrets.stores ?? {});
    const names = stores.map(({ name }) => name);
    const problems: ConfigProblem[] = [
        ...stores
            .filter(({ name }) => !given.includes(name))
            .map(({ name, kind }) => ({
                path: `stores.${name}`,
                message: `is missing: ${kind === "s3" ? "the secret access key" : "the private SSH key"} of that store; run: ${setCommand(`stores.${name}`)}`,
            })),
        ...given
            .filter((name) => !names.includes(name))
            .map((name) => ({
                path: `stores.${name}`,
                message: `is the secret of no store; take it out, or write the name of one: ${names.join(", ") || "there is none"}`,
            })),
    ];
    if (problems.length > 0) throw new ConfigError(SNAPSHOT_SECRETS, problems);
    return secrets;
}
