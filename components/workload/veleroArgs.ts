import { z } from "zod";
import { s3StoreSchema } from "../../model/cluster/snapshots";
import { parseSchedule } from "../../model/cron";
import { imageSchema } from "../../model/image";
import { parsedWith } from "../../model/refinements";
import { secretSchema } from "../../model/snapshotSecrets";
import { problemIf, type Rule } from "../../model/rules";
import type { ArgsReader, ArgsWithInputs } from "./argsWithInputs";
import { environmentSchema } from "./environment";
import { requiredBecause, wholeNumber } from "./fields";
import { burstableExceedsRequests, resourcesSchema } from "./resources";

const { endpoint, region, bucket, accessKeyId, ca } = s3StoreSchema.shape;

const storeSchema = z.strictObject(
    {
        /** URL of the store, without the bucket. */
        endpoint,
        /** The region; many stores accept any value. */
        region,
        /** An existing bucket. */
        bucket,
        /**
         * Prefix in the bucket, used only by this cluster. Clusters that share a prefix delete each other's expired
         * backups.
         */
        folder: z
            .string({
                error: requiredBecause("write a folder of the bucket for this cluster alone, for example velero/prod"),
            })
            .regex(/^[a-z0-9][\w.-]*(\/[\w.-]+)*$/, {
                error: ({ input }) =>
                    `${JSON.stringify(input)} is no folder in a bucket; write for example velero/prod`,
            }),
        /** The access key ID. */
        accessKeyId,
        /** The secret access key. It is stored as a stack secret and as a Secret in the cluster. */
        secretAccessKey: secretSchema,
        /** PEM certificates of the private CA that signed the endpoint's certificate. */
        ca,
    },
    { error: requiredBecause("write the S3 store that backups go to") },
);

const fields = z.strictObject({
    /** The S3 store for backups. */
    store: storeSchema,
    /**
     * Whether backups contain Secrets. Velero does not encrypt backups: with `inClear`, anyone who can read the store
     * can read them. With `leftOut`, you must restore them from another source.
     */
    secrets: z.enum(["inClear", "leftOut"], {
        error: 'is required, because Velero encrypts nothing; write "leftOut", or "inClear" if all readers of the store may read every Secret',
    }),
    /** Cron schedule of the backups, in UTC. */
    schedule: z
        .string()
        .default("0 1 * * *")
        .superRefine((text, context) => void parsedWith(parseSchedule)(text, context)),
    /** Days until a backup is deleted. */
    keepDays: wholeNumber(1).default(30),
    /**
     * Whether backups contain the files in pod volumes, which an agent reads as root on each node. The default is true
     * with a `volumePassword`. Without one, you must choose, because anyone who can read the store can read the files.
     */
    volumes: z.boolean().optional(),
    /**
     * The password that encrypts the files in volumes. Keep it outside the cluster, and never change it: no backup of
     * the folder can be read without it. Omit it if the folder has volume backups that were made without one.
     */
    volumePassword: z.string().regex(/\S/, { error: "is empty; write a long random password" }).optional(),
    /** Velero image, 1.18 or newer. */
    image: imageSchema.default("docker.io/velero/velero:v1.18.3"),
    /** Image of Velero's S3 plugin. */
    pluginImage: imageSchema.default("docker.io/velero/velero-plugin-for-aws:v1.14.3"),
    /** Environment variables, for example to reach the store through a proxy. */
    env: environmentSchema,
    /** Resources of the Velero server and of the agent on each node. */
    resources: resourcesSchema.prefault({
        qos: "burstable",
        requests: { cpu: "100m", memory: "128Mi" },
        limits: { memory: "1Gi" },
    }),
});

/**
 * Without a password, neither default would be safe: one loses the data, and the other exposes it. A password that we
 * generated would be lost with the state, and one derived from the store's key with that key's rotation.
 */
const volumesChosen: Rule<Backups> = ({ volumes, volumePassword }) =>
    problemIf(
        volumes === undefined && volumePassword === undefined,
        "volumes",
        "is required without a volumePassword; for new backups, run `openssl rand -hex 32 | pulumi config set --secret quorate:volumePassword --stack STACK`, and in your own program pass that as volumePassword; write true if the store already has volume backups, which need Velero's public password, or false to restore claims without their data",
    );

/** The validated arguments, with defaults. */
export type Backups = z.output<typeof fields>;

/** The arguments of {@link VeleroBackups} without Outputs. */
export type PlainBackupsArgs = z.input<typeof fields>;

const PLAIN = ["volumes"] as const;

/** The arguments of {@link VeleroBackups}. Each may be an Output, unless it decides which resources are created. */
export type VeleroBackupsArgs = ArgsWithInputs<PlainBackupsArgs, (typeof PLAIN)[number]>;

/** How {@link VeleroBackups} reads its arguments. */
export const BACKUPS_READER: ArgsReader<Backups> = {
    component: "VeleroBackups",
    fields,
    rules: [burstableExceedsRequests, volumesChosen],
    plain: PLAIN,
};
