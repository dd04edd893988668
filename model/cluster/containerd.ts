import { parse, type TomlError } from "smol-toml";
import { z } from "zod";
import { type ConfigProblem, problem } from "../configError";
import { nameSchema } from "../fields";
import { eachEntry } from "../refinements";

const NO_TEXT = /[\0\p{Cs}]/u;

/** TOML has no null, and only valid Unicode. */
function isToml(value: unknown): boolean {
    if (typeof value === "string") return !NO_TEXT.test(value);
    if (typeof value === "object") return value !== null && Object.entries(value).flat().every(isToml);
    return typeof value === "boolean" || Number.isFinite(value);
}

const runtimeSchema = z
    .record(z.string(), z.unknown())
    .refine(isToml, {
        error: "has a field without a value, or with a NUL character or invalid Unicode; remove it",
    })
    .superRefine(eachEntry(misspelledField));

/** containerd would ignore a misspelled field, and run a pod that asks for a sandbox with plain runc. */
function misspelledField(key: string): string | undefined {
    if (key !== "type" && !/[A-Z-]/.test(key)) return undefined;
    const suggestion = /type$/i.test(key) ? "runtime_type" : `options.${key}, or a field in snake_case`;
    return `is not a field of a runtime; did you mean ${suggestion}?`;
}

/** The keys before the first table. */
const topLevel = (text: string): string => text.split(/^\s*\[/m)[0] ?? "";

const dropInSchema = z
    .string({ error: "is not text; write the TOML as a block after `|`" })
    .refine(isToml, { error: "contains a NUL character or invalid Unicode; remove it" })
    .refine((text) => !/^\s*["']?(root|state)["']?\s*=/m.test(topLevel(text)), {
        error: "sets root or state, with which containerd would lose its containers; mount a disk at /var/lib/containerd instead",
    })
    .refine((text) => !/^[^#\n]*(registry\.mirrors|\bconfig_path *=)/m.test(text), {
        error: "configures registries; use `registries`",
    });

/** The section `containerd`, of the cluster or of a pool. */
export const containerdSchema = z.strictObject({
    runtimes: z
        .record(nameSchema, runtimeSchema)
        .optional()
        .meta({
            description:
                "Additional runtimes by handler name, with containerd's own fields, such as `runtime_type` " +
                "(default `io.containerd.runc.v2`) and `options`. You install their binaries.",
            later: "yes",
        }),
    defaultRuntime: nameSchema.optional().meta({
        description: "The runtime of pods without a RuntimeClass, including system pods. `runc` by default.",
        later: "yes",
    }),
    dropIns: z.record(nameSchema, dropInSchema).optional().meta({
        description:
            "TOML by name, merged into containerd's configuration. Previews show it, so it is not for secrets.",
        later: "yes",
    }),
});

/** The section `containerd`. */
export type ContainerdConfig = z.output<typeof containerdSchema>;

interface ContainerdSections {
    readonly containerd?: ContainerdConfig | undefined;
    readonly pools: readonly { readonly containerd?: ContainerdConfig | undefined }[];
}

/** A default runtime that no key declares, fields that containerd ignores, and drop-ins that it cannot use. */
export function containerdWarnings({ containerd: cluster = {}, pools }: ContainerdSections): ConfigProblem[] {
    const sections = [
        ["containerd", cluster] as const,
        ...pools.map(({ containerd = {} }, index) => [`pools[${index}].containerd`, containerd] as const),
    ];
    const undeclared = "is not among the runtimes, so containerd rejects it unless a drop-in defines it";
    return sections.flatMap(([path, { runtimes, defaultRuntime = "runc", dropIns = {} }]) => [
        ...(Object.hasOwn({ runc: {}, ...cluster.runtimes, ...runtimes }, defaultRuntime)
            ? []
            : [problem(`${path}.defaultRuntime`, `${defaultRuntime} ${undeclared}`)]),
        ...Object.entries(runtimes ?? {}).flatMap(([name, fields]) =>
            unknownFields(`${path}.runtimes.${name}`, fields),
        ),
        ...Object.entries(dropIns).flatMap(([name, text]) => {
            const message = dropInProblem(text);
            return message === undefined ? [] : [problem(`${path}.dropIns.${name}`, message)];
        }),
    ]);
}

/** `Runtime` in internal/cri/config of containerd 2.3. */
const RUNTIME_FIELDS = [
    ...["runtime_type", "runtime_path", "options", "pod_annotations", "container_annotations", "base_runtime_spec"],
    ...["privileged_without_host_devices", "privileged_without_host_devices_all_devices_allowed", "cgroup_writable"],
    ...["cni_conf_dir", "cni_max_conf_num", "snapshotter", "sandboxer", "io_type"],
];

function unknownFields(path: string, fields: Readonly<Record<string, unknown>>): ConfigProblem[] {
    const isRunc = !["runtime_type", "runtime_path", "options"].some((key) => key in fields);
    const effect = isRunc ? " and runs this handler's pods with runc, without a sandbox" : "";
    const message = `is not a field of a runtime, so containerd ignores it${effect}; write one of ${RUNTIME_FIELDS.join(", ")}`;
    return Object.keys(fields)
        .filter((key) => !RUNTIME_FIELDS.includes(key))
        .map((key) => problem(`${path}.${/^\w+$/.test(key) ? key : JSON.stringify(key)}`, message));
}

/** Without the parser's message, which quotes the text. */
function dropInProblem(text: string): string | undefined {
    try {
        parse(text, { integersAsBigInt: true });
    } catch (error) {
        const { line, column } = error as TomlError;
        return /^([.~]*\/\S+|\S+\.toml)$/.test(text.trim())
            ? "is a path, which containerd rejects; write the file's TOML itself, as a block after `|`"
            : `is not valid TOML at line ${line}, column ${column}, so containerd rejects it; fix that line`;
    }
    if (!/io\.containerd\.grpc\.v1\.cri["']\.(containerd|cni|registry)/.test(text)) return undefined;
    return "uses the plugin name of containerd 1; write io.containerd.cri.v1.runtime or .images";
}
