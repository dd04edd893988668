import { isIP } from "node:net";
import { z } from "zod";
import { type ConfigProblem, problem } from "../configError";
import {
    BOOLEAN,
    converted,
    DURATION,
    fieldProblems,
    type Fields,
    INTEGER,
    MAP,
    NUMBER,
    similarField,
    struct,
    TEXT,
    TEXTS,
    type ValueType,
} from "./fieldTypes";
import { hasOwnCni } from "./network";

const ADDRESS: ValueType = {
    expected: "an IP address with an optional port, for example 0.0.0.0:10249",
    mismatch: "is not an IP address with an optional port; write for example 0.0.0.0:10249",
    is(value) {
        if (typeof value !== "string") return false;
        const [, address = "", port = "1"] = /^([\d.]+|\[[^\]]+\])(?::(\d+))?$/.exec(value) ?? [];
        return isIP(address.replace(/[[\]]/g, "")) !== 0 && Number(port) >= 1 && Number(port) <= 65535;
    },
};

/** The fields of Kubernetes 1.34 to 1.37 (k8s.io/kube-proxy, config/v1alpha1), without those in {@link OWNED}. */
const CONFIGURATION = struct(
    [ADDRESS, "healthzBindAddress metricsBindAddress"],
    [TEXT, "bindAddress detectLocalMode portRange showHiddenMetricsForVersion"],
    [BOOLEAN, "bindAddressHardFail enableProfiling"],
    [INTEGER, "oomScoreAdj"],
    [DURATION, "configSyncPeriod"],
    [TEXTS, "nodePortAddresses"],
    [MAP, "logging"],
    [{ ...MAP, entries: BOOLEAN }, "featureGates"],
    [struct([TEXT, "acceptContentTypes contentType"], [NUMBER, "qps"], [INTEGER, "burst"]), "clientConnection"],
    [struct([TEXT, "bridgeInterface interfaceNamePrefix"]), "detectLocal"],
    [
        struct([INTEGER, "masqueradeBit"], [BOOLEAN, "masqueradeAll"], [DURATION, "minSyncPeriod syncPeriod"]),
        "nftables",
    ],
    [
        struct(
            [BOOLEAN, "tcpBeLiberal"],
            [DURATION, "tcpCloseWaitTimeout tcpEstablishedTimeout udpStreamTimeout udpTimeout"],
        ),
        "conntrack",
    ],
);

/** The field of KubeProxyConfiguration that a name resembles, if any. */
export function similarKubeProxyField(name: string): string | undefined {
    return similarField(CONFIGURATION, name);
}

const MANAGED = "is managed by quorate";
/** Why a field is refused, by a pattern of paths. */
const OWNED: Readonly<Record<string, string>> = {
    "apiVersion|kind|mode|hostnameOverride|clientConnection.kubeconfig": `${MANAGED}; remove it`,
    clusterCIDR: `${MANAGED}; use network.pods`,
    "conntrack.(maxPerCore|min)": `${MANAGED}; set the sysctl net.netfilter.nf_conntrack_max instead`,
    "iptables|ipvs|winkernel|windowsRunAsService": "has no effect, because kube-proxy runs in nftables mode; remove it",
};

function refuseWrongFields(fields: Fields, context: z.RefinementCtx): void {
    const words = { component: "kube-proxy", unknown: "is not a field of KubeProxyConfiguration" };
    for (const { keys, message } of fieldProblems(fields, CONFIGURATION, words)) {
        const owned = Object.entries(OWNED).find(([pattern]) => new RegExp(`^(${pattern})$`).test(keys.join(".")));
        context.addIssue({ code: "custom", path: [...keys], message: owned?.[1] ?? message });
    }
}

/** The section `kubeProxy`. */
export const kubeProxySchema = z.strictObject({
    enabled: z.boolean().default(true).meta({
        description:
            "`false` creates the cluster without kube-proxy, for a CNI plugin that replaces it. Needs `network.mode: none`.",
        later: "refused",
    }),
    extraConfig: z
        .record(z.string(), z.unknown())
        .overwrite((fields) => converted(fields, CONFIGURATION) as Record<string, unknown>)
        .superRefine(refuseWrongFields)
        .optional()
        .meta({
            description:
                "Fields of KubeProxyConfiguration, such as `metricsBindAddress`. A change is tried on one node, and " +
                "then restarts kube-proxy on the others. Fields that quorate manages are refused.",
            later: "yes",
        }),
});

interface ProxyConfig {
    readonly kubeProxy?: z.output<typeof kubeProxySchema> | undefined;
}

/** Whether the cluster is created with kube-proxy. */
export function hasKubeProxy({ kubeProxy }: ProxyConfig): boolean {
    return kubeProxy?.enabled !== false;
}

/** Whether `kubeProxy.extraConfig` has a field. */
export function hasKubeProxyFields({ kubeProxy }: ProxyConfig): boolean {
    return Object.keys(kubeProxy?.extraConfig ?? {}).length > 0;
}

/**
 * Reports problems of a cluster without kube-proxy: flannel needs it for Services, and its settings would have no
 * effect.
 */
export function kubeProxyProblems(
    config: ProxyConfig & { readonly network: { readonly mode: string } },
): ConfigProblem[] {
    if (hasKubeProxy(config)) return [];
    const needsCni =
        "false, but flannel needs kube-proxy; remove it, or set network.mode: none and install a CNI plugin that replaces kube-proxy";
    return [
        ...(hasOwnCni(config) ? [] : [problem("kubeProxy.enabled", needsCni)]),
        ...(hasKubeProxyFields(config)
            ? [problem("kubeProxy.extraConfig", "has no effect with kubeProxy.enabled: false; remove it")]
            : []),
    ];
}
