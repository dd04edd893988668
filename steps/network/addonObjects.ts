import { cloudProviderKeys, UNINITIALIZED_TAINT } from "../../model/cluster/nodeSettings";
import { type ClusterConfig, hostsWithRole } from "../../model/clusterConfig";
import { isInService } from "../../model/hosts";
import { spreadRules } from "../../model/spread";
import { CONTROL_PLANE_ROLE } from "../../model/labels";
import { poolOf } from "../workers/pools";

/** On every object of an optional add-on, with its name as the value. quorate deletes no object without it. */
export const ADDON_LABEL = "quorate.dev/addon";

/** Set by Kubernetes on the pods of a revision. */
const REVISION_LABEL = "pod-template-hash";
const RBAC = "rbac.authorization.k8s.io";
const REPLICAS = 2;

type Labels = Readonly<Record<string, string>>;

/** The metadata of an add-on's objects. */
export interface AddonMetadata {
    readonly name: string;
    readonly namespace: string;
    readonly labels: Labels;
}

/** An add-on's ServiceAccount, bound to a new ClusterRole. */
export function accessObjects(metadata: AddonMetadata, role: string, rules: readonly object[]): readonly object[] {
    return [
        { apiVersion: "v1", kind: "ServiceAccount", metadata },
        { apiVersion: `${RBAC}/v1`, kind: "ClusterRole", metadata: { name: role, labels: metadata.labels }, rules },
        binding(metadata, role, "ClusterRole", role),
    ];
}

/** Grants a role to an add-on's ServiceAccount: a ClusterRole everywhere, a Role in the add-on's namespace. */
export function binding(account: AddonMetadata, name: string, kind: "Role" | "ClusterRole", role: string): object {
    const { namespace, labels } = account;
    return {
        apiVersion: `${RBAC}/v1`,
        kind: `${kind}Binding`,
        metadata: { name, ...(kind === "Role" && { namespace }), labels },
        roleRef: { apiGroup: RBAC, kind, name: role },
        subjects: [{ kind: "ServiceAccount", name: account.name, namespace }],
    };
}

/** A pod on every node. A rollout replaces a tenth of them at a time. */
export function daemonSet(metadata: AddonMetadata, labels: Labels, pod: object): object {
    return {
        apiVersion: "apps/v1",
        kind: "DaemonSet",
        metadata,
        spec: {
            selector: { matchLabels: labels },
            updateStrategy: { type: "RollingUpdate", rollingUpdate: { maxUnavailable: "10%" } },
            template: { metadata: { labels }, spec: pod },
        },
    };
}

/**
 * Replicas spread over nodes, and a PDB that lets one be evicted at a time (TRAPS 41). Where workers are few, control planes take
 * replicas, too: every worker can be drained, even the only one. The pod template does not depend on the number of replicas.
 */
export function replicatedObjects(
    config: ClusterConfig,
    metadata: AddonMetadata,
    labels: Labels,
    pod: object,
    replicas = REPLICAS,
): readonly object[] {
    const selector = { matchLabels: labels };
    return [
        {
            apiVersion: "policy/v1",
            kind: "PodDisruptionBudget",
            metadata,
            spec: { maxUnavailable: 1, unhealthyPodEvictionPolicy: "AlwaysAllow", selector },
        },
        {
            apiVersion: "apps/v1",
            kind: "Deployment",
            metadata,
            spec: {
                replicas,
                selector,
                strategy: { type: "RollingUpdate", rollingUpdate: { maxUnavailable: 0, maxSurge: 1 } },
                template: { metadata: { labels }, spec: { ...pod, ...placement(config, labels) } },
            },
        },
    ];
}

/** The number of workers that accept pods without tolerations. */
function openWorkers(config: ClusterConfig): number {
    return hostsWithRole(config, "worker")
        .filter(isInService)
        .filter((host) => poolOf(config, host).taints.every(({ effect }) => effect === "PreferNoSchedule")).length;
}

/**
 * The placement of replicas. Nodes that are not Ready do not count, so without `minDomains` the first node of a new
 * cluster would get both. With it, two nodes must remain while one is down.
 */
function placement(config: ClusterConfig, labels: Labels) {
    const workers = openWorkers(config);
    const needsControlPlanes = workers <= REPLICAS;
    const nodes = workers + (needsControlPlanes ? hostsWithRole(config, "control-plane").length : 0);
    const { affinity, topologySpreadConstraints } = spreadRules({ nodes: "required", zones: false }, labels, [
        REVISION_LABEL,
    ]);
    const onWorkers = { matchExpressions: [{ key: CONTROL_PLANE_ROLE, operator: "DoesNotExist" }] };
    return {
        tolerations: [
            { key: "CriticalAddonsOnly", operator: "Exists" },
            ...(needsControlPlanes ? [{ key: CONTROL_PLANE_ROLE, operator: "Exists", effect: "NoSchedule" }] : []),
            // The cloud controller manager is installed after the cluster's verification, and may need DNS itself.
            ...(cloudProviderKeys(config).length > 0 ? [{ key: UNINITIALIZED_TAINT, operator: "Exists" }] : []),
        ],
        topologySpreadConstraints: topologySpreadConstraints.map((constraint) => ({
            ...constraint,
            ...(nodes > REPLICAS && { minDomains: REPLICAS }),
        })),
        affinity: {
            ...affinity,
            nodeAffinity: {
                preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, preference: onWorkers }],
            },
        },
    };
}
