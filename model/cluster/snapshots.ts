import { bech32 } from "@scure/base";
import { z } from "zod";
import { caSchema } from "../caCertificates";
import { atLeast, Duration, durationSchema, durationWithDefault } from "../duration";
import { machineSchema, nameSchema, portSchema, userSchema } from "../fields";
import { hostKeySchema } from "../hostKey";

const RECIPIENT = /^age1[02-9ac-hj-np-z]{58}$/;
const KEY_BYTES = 32;

/**
 * An age public key (C2SP age specification, "The X25519 recipient type"). Messages never quote an invalid value, which
 * may be a secret key.
 */
export const recipientSchema = z
    .string()
    .refine(isRecipient, {
        error: ({ input }) =>
            String(input).toUpperCase().startsWith("AGE-SECRET-KEY-")
                ? "is a secret key, which must not come near the cluster; write the public one, `age1...`, that `age-keygen -y FILE` prints, and make a new pair if this file has been shared"
                : "is no public key of age, or not copied whole; write what `age-keygen -y FILE` prints: age1 and 58 letters and digits",
    })
    .meta({ pattern: RECIPIENT.source });

function isRecipient(text: string): boolean {
    const decoded = RECIPIENT.test(text) ? bech32.decodeUnsafe(text) : undefined;
    return decoded !== undefined && bech32.fromWordsUnsafe(decoded.words)?.length === KEY_BYTES;
}

/** A name or path with only safe characters, because it is used in commands, URLs and configuration files. */
const plainText = (pattern: RegExp, example: string) =>
    z.string().regex(pattern, {
        error: ({ input }) =>
            `${JSON.stringify(input)} has other characters than letters, digits, "_", "." and "-"; write for example ${example}`,
    });
const folderSchema = plainText(/^(\/[A-Za-z0-9_-][A-Za-z0-9_.-]*)+$/, "/srv/snapshots");

const endpointSchema = z.string().regex(/^https?:\/\/[A-Za-z0-9][A-Za-z0-9.-]*(:\d{1,5})?$/, {
    error: ({ input }) =>
        // Without the value: it may hold a password.
        String(input).includes("@")
            ? "holds a user or a password, which previews and hosts would show; write accessKeyId, and the secret into the stack's secrets"
            : "is not a store's URL; write for example https://s3.example.org, without the bucket",
});

const storeNameSchema = nameSchema.meta({
    description: "Name of the store in listings and in `quorate:snapshotSecrets`.",
    later: "yes",
});

/** An S3 bucket, without its secret access key. */
export const s3StoreSchema = z.strictObject({
    kind: z.literal("s3").meta({ description: "`s3`: a bucket in any S3-compatible store.", later: "yes" }),
    name: storeNameSchema,
    endpoint: endpointSchema.meta({ description: "`s3`: the store's URL.", later: "yes" }),
    region: plainText(/^[A-Za-z0-9][A-Za-z0-9_.-]*$/, "eu-central-1")
        .default("us-east-1")
        .meta({ description: "`s3`: the region; many stores accept any value.", later: "yes" }),
    bucket: plainText(/^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$/, "cluster-snapshots").meta({
        description: "`s3`: an existing bucket.",
        later: "yes",
    }),
    accessKeyId: plainText(/^[A-Za-z0-9_.-]+$/, "AKIAIOSFODNN7EXAMPLE").meta({
        description: "`s3`: the access key ID. The secret access key is a stack secret.",
        later: "yes",
    }),
    ca: caSchema.optional().meta({
        description: "`s3`: PEM certificates of the private CA that signed the endpoint's certificate.",
        later: "yes",
    }),
});

/** A store of any kind, without its secret. */
export const storeSchema = z.discriminatedUnion("kind", [
    s3StoreSchema,
    z.strictObject({
        kind: z
            .literal("sftp")
            .meta({ description: "`sftp`: a directory on another machine, over SSH.", later: "yes" }),
        name: storeNameSchema,
        host: machineSchema.meta({
            description: "`sftp`: name or address of the server; preferably not a control plane.",
            later: "yes",
        }),
        port: portSchema.default(22).meta({ description: "`sftp`: the server's SSH port.", later: "yes" }),
        user: userSchema.meta({ description: "`sftp`: the SSH user.", later: "yes" }),
        hostKey: hostKeySchema.meta({
            description: "`sftp`: the server's SSH public key, pinned like `hosts[].hostKey`.",
            later: "yes",
        }),
        directory: folderSchema.meta({ description: "`sftp`: absolute path of the directory.", later: "yes" }),
    }),
]);

const count = (least: number, value: number, description: string) =>
    z.number().int().min(least).default(value).meta({ description, later: "yes" });

/** The retention policy. */
export const keepSchema = z.strictObject({
    last: count(1, 3, "Number of most recent snapshots to keep, regardless of age."),
    hourly: count(0, 24, "Keeps the last snapshot of each hour, for this many hours that have a snapshot."),
    daily: count(0, 7, "Keeps the last snapshot of each day (UTC), for this many days that have a snapshot."),
    weekly: count(
        0,
        4,
        "Keeps the last snapshot of each week (starting on Monday), for this many weeks that have a snapshot.",
    ),
    onDemand: count(
        1,
        10,
        "Number of most recent snapshots from `quorate snapshot create` to keep. The other keys do not count them.",
    ),
});

const fields = z.strictObject({
    recipients: z
        .array(recipientSchema)
        .optional()
        .meta({
            description:
                "age public keys, `age1...`. Each matching private key decrypts every snapshot, and nothing else " +
                "can: store the private keys outside the cluster. Without any, no snapshots are taken, which " +
                "`quorate status` reports as a problem unless you write `[]`.",
            later: "yes",
        }),
    /**
     * Hosts check every five minutes whether a snapshot is due, and each takes over from the previous one after another
     * five minutes. With a shorter interval, their attempts would overlap.
     */
    interval: durationWithDefault("1h")
        .check(atLeast("30m"))
        .meta({ description: "Interval between snapshots, aligned to UTC: `1h` runs on the hour.", later: "yes" }),
    stores: z
        .array(storeSchema)
        .default([])
        .meta({
            description:
                "Stores to upload snapshots to; every store gets every snapshot. With `[]`, each control plane " +
                "keeps its own snapshots in `/var/backups/quorate`, which does not survive the loss of all " +
                "control planes.",
            later: "yes",
        }),
    allowLocalOnly: z.boolean().optional().meta({
        description:
            "Accepts that snapshots are only on the control planes. Otherwise `quorate status` reports a problem.",
        later: "yes",
    }),
    keep: keepSchema.prefault({}),
    alarmAge: durationSchema.optional().meta({
        description:
            "`quorate status` reports a problem once the newest snapshot reaches this age. Defaults to twice " +
            "the interval.",
        later: "yes",
    }),
    metricsDirectory: folderSchema.default("/var/lib/prometheus/node-exporter").meta({
        description: "Directory on the control planes that the node exporter's textfile collector reads.",
        later: "yes",
    }),
});

/** `areDeclined` distinguishes a written `recipients: []` from a missing key. */
export const snapshotsSchema = fields.transform(({ recipients, ...others }) => ({
    ...others,
    recipients: recipients ?? [],
    ...(recipients?.length === 0 && { areDeclined: true }),
}));

/** The section `snapshots`: the schedule, the encryption keys and the stores. */
export type SnapshotsConfig = z.output<typeof snapshotsSchema>;
export type SnapshotStore = SnapshotsConfig["stores"][number];

/** Whether scheduled snapshots are enabled. */
export function takesSnapshots({ snapshots }: { readonly snapshots: SnapshotsConfig }): boolean {
    // The rules between fields also see a section that is invalid, and so lacks its defaults.
    return (snapshots.recipients ?? []).length > 0;
}

/** The age at which the newest snapshot is reported as overdue. */
export function alarmAge({ alarmAge: written, interval }: SnapshotsConfig): Duration {
    return written ?? interval.times(2);
}
