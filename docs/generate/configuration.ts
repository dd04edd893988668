import { stringify } from "yaml";
import { code, head, table } from "./markdown";
import { CONFIGURATION, type JsonSchema } from "./stackSchema";

/** A configuration key. */
export interface Key {
    /** Items of lists share one path: `hosts[].name`. */
    readonly path: string;
    readonly isRequired: boolean;
    readonly schema: JsonSchema;
}

/** An object's direct keys. For a union, those of all variants, with each variant's description. */
function keysOf(schema: JsonSchema): Key[] {
    const keys = new Map<string, Key>();
    for (const { properties = {}, required = [] } of schema.oneOf ?? [schema]) {
        for (const [path, property] of Object.entries(properties)) {
            const descriptions = new Set([keys.get(path)?.schema.description, property.description]);
            const description = [...descriptions].filter(Boolean).join(" ");
            keys.set(path, { path, isRequired: required.includes(path), schema: { ...property, description } });
        }
    }
    return [...keys.values()];
}

/** A key, and all below it, in the order of the schema. */
function keysFrom({ path, isRequired, schema }: Key): Key[] {
    const { items, ...itself } = schema;
    const below = items === undefined ? keysOf(itself) : keysOf(items);
    const prefix = items === undefined ? `${path}.` : `${path}[].`;
    return [{ path, isRequired, schema }, ...below.flatMap((key) => keysFrom({ ...key, path: prefix + key.path }))];
}

/** Every key of a configuration. */
export function allKeys(schema: JsonSchema): Key[] {
    return keysOf(schema).flatMap(keysFrom);
}

/** Whether a key only groups other keys, like a section. */
export function isGroup({ isRequired, schema }: Key): boolean {
    const holds = schema.properties !== undefined || schema.oneOf !== undefined;
    return holds && (isRequired || schema.default !== undefined);
}

function keyTable(keys: readonly Key[], withLater: boolean): string {
    const rows = keys.filter((key) => !isGroup(key));
    const hasLater = withLater && rows.some(({ schema }) => schema.later !== undefined);
    return table(
        ["Key", "Default", ...(hasLater ? ["Later"] : []), "Meaning"],
        rows.map((key) => [
            code(key.path),
            byDefault(key),
            ...(hasLater ? [key.schema.later ?? ""] : []),
            key.schema.description ?? "",
        ]),
    );
}

function byDefault({ isRequired, schema }: Key): string {
    if (isRequired) return "required";
    if (schema.default === undefined) return "none";
    const value = code(stringify(schema.default, { collectionStyle: "flow", lineWidth: 0 }).trim());
    return schema.unit === undefined ? value : `${value} ${schema.unit}`;
}

/** Keys outside of a section in one table, then a part for each section. */
export function sections(schema: JsonSchema, { withLater = true } = {}): string {
    const top = keysOf(schema);
    const groups = top.filter(isGroup).map((key) => {
        const [, ...below] = keysFrom(key);
        return [`### ${code(key.path)}`, key.schema.description ?? "", keyTable(below, withLater)].join("\n\n");
    });
    return [keyTable(top.filter((key) => !isGroup(key)).flatMap(keysFrom), withLater), ...groups].join("\n\n");
}

const INTRODUCTION =
    "The configuration is stored in `Pulumi.<stack>.yaml` under `config:`. " +
    "[Pulumi.small.yaml](../../examples/Pulumi.small.yaml) is a small site, " +
    "[Pulumi.compact.yaml](../../examples/Pulumi.compact.yaml) three machines that run everything, " +
    "[Pulumi.site.yaml](../../examples/Pulumi.site.yaml) a larger site, and " +
    "[Pulumi.workloads.yaml](../../examples/Pulumi.workloads.yaml) the workloads on a cluster. " +
    "[stack.schema.json](stack.schema.json) is the JSON schema of the whole file; the examples reference it in " +
    "their first line, so that editors complete keys and show their descriptions.\n\n" +
    "| Key | Default | Meaning |\n" +
    "| --- | --- | --- |\n" +
    "| `quorate:layer` | `cluster` | which program the stack runs: `cluster` or `workloads` |\n" +
    "| `quorate:cluster` | required | with `quorate:layer: cluster`: [the cluster](#quoratecluster) |\n" +
    "| `quorate:workloads` | required | with `quorate:layer: workloads`: [the cluster's " +
    "workloads](#quorateworkloads) |\n" +
    "| `quorate:sshPrivateKey` | the SSH agent | SSH private key in OpenSSH format; a secret |\n" +
    "| `quorate:registryPasswords` | none | passwords of [private registries](../guide/settings.md#use-mirrors-private-registries-and-bundles), by host; secrets |\n" +
    "| `quorate:secretFiles` | none | [files with credentials](../guide/settings.md#pass-a-secret-file) for control " +
    "plane components, by component and name; secrets |\n" +
    "| `quorate:snapshotSecrets` | none | credentials of the [snapshot](../guide/snapshots.md) stores, and the " +
    "webhook URL; secrets |\n" +
    "| `quorate:volumePassword` | none | with `quorate:layer: workloads`: the password of " +
    "[volume backups](../guide/backups.md#back-up-namespaces-with-velero); a secret |\n\n" +
    "Durations are written like `500ms`, `1m30s`, `1.5h`, `7d` or `2 weeks`, here and on the command line. A key " +
    "that is left empty counts as omitted unless it takes text, and a number or boolean may be quoted. Unknown " +
    "keys are rejected: see [Fix configuration errors](hosts.md#fix-configuration-errors).\n\n" +
    "_Later_ shows whether a key can be changed after the cluster is created. **yes**: `pulumi up` applies it. " +
    "**upgrade**: `pulumi up` stages it, and [`quorate upgrade`](../guide/upgrade.md) activates it. " +
    "**once**: choose before the first `pulumi up`; changing it on a running cluster is not supported. " +
    "**refused**: `pulumi up` reports an error and changes nothing: see [Change a " +
    "cluster](../guide/changing.md#refused-changes).";

/** The reference of every key of a stack's configuration. */
export function configurationPage(): string {
    return [
        head("Configuration"),
        INTRODUCTION,
        "## `quorate:cluster`",
        sections(CONFIGURATION["quorate:cluster"]),
        "## `quorate:workloads`",
        "`pulumi up` applies every change.",
        sections(CONFIGURATION["quorate:workloads"]),
    ].join("\n\n");
}
