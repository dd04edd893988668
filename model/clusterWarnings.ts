import { containerdWarnings } from "./cluster/containerd";
import { dnsWarnings } from "./cluster/dns";
import { flagWarnings } from "./cluster/extraSettings";
import { kubeletFieldWarnings } from "./cluster/kubeletFields";
import { hasOwnCni } from "./cluster/network";
import { cloudProviderWarnings } from "./cluster/nodeSettings";
import { claimWarnings } from "./cluster/oidc";
import { registryWarnings } from "./cluster/registries";
import { audienceWarnings } from "./cluster/serviceAccounts";
import type { ClusterConfig } from "./clusterConfig";
import { type ConfigProblem, problemIf } from "./configError";
import { NODE_PREFIX } from "./networkRules";

const WARNINGS: readonly ((config: ClusterConfig) => ConfigProblem[])[] = [
    kubeletSettings,
    poolsInUse,
    cloudProviderWarnings,
    flagWarnings,
    registryWarnings,
    claimWarnings,
    audienceWarnings,
    dnsWarnings,
    containerdWarnings,
];

/** Warnings about settings that are valid, but probably do not have the intended effect. */
export function clusterWarnings(config: ClusterConfig): ConfigProblem[] {
    return WARNINGS.flatMap((rule) => rule(config));
}

/** Without the network, gateway and broadcast addresses. */
const POD_ADDRESSES = 2 ** (32 - NODE_PREFIX) - 3;

function kubeletSettings({ kubelet, pools, network }: ClusterConfig): ConfigProblem[] {
    const sections = [
        ["kubelet.extraConfig", kubelet.extraConfig] as const,
        ...pools.map((pool, index) => [`pools[${index}].kubelet`, pool.kubelet] as const),
    ];
    const tooMany =
        `exceeds the ${POD_ADDRESSES} pod addresses of a node's /${NODE_PREFIX}, so further pods would be ` +
        `scheduled but not start; write ${POD_ADDRESSES} or less`;
    return sections.flatMap(([path, fields = {}]) => [
        ...kubeletFieldWarnings(path, fields),
        ...problemIf(!hasOwnCni({ network }) && Number(fields["maxPods"]) > POD_ADDRESSES, `${path}.maxPods`, tooMany),
    ]);
}

function poolsInUse({ hosts, pools }: ClusterConfig): ConfigProblem[] {
    const used = new Set(hosts.filter(({ role }) => role === "worker").map(({ pool = "default" }) => pool));
    return pools.flatMap(({ name }, index) =>
        problemIf(
            !used.has(name),
            `pools[${index}]`,
            `has no host, so it has no effect; set pool: ${name} on a worker, use controlPlanes for control planes, or remove it`,
        ),
    );
}
