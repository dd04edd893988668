import { z } from "zod";
import { EXTENSIBLE } from "../../model/cluster/extraSettings";
import { clusterSchema } from "../../model/clusterConfig";
import { clusterFileSchema } from "../../model/clusterFile";
import type { Later } from "../../model/later";
import { workloadsSchema } from "../../model/workloadsConfig";

/** As much of JSON schema as the configuration needs. */
export interface JsonSchema {
    readonly description?: string;
    readonly unit?: string;
    readonly later?: Later;
    readonly default?: unknown;
    readonly properties?: Readonly<Record<string, JsonSchema>>;
    readonly required?: readonly string[];
    readonly items?: JsonSchema;
    readonly oneOf?: readonly JsonSchema[];
}

const LATER_IN_WORDS: Readonly<Record<Later, string>> = {
    yes: "Can be changed later.",
    upgrade: "Can be changed later: `pulumi up` stages it, and `quorate upgrade` activates it.",
    once: "Choose it before the first `pulumi up`.",
    refused: "`pulumi up` refuses to change it later.",
};

/** Both configurations as their schemas describe them, for the reference. */
export const CONFIGURATION = {
    "quorate:cluster": jsonSchema(clusterSchema),
    "quorate:workloads": jsonSchema(workloadsSchema),
} as const;

/** The JSON schema of the cluster file. */
export const CLUSTER_FILE = jsonSchema(clusterFileSchema);

function jsonSchema(schema: z.ZodType, override?: (schema: Record<string, unknown>) => void): JsonSchema {
    return z.toJSONSchema(schema, {
        io: "input",
        // Editors' YAML support knows no newer draft.
        target: "draft-7",
        override: ({ jsonSchema }) => {
            // Drops the bounds that zod adds to every integer.
            if (jsonSchema.maximum === Number.MAX_SAFE_INTEGER) delete jsonSchema.maximum;
            if (jsonSchema.minimum === Number.MIN_SAFE_INTEGER) delete jsonSchema.minimum;
            override?.(jsonSchema);
        },
    }) as JsonSchema;
}

/** Appends a key's unit and whether it can be changed later to its description, the only text that editors show. */
function inWords(schema: Record<string, unknown>): void {
    const { description, unit, later } = schema as JsonSchema;
    if (description === undefined) return;
    schema["description"] = [description, unit && `In ${unit}.`, later && LATER_IN_WORDS[later]]
        .filter(Boolean)
        .join(" ");
    delete schema["unit"];
    delete schema["later"];
}

function without$schema(schema: JsonSchema): JsonSchema {
    const { $schema: _, ...rest } = schema as JsonSchema & { $schema?: string };
    return rest;
}

/** A value as Pulumi writes a secret. */
const ENCRYPTED = { type: "object", required: ["secure"], properties: { secure: { type: "string" } } } as const;

/**
 * The JSON schema of a whole `Pulumi.<stack>.yaml`: the `quorate:` keys, and those of Pulumi and other programs.
 * Cross-field rules are left to `pulumi preview`.
 */
export function stackSchema(): object {
    const keys = {
        "quorate:layer": {
            description: "Which program the stack runs.",
            default: "cluster",
            enum: ["cluster", "workloads"],
        },
        "quorate:cluster": {
            ...without$schema(jsonSchema(clusterSchema, inWords)),
            description: "The cluster.",
        },
        "quorate:workloads": {
            ...without$schema(jsonSchema(workloadsSchema, inWords)),
            description: "The workloads on a cluster, with `quorate:layer: workloads`.",
        },
        "quorate:sshPrivateKey": {
            description:
                "SSH private key in OpenSSH format; set it with `pulumi config set --secret`. If omitted, " +
                "the SSH agent is used.",
            ...ENCRYPTED,
        },
        "quorate:registryPasswords": {
            description: "Passwords of `registries`, by host; set them with `pulumi config set --secret --path`.",
            type: "object",
            additionalProperties: ENCRYPTED,
        },
        "quorate:secretFiles": {
            description:
                "Files with credentials, by component and name; set them with `pulumi config set --secret --path`.",
            type: "object",
            additionalProperties: false,
            properties: Object.fromEntries(
                EXTENSIBLE.map((component) => [component, { type: "object", additionalProperties: ENCRYPTED }]),
            ),
        },
        "quorate:snapshotSecrets": {
            description:
                "Credentials of the snapshot stores, and the webhook URL; set them with `pulumi config set " +
                "--secret --path`.",
            type: "object",
            additionalProperties: false,
            properties: { stores: { type: "object", additionalProperties: ENCRYPTED }, webhook: ENCRYPTED },
        },
        "quorate:volumePassword": {
            description: "Password of Velero's volume backups; set it with `pulumi config set --secret`.",
            ...ENCRYPTED,
        },
    };
    const ofWorkloads = { properties: { "quorate:layer": { const: "workloads" } }, required: ["quorate:layer"] };
    return {
        $schema: "http://json-schema.org/draft-07/schema#",
        title: "quorate stack file",
        type: "object",
        required: ["config"],
        properties: {
            config: {
                type: "object",
                properties: keys,
                patternProperties: { [`^quorate:(?!(${Object.keys(keys).map(afterColon).join("|")})$)`]: false },
                if: ofWorkloads,
                then: { required: ["quorate:workloads"] },
                else: { required: ["quorate:cluster"] },
            },
        },
    };
}

/** The JSON schema of the file that `quorate discover` prints. */
export function clusterFileJsonSchema(): object {
    return { title: "quorate cluster file", ...jsonSchema(clusterFileSchema, inWords) };
}

function afterColon(key: string): string {
    return key.slice(key.indexOf(":") + 1);
}
