import { z } from "zod";
import { type ConfigProblem, problem } from "../configError";
import { eachEntry } from "../refinements";
import { kubeletFlagProblem } from "./extraSettings";
import type { hostSchema } from "./hosts";
import { type SecurityConfig, securityOf } from "./security";

/** On a Node that has registered with `cloud-provider: external`, until a cloud controller manager has initialized it. */
export const UNINITIALIZED_TAINT = "node.cloudprovider.kubernetes.io/uninitialized";

/** The values that the pod network needs, and those that kubelet sets whenever it starts. */
const FIXED_SYSCTLS: ReadonlyMap<string, string> = new Map([
    ["net.ipv4.ip_forward", "1"],
    ["net.ipv4.conf.all.forwarding", "1"],
    ["net.bridge.bridge-nf-call-iptables", "1"],
    ["vm.overcommit_memory", "1"],
    ["vm.panic_on_oom", "0"],
    ["kernel.panic", "10"],
    ["kernel.panic_on_oops", "1"],
    ["kernel.keys.root_maxkeys", "1000000"],
    ["kernel.keys.root_maxbytes", "25000000"],
]);

/** These packages install their own binaries and systemd units for containerd or kubelet. */
const CONFLICTING_PACKAGES = /^(containerd(\.io)?|docker(\.io|-ce)|kube(let|adm|ctl))$/;

const packageSchema = z
    .string()
    // apt removes a package whose name is followed by "-".
    .regex(/^[A-Za-z0-9][\w.+-]*(?<!-)$/, {
        error: "is not a package name; write one name without a version, for example open-iscsi",
    })
    .refine((name) => !CONFLICTING_PACKAGES.test(name), {
        error: "conflicts with the binaries that quorate installs; remove it, and choose their versions in versions",
    });

const moduleSchema = z.string().regex(/^\w[\w-]*$/, {
    error: "is not the name of a kernel module; write one name without parameters, for example dm_crypt",
});

const sysctlKeySchema = z.string().regex(/^[a-z]+(\.[\w-]+(\/[\w-]+)*)+$/, {
    error: "is not the name of a sysctl; write it with dots, for example vm.max_map_count",
});

const SYSCTL_VALUE =
    'write a whole number, or one line of text without quotes, "\\", "#" and ";", for example "1024 65000"';
const sysctlValueSchema = z.union(
    [
        z.string().regex(/^(?!.*["'`\\#;])[!-~]+( +[!-~]+)*$/, { error: SYSCTL_VALUE }),
        z.number().int({ error: SYSCTL_VALUE }),
    ],
    { error: SYSCTL_VALUE },
);

function fixedSysctlProblem(key: string, value: unknown): string | undefined {
    const fixed = FIXED_SYSCTLS.get(key);
    if (fixed === undefined || fixed === String(value)) return undefined;
    return `is managed by quorate, because Kubernetes needs the value ${fixed}; remove it`;
}

const flagNameSchema = z.string().regex(/^[a-z][a-z0-9-]*$/, {
    error: "is not a flag name; write it in lower case and without the leading dashes, as in `cloud-provider: external`",
});

/** None of these characters has a meaning in a systemd unit. */
const FLAG_VALUE = "write a number, a boolean, or text of letters, digits and the characters _ . , : / = @ + * -";
const flagValueSchema = z.union(
    [z.string().regex(/^[\w.,:/=@+*-]*$/, { error: FLAG_VALUE }), z.number(), z.boolean()],
    {
        error: FLAG_VALUE,
    },
);

function flagProblem(name: string, value: unknown): string | undefined {
    if (name === "cloud-provider" && value !== "external") return "kubelet has no built-in providers; write external";
    return kubeletFlagProblem(name);
}

/** The keys that a pool and `controlPlanes` share. */
export const nodeSettingsSchema = z.strictObject({
    packages: z.array(packageSchema).optional().meta({
        description: "Packages to install with apt or dnf. A package that you remove from the list stays installed.",
        later: "yes",
    }),
    kernelModules: z.array(moduleSchema).optional().meta({
        description: "Kernel modules to load, also at boot. A removed module stays loaded until the next reboot.",
        later: "yes",
    }),
    sysctls: z.record(sysctlKeySchema, sysctlValueSchema).superRefine(eachEntry(fixedSysctlProblem)).optional().meta({
        description: "Kernel parameters by name, also set at boot. A removed parameter gets its previous value.",
        later: "yes",
    }),
    kubeletExtraArgs: z
        .record(flagNameSchema, flagValueSchema)
        .superRefine(eachEntry(flagProblem))
        .optional()
        .meta({
            description:
                "Additional kubelet flags, by name without the dashes. Flags that quorate manages, or that " +
                "KubeletConfiguration has a field for, are refused. A change restarts one kubelet at a time.",
            later: "yes",
        }),
});
export type NodeSettings = z.output<typeof nodeSettingsSchema>;

interface NodeSections {
    readonly controlPlanes?: NodeSettings | undefined;
    readonly pools: readonly (NodeSettings & { readonly name: string })[];
}

/** The settings of a host's pool, or of the control planes; none for a host that is not a node. */
export function nodeSettingsOf(
    { controlPlanes, pools }: NodeSections,
    host: z.output<typeof hostSchema>,
): NodeSettings {
    if (host.role === "control-plane") return controlPlanes ?? {};
    if (host.role !== "worker") return {};
    return pools.find(({ name }) => name === (host.pool ?? "default")) ?? {};
}

/** The paths of the keys that hand nodes to a cloud controller manager. */
export function cloudProviderKeys({ controlPlanes, pools }: NodeSections): string[] {
    const sections = [
        ["controlPlanes", controlPlanes] as const,
        ...pools.map((pool, index) => [`pools[${index}]`, pool] as const),
    ];
    return sections.flatMap(([path, settings]) =>
        settings?.kubeletExtraArgs?.["cloud-provider"] === undefined ? [] : [`${path}.kubeletExtraArgs.cloud-provider`],
    );
}

/**
 * Warns about a cloud provider together with verified kubelets. kubelet requests its serving certificate for all
 * addresses of its Node, and the approver accepts only the configured one.
 */
export function cloudProviderWarnings(config: NodeSections & SecurityConfig): ConfigProblem[] {
    if (!securityOf(config).verifyKubelets) return [];
    const message =
        "quorate approves a kubelet's serving certificate only for the host's name and address; if your cloud " +
        "controller manager gives nodes other addresses, run your own approver, or set security.verifyKubelets: false";
    return cloudProviderKeys(config)
        .slice(0, 1)
        .map((path) => problem(path, message));
}
