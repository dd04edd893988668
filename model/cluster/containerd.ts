import { z } from "zod";
import type { ClusterConfig } from "../clusterConfig";
import type { ConfigProblem } from "../configError";
import { nameSchema } from "../fields";
import { problem } from "../rule";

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
    .superRefine((fields, context) => {
        // containerd would ignore it, and run a pod that asks for a sandbox with runc.
        for (const key of Object.keys(fields).filter((each) => each === "type" || /[A-Z-]/.test(each))) {
            const meant = /type$/i.test(key) ? "runtime_type" : `options.${key}, or a field in snake_case`;
            context.addIssue({
                code: "custom",
                path: [key],
                message: `is not a field of a runtime; did you mean ${meant}?`,
            });
        }
    });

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

/** A default runtime that no key declares, and a drop-in in the format of containerd 1. */
export function containerdWarnings({ containerd: cluster = {}, pools }: ClusterConfig): ConfigProblem[] {
    const sections = [
        ["containerd", cluster] as const,
        ...pools.map(({ containerd = {} }, index) => [`pools[${index}].containerd`, containerd] as const),
    ];
    const undeclared = "is not among the runtimes, so containerd rejects it unless a drop-in defines it";
    const outdated = "uses the plugin name of containerd 1; write io.containerd.cri.v1.runtime or .images";
    return sections.flatMap(([path, { runtimes, defaultRuntime = "runc", dropIns = {} }]) => [
        ...(Object.hasOwn({ runc: {}, ...cluster.runtimes, ...runtimes }, defaultRuntime)
            ? []
            : [problem(`${path}.defaultRuntime`, `${defaultRuntime} ${undeclared}`)]),
        ...Object.entries(dropIns)
            .filter(([, text]) => /io\.containerd\.grpc\.v1\.cri["']\.(containerd|cni|registry)/.test(text))
            .map(([name]) => problem(`${path}.dropIns.${name}`, outdated)),
    ]);
}
