import { z } from "zod";
import { sourceSchema } from "../address";
import { type ConfigProblem, problem } from "../configError";
import { nameSchema } from "../fields";
import { hasOwnCni } from "./network";

const POD_SECURITY_LEVELS = ["privileged", "baseline", "restricted"] as const;

/** The security settings of a cluster, with its preset applied. */
export interface Security {
    readonly verifyKubelets: boolean;
    readonly networkPolicy: boolean;
    readonly podSecurity: (typeof POD_SECURITY_LEVELS)[number];
    readonly privilegedNamespaces: readonly string[];
    readonly seccompDefault: boolean;
    readonly podPidsLimit: number;
    readonly auditSecretReads: boolean;
    readonly extendTokenExpiration: boolean;
    readonly trustForwardedFor: boolean;
}

/** The names of the presets. */
export const SECURITY_PRESETS = ["hardened", "none"] as const;
export type SecurityPreset = (typeof SECURITY_PRESETS)[number];

const PRESETS: Readonly<Record<SecurityPreset, Security>> = {
    hardened: {
        verifyKubelets: true,
        networkPolicy: true,
        podSecurity: "baseline",
        privilegedNamespaces: [],
        seccompDefault: true,
        podPidsLimit: 4096,
        auditSecretReads: true,
        extendTokenExpiration: false,
        trustForwardedFor: false,
    },
    none: {
        verifyKubelets: false,
        networkPolicy: false,
        podSecurity: "privileged",
        privilegedNamespaces: [],
        seccompDefault: false,
        podPidsLimit: -1,
        auditSecretReads: false,
        extendTokenExpiration: true,
        trustForwardedFor: true,
    },
};

type PresetKey = Exclude<keyof Security, "privilegedNamespaces">;

const setting = (key: PresetKey, description: string) =>
    ({
        description: `${description} \`${PRESETS.hardened[key]}\` with \`hardened\`, \`${PRESETS.none[key]}\` with \`none\`.`,
        later: "yes",
    }) as const;
const flag = (key: PresetKey, description: string) => z.boolean().optional().meta(setting(key, description));

export const securitySchema = z.strictObject({
    preset: z
        .enum(SECURITY_PRESETS)
        .optional()
        .meta({
            description:
                "`hardened` or `none`: the defaults of the keys below and of `metricsServer`. If omitted, a new " +
                "cluster gets `hardened` and an existing cluster keeps its preset.",
            later: "yes",
        }),
    keyGeneration: z
        .number()
        .int()
        .nonnegative()
        .optional()
        .meta({
            description:
                "How often the CAs were rotated; 0 if omitted. `quorate rotate` prints the value to set, with which " +
                "`pulumi up` fetches the new keys and kubeconfig. It rotates nothing itself.",
            later: "yes",
        }),
    verifyKubelets: flag(
        "verifyKubelets",
        "The cluster's CA signs the kubelets' serving certificates, and the API servers verify them.",
    ),
    networkPolicy: flag(
        "networkPolicy",
        "Runs kube-network-policies, which enforces NetworkPolicies. The preset does not apply with `network.mode: none`.",
    ),
    podSecurity: z
        .enum(POD_SECURITY_LEVELS)
        .optional()
        .meta(
            setting(
                "podSecurity",
                "The Pod Security Standard of namespaces that have no label for it, except `kube-system`: " +
                    "`privileged`, `baseline` or `restricted`.",
            ),
        ),
    privilegedNamespaces: z
        .array(nameSchema)
        .optional()
        .meta({
            description:
                "Namespaces that are exempt from Pod Security like `kube-system`, whatever their labels. They need not " +
                "exist yet. No effect with `podSecurity: privileged`.",
            later: "yes",
        }),
    seccompDefault: flag("seccompDefault", "New containers without a seccomp profile get `RuntimeDefault`."),
    podPidsLimit: z
        .number()
        .int()
        .refine((limit) => limit === -1 || limit >= 100, { error: "write 100 or more, or -1 for no limit" })
        .optional()
        .meta(setting("podPidsLimit", "Maximum number of processes and threads in a new pod; `-1` for no limit.")),
    auditSecretReads: flag(
        "auditSecretReads",
        "The audit log also has the reads of Secrets by nodes and by components in `kube-system`.",
    ),
    extendTokenExpiration: flag(
        "extendTokenExpiration",
        "A pod's service account token stays valid for a year, for clients that never reload it.",
    ),
    trustForwardedFor: flag(
        "trustForwardedFor",
        "The load balancers keep a client's own `X-Forwarded-For` header, as needed behind a CDN.",
    ),
    firewall: z
        .literal([true, false, "force"], { error: "write true, false or force" })
        .optional()
        .meta({
            description:
                "Closes the cluster's own ports to sources outside the hosts' networks, the pod network and " +
                "`allowFrom`. `true` with either preset: `pulumi up` refuses to cut off a client that uses them. " +
                "`force` cuts it off, and `false` removes the firewall.",
            later: "yes",
        }),
    allowFrom: z
        .array(sourceSchema)
        .optional()
        .meta({
            description:
                "IPv4 and IPv6 addresses and networks that the firewall also trusts, such as those of an outside " +
                "Prometheus, or of a load balancer that checks port 10256.",
            later: "yes",
        }),
});

/** Whether the hosts close the cluster's own ports. No preset changes it. */
export function hasFirewall({ security }: Pick<SecurityConfig, "security">): boolean {
    return security?.firewall !== false;
}

/** The keys that decide the security settings and the optional add-ons. */
export interface SecurityConfig {
    readonly security?: z.output<typeof securitySchema> | undefined;
    readonly metricsServer?: boolean | undefined;
    readonly network: { readonly mode: string };
}

/** The effective preset. The default is that of a new cluster; {@link withPresetOf} keeps an existing cluster's. */
export function securityPreset({ security }: Pick<SecurityConfig, "security">): SecurityPreset {
    return security?.preset ?? "hardened";
}

/** The generation of keys that the configuration expects on the hosts. */
export function keyGenerationOf({ security }: Pick<SecurityConfig, "security">): number {
    return security?.keyGeneration ?? 0;
}

/** An existing cluster keeps its preset unless its configuration names another one. */
export function withPresetOf<Config extends SecurityConfig>(
    recorded: { readonly securityPreset?: SecurityPreset | undefined } | undefined,
    config: Config,
): Config {
    if (recorded === undefined || config.security?.preset !== undefined) return config;
    return { ...config, security: { ...config.security, preset: recorded.securityPreset ?? "none" } };
}

/** The preset, overridden by each key that is set. */
export function securityOf(config: SecurityConfig): Security {
    const { preset: _, firewall: _on, allowFrom: _from, keyGeneration: _count, ...keys } = config.security ?? {};
    return {
        ...PRESETS[securityPreset(config)],
        ...(hasOwnCni(config) && { networkPolicy: false }),
        ...(config.metricsServer === true && { verifyKubelets: true }),
        ...Object.fromEntries(Object.entries(keys).filter(([, value]) => value !== undefined)),
    };
}

/** An add-on that a cluster can run without. */
export interface OptionalAddon {
    readonly name: "metrics-server" | "kube-network-policies";
    /** The configuration key that turns it on or off. */
    readonly key: string;
    readonly isEnabled: boolean;
    /**
     * Whether the user has enabled it explicitly. If only the preset does, a site that cannot run it gets a warning
     * instead of an error.
     */
    readonly isExplicit: boolean;
}

/** Every optional add-on, enabled or not. */
export function optionalAddons(config: SecurityConfig): readonly OptionalAddon[] {
    const { verifyKubelets, networkPolicy } = securityOf(config);
    // Without a pod network, metrics-server could not start, and its APIService would break API discovery.
    const hasPodNetwork = !hasOwnCni(config);
    return [
        {
            name: "metrics-server",
            key: "metricsServer",
            isEnabled:
                config.metricsServer ?? (securityPreset(config) === "hardened" && verifyKubelets && hasPodNetwork),
            isExplicit: config.metricsServer !== undefined,
        },
        {
            name: "kube-network-policies",
            key: "security.networkPolicy",
            isEnabled: networkPolicy,
            isExplicit: config.security?.networkPolicy !== undefined,
        },
    ];
}

/** quorate never runs metrics-server with `--kubelet-insecure-tls`. */
export function metricsFromVerifiedKubelets({ metricsServer, security }: SecurityConfig): ConfigProblem[] {
    if (metricsServer !== true || security?.verifyKubelets !== false) return [];
    return [problem("metricsServer", "needs verified kubelet certificates; remove security.verifyKubelets: false")];
}
