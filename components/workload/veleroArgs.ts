import { z } from "zod";
import { s3StoreSchema } from "../../model/cluster/snapshots";
import { parseSchedule } from "../../model/cron";
import { imageSchema } from "../../model/image";
import { parseConfig } from "../../model/parseConfig";
import { secretSchema } from "../../model/snapshotSecrets";
import { environmentSchema } from "./environment";
import { neededBecause, wholeNumber } from "./fields";
import { burstableHasRoom, resourcesSchema } from "./resources";
import { withRules } from "./rules";

const { endpoint, region, bucket, accessKeyId, ca } = s3StoreSchema.shape;

const storeSchema = z.strictObject(
    {
        /** URL of the store, without the bucket. */
        endpoint,
        /** As the store calls it; many take any. */
        region,
        /** Must be there. */
        bucket,
        /** Folder in the bucket for this cluster alone: whoever shares it deletes the others' backups when they are old. */
        folder: z
            .string({
                error: neededBecause("write a folder of the bucket for this cluster alone, for example velero/prod"),
            })
            .regex(/^[a-z0-9][\w.-]*(\/[\w.-]+)*$/, {
                error: ({ input }) =>
                    `${JSON.stringify(input)} is no folder in a bucket; write for example velero/prod`,
            }),
        /** The public half of the credentials. */
        accessKeyId,
        /** The other half. It becomes a secret of the stack and of the cluster. */
        secretAccessKey: secretSchema,
        /** PEM certificates of the private CA that signed the endpoint's certificate. */
        ca,
    },
    { error: neededBecause("write the S3 store that backups go to") },
);

const fields = z.strictObject({
    /** The S3 store that backups go to. */
    store: storeSchema,
    /**
     * What becomes of Secrets. Velero encrypts nothing, so `inClear` shows them to whoever may read the store; with `leftOut` a
     * restore needs them from elsewhere.
     */
    secrets: z.enum(["inClear", "leftOut"], {
        error: 'must be said, because Velero encrypts nothing; write "leftOut", or "inClear" if whoever reads the store may read every Secret',
    }),
    /** When backups are taken, as in cron, by UTC. */
    schedule: z
        .string()
        .default("0 1 * * *")
        .superRefine((text, context) => {
            try {
                parseSchedule(text);
            } catch (error) {
                context.addIssue({ code: "custom", message: (error as Error).message });
            }
        }),
    /** Days until a backup is deleted. */
    keepDays: wholeNumber(1).default(30),
    /** Also backs up the files in pods' volumes, with an agent on each node that runs as root and reads them there. */
    volumes: z.boolean().default(false),
    /** Velero, 1.18 or newer. */
    image: imageSchema.default("docker.io/velero/velero:v1.18.3"),
    /** Its plugin for S3. */
    pluginImage: imageSchema.default("docker.io/velero/velero-plugin-for-aws:v1.14.3"),
    /** For example the proxy on the way to the store. */
    env: environmentSchema,
    /** Of Velero itself, and of the agent on each node. */
    resources: resourcesSchema.prefault({
        qos: "burstable",
        requests: { cpu: "100m", memory: "128Mi" },
        limits: { memory: "1Gi" },
    }),
});

/** Backups with every default filled in. */
export type Backups = z.output<typeof fields>;

/** The arguments of {@link VeleroBackups}. Plain values, so that all of them are checked before anything is created. */
export type VeleroBackupsArgs = z.input<typeof fields>;

/**
 * Checks the arguments and fills in the defaults.
 * @throws ConfigError with every problem at once, each with its key path, the reason, and what to write instead
 */
export function parseBackups(componentName: string, args: VeleroBackupsArgs): Backups {
    return parseConfig(withRules(fields, [burstableHasRoom]), args, `VeleroBackups ${componentName}`);
}
