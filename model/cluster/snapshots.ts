import { X509Certificate } from "node:crypto";
import { bech32 } from "@scure/base";
import { z } from "zod";
import { atLeast, Duration, durationSchema, durationWithDefault } from "../duration";
import { machineSchema, nameSchema, portSchema, userSchema } from "../fields";
import { hostKeySchema } from "../hostKey";
import { parses } from "../storedValues";

const RECIPIENT = /^age1[02-9ac-hj-np-z]{58}$/;
const KEY_BYTES = 32;

/** A public key of age (C2SP age specification, "The X25519 recipient type"). What is no such key may be a secret one: no message repeats it. */
const recipientSchema = z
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

/** A place in a store, or a folder on a host: it stands in commands, URLs and files of several programs. */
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

/** The certificates in PEM text, without comments, indentation or CR. */
export function certificatesIn(text: string): readonly string[] {
    const blocks = text.match(/-----BEGIN CERTIFICATE-----[^-]*(-----END CERTIFICATE-----)?/g) ?? [];
    return blocks.map((block) => `${block.replaceAll(/\s*\n\s*/g, "\n")}\n`);
}

function isCaBundle(text: string): boolean {
    const certificates = certificatesIn(text);
    return certificates.length > 0 && certificates.every((pem) => parses(() => new X509Certificate(pem)));
}

/** No message repeats the value, which may hold a private key. */
const caSchema = z.string().refine((text) => !text.includes("PRIVATE KEY") && isCaBundle(text), {
    error: ({ input }) =>
        String(input).includes("PRIVATE KEY")
            ? "holds a private key, which previews and hosts would show; write only the CA's certificate"
            : "is not a complete PEM certificate; write the file's content, not its path, as a block after `ca: |`",
});

const storeNameSchema = nameSchema.meta({
    description: "What it is called in lists, and by its secret.",
    later: "yes",
});

/** A bucket, without the secret that it asks for. */
export const s3StoreSchema = z.strictObject({
    kind: z.literal("s3").meta({ description: "`s3`: a bucket of any store that speaks S3.", later: "yes" }),
    name: storeNameSchema,
    endpoint: endpointSchema.meta({ description: "`s3`: the store's URL.", later: "yes" }),
    region: plainText(/^[A-Za-z0-9][A-Za-z0-9_.-]*$/, "eu-central-1")
        .default("us-east-1")
        .meta({ description: "`s3`: as the store calls it; many take any.", later: "yes" }),
    bucket: plainText(/^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$/, "cluster-snapshots").meta({
        description: "`s3`: must be there.",
        later: "yes",
    }),
    accessKeyId: plainText(/^[A-Za-z0-9_.-]+$/, "AKIAIOSFODNN7EXAMPLE").meta({
        description: "`s3`: the public half of the credentials; the other one is a secret of the stack.",
        later: "yes",
    }),
    ca: caSchema.optional().meta({
        description: "`s3`: PEM certificates of the private CA that signed the endpoint's certificate.",
        later: "yes",
    }),
});

const storeSchema = z.discriminatedUnion("kind", [
    s3StoreSchema,
    z.strictObject({
        kind: z.literal("sftp").meta({ description: "`sftp`: a folder on another machine, by SSH.", later: "yes" }),
        name: storeNameSchema,
        host: machineSchema.meta({
            description: "`sftp`: name or address; better none of the control planes.",
            later: "yes",
        }),
        port: portSchema.default(22).meta({ description: "`sftp`: its SSH port.", later: "yes" }),
        user: userSchema.meta({ description: "`sftp`: who logs in there.", later: "yes" }),
        hostKey: hostKeySchema.meta({ description: "`sftp`: pinned like those of the hosts.", later: "yes" }),
        directory: folderSchema.meta({ description: "`sftp`: whole path of the folder.", later: "yes" }),
    }),
]);

const count = (least: number, value: number, description: string) =>
    z.number().int().min(least).default(value).meta({ description, later: "yes" });

const keepSchema = z.strictObject({
    last: count(1, 3, "The newest ones, whatever their age."),
    hourly: count(0, 24, "The last one of each hour, for so many hours that have one."),
    daily: count(0, 7, "The same for days, in UTC."),
    weekly: count(0, 4, "The same for weeks, from Monday on."),
    onDemand: count(1, 10, "The newest ones that `quorate snapshot create` took. The other keys do not count those."),
});

export const snapshotsSchema = z.strictObject({
    recipients: z.array(recipientSchema).default([]).meta({
        description:
            "Public keys of age, `age1...`. Each of their secret halves opens every snapshot, and nothing else does: keep those away from the cluster. Without any no snapshots are taken.",
        later: "yes",
    }),
    /** Hosts look every five minutes, and one takes over from another after as long; below that they would tread on each other. */
    interval: durationWithDefault("1h")
        .check(atLeast("30m"))
        .meta({ description: "How often one is taken: at the full hour with `1h`, by UTC.", later: "yes" }),
    stores: z.array(storeSchema).default([]).meta({
        description:
            "Where each is brought, all of them; with `[]` every control plane keeps its own in `/var/backups/quorate`, which does not survive the loss of all.",
        later: "yes",
    }),
    keep: keepSchema.prefault({}),
    alarmAge: durationSchema.optional().meta({
        description:
            "From this age of the newest one on `quorate status` is not healthy; twice the interval when left out.",
        later: "yes",
    }),
    metricsDirectory: folderSchema.default("/var/lib/prometheus/node-exporter").meta({
        description: "Folder on control planes from which the node exporter's textfile collector reads.",
        later: "yes",
    }),
});

/** When snapshots are taken, for whom, and where they go. */
export type SnapshotsConfig = z.output<typeof snapshotsSchema>;
export type SnapshotStore = SnapshotsConfig["stores"][number];

/** Whether any are taken. */
export function takesSnapshots({ snapshots }: { readonly snapshots: SnapshotsConfig }): boolean {
    return snapshots.recipients.length > 0;
}

/** The age of the newest one that is a problem. */
export function alarmAge({ alarmAge: written, interval }: SnapshotsConfig): Duration {
    return written ?? interval.times(2);
}
