import { parse } from "yaml";
import { z } from "zod";
import { attempt } from "../../model/attempt";

/** Compares EncryptionConfigurations (kubernetes.io/docs/tasks/administer-cluster/encrypt-data). No result or error contains a secret. */

const keys = z.object({ keys: z.array(z.object({ name: z.coerce.string(), secret: z.string() })) }).nullish();
const schema = z.object({
    resources: z.array(
        z.object({
            resources: z.array(z.string()),
            providers: z.array(
                z.object({
                    aescbc: keys,
                    aesgcm: keys,
                    secretbox: keys,
                    kms: z.object({ name: z.string(), apiVersion: z.string().default("v1") }).nullish(),
                    identity: z.object({}).nullish(),
                }),
            ),
        }),
    ),
});
type Entry = z.output<typeof schema>["resources"][number];

/** A way to read stored objects. */
interface Reader {
    readonly name: string;
    readonly secret?: string;
}

const IDENTITY: Reader = { name: "the provider identity" };

/** Undefined for a text that is no EncryptionConfiguration; a parser's error would quote it. */
function entriesOf(text: string): readonly Entry[] | undefined {
    if (text === "") return [];
    return attempt(() => schema.parse(parse(text, { logLevel: "error", merge: true })).resources);
}

/** `*.` names the core group, which has no suffix otherwise. */
const qualified = (resource: string) => (resource.includes(".") ? resource : `${resource}.`).toLowerCase();

/** The API server takes the most specific match; a resource without one is stored unencrypted. */
function readersOf(entries: readonly Entry[], resource: string): readonly Reader[] {
    const name = qualified(resource);
    const matching = [name, `*${name.slice(name.indexOf("."))}`, "*.*"]
        .map((pattern) => entries.filter(({ resources }) => resources.map(qualified).includes(pattern)))
        .find((found) => found.length > 0);
    if (matching === undefined) return [IDENTITY];
    return matching
        .flatMap(({ providers }) => providers)
        .flatMap((provider): Reader[] => [
            ...(provider.identity ? [IDENTITY] : []),
            ...(provider.kms ? [{ name: `the KMS ${provider.kms.apiVersion} provider ${provider.kms.name}` }] : []),
            ...(["aescbc", "aesgcm", "secretbox"] as const).flatMap((kind) =>
                (provider[kind]?.keys ?? []).map(({ name, secret }) => ({
                    name: `the ${kind} key ${name}`,
                    secret: secret.trim(),
                })),
            ),
        ]);
}

/**
 * What the current configuration lacks to read everything that the earlier one could, as in `the aescbc key old for secrets`.
 * An empty text stands for a cluster without encryption at rest.
 * @throws Error if either text is no EncryptionConfiguration
 */
export function missingProviders(earlier: string, current: string): string[] {
    const [before, now] = [entriesOf(earlier), entriesOf(current)];
    if (before === undefined || now === undefined)
        throw new Error(
            `${before === undefined ? "the snapshot's encryption file" : "the current file"} is not a valid EncryptionConfiguration`,
        );
    const resources = new Set([...before, ...now].flatMap((entry) => entry.resources));
    return [...resources].flatMap((resource) => {
        const present = readersOf(now, resource);
        return readersOf(before, resource)
            .filter(({ name, secret }) => !present.some((other) => other.name === name && other.secret === secret))
            .map(({ name }) => `${name} for ${resource}`);
    });
}
