import type { V1DaemonSet, V1Lease, VersionInfo } from "@kubernetes/client-node";
import type { Duration } from "../../../model/duration";
import type { ClusterInventory } from "../../../model/inventory";
import { FLANNEL_ANNOTATION } from "../../../steps/network/podNetworkFiles";
import type { HealthResult } from "../../cluster/health";
import type { LeaseFacts } from "../../cluster/leaders";
import { EXCLUSION } from "../../cluster/nodes";
import { NoAnswerError, openApiCaller, type ApiCaller } from "./apiCaller";
import { readJson } from "./apiRead";
import { readBackupSchedules, type BackupSchedule } from "./backupSchedules";
import { freshReads, readEach } from "./clusterReads";
import type { Deployment } from "./deployment";
import { healthResults } from "./healthResults";
import type { ClusterAccess } from "./kubeconfig";
import type { Node } from "./node";
import type { Pod } from "./pod";

/** A node as the API has it. */
export interface NodeFacts {
    readonly name: string;
    readonly ready: boolean;
    /** Kubelet's or the node controller's words when the node is not ready. */
    readonly notReadyReason: string;
    readonly cordoned: boolean;
    /** For example `v1.36.3`. */
    readonly kubeletVersion: string;
    /** For example `containerd://2.4.2`. */
    readonly containerRuntimeVersion: string;
}

export interface DaemonSetFacts {
    readonly namespace: string;
    readonly name: string;
    readonly desired: number;
    readonly ready: number;
}

export interface DeploymentFacts {
    readonly namespace: string;
    readonly name: string;
    readonly desired: number;
    readonly ready: number;
}

/** Everything that one API server is asked about the cluster. */
export interface KubernetesFacts {
    readonly nodes: readonly NodeFacts[];
    /** By node. */
    readonly podCidrs: Readonly<Record<string, string | undefined>>;
    /** Ready nodes that flannel has not annotated. */
    readonly withoutFlannel: readonly string[];
    /** Schedulable nodes that still have a run's exclusion label. */
    readonly excluded: readonly string[];
    readonly leases: readonly LeaseFacts[];
    readonly daemonSets: readonly DaemonSetFacts[];
    /** Of kube-system: the cluster's DNS, and what else serves all. */
    readonly deployments: readonly DeploymentFacts[];
    /** Of Velero, where there is one. */
    readonly backupSchedules: readonly BackupSchedule[];
}

/** The Kubernetes API, at the server of one's choice. */
export interface Kubernetes {
    facts(server: string): Promise<KubernetesFacts>;
    health(server: string, declared: ClusterInventory["healthChecks"]): Promise<readonly HealthResult[]>;
    /** Version of the API server itself, for example `v1.36.3`. */
    version(server: string): Promise<string>;
}

/** In kube-system. */
const LEASES = ["kube-scheduler", "kube-controller-manager"] as const;

/**
 * @param timeout bound of each single request
 * @param outOfService nodes on which no DaemonSet needs a ready pod
 */
export function openKubernetes(
    access: ClusterAccess,
    timeout: Duration,
    outOfService: readonly string[] = [],
): Kubernetes {
    /** Reports a server's own error, without waiting for an etcd election. */
    const at = (server: string): ApiCaller => {
        const api = openApiCaller(access, [server], timeout);
        const unwrap = (error: unknown) => Promise.reject(error instanceof NoAnswerError ? error.cause : error);
        return { call: (client, request) => api.call(client, request, { failOver: false }).catch(unwrap) };
    };
    return {
        facts: (server) => clusterFacts(at(server), outOfService),
        health: (server, declared) => healthResults(at(server), declared),
        version: async (server) => (await readJson<VersionInfo>(at(server), "/version")).gitVersion,
    };
}

async function clusterFacts(api: ApiCaller, outOfService: readonly string[]): Promise<KubernetesFacts> {
    const reads = freshReads(api);
    const [nodes, daemonSets, deployments, backupSchedules, leases, excused] = await Promise.all([
        reads.list("v1/nodes"),
        reads.list("apps/v1/daemonsets"),
        reads.list("apps/v1/deployments", { namespace: "kube-system" }),
        readBackupSchedules(api),
        readLeaderLeases(api),
        readEach(outOfService, (node) => reads.list("v1/pods", { node })),
    ]);
    return {
        nodes: nodes.map(nodeFacts),
        podCidrs: Object.fromEntries(nodes.map(({ metadata, spec }) => [metadata?.name ?? "", spec?.podCIDR])),
        withoutFlannel: nodes.filter(lacksFlannel).map(({ metadata }) => metadata?.name ?? ""),
        excluded: nodes
            .filter(
                ({ metadata, spec }) => !spec?.unschedulable && metadata?.labels?.[EXCLUSION.label] === EXCLUSION.value,
            )
            .map(({ metadata }) => metadata?.name ?? ""),
        daemonSets: daemonSets.map((set) => daemonSetFacts(set, excused.flat())),
        deployments: deployments.map(deploymentFacts),
        leases,
        backupSchedules,
    };
}

/** The Leases of the scheduler and the controller manager. */
export function readLeaderLeases(api: ApiCaller): Promise<LeaseFacts[]> {
    const path = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases";
    return Promise.all(LEASES.map(async (name) => leaseFacts(await readJson<V1Lease>(api, `${path}/${name}`))));
}

/** What `quorate` reads from a Node object. */
export function nodeFacts(node: Node): NodeFacts {
    const ready = node.status?.conditions?.find((condition) => condition.type === "Ready");
    return {
        name: node.metadata?.name ?? "",
        ready: ready?.status === "True",
        notReadyReason: ready?.status === "True" ? "" : (ready?.message ?? "kubelet has not reported yet"),
        cordoned: node.spec?.unschedulable === true,
        kubeletVersion: node.status?.nodeInfo?.kubeletVersion ?? "",
        containerRuntimeVersion: node.status?.nodeInfo?.containerRuntimeVersion ?? "",
    };
}

/** Whether a Node is Ready with a podCIDR that flannel has not announced. A new node becomes Ready only after flannel has started. */
export function lacksFlannel(node: Node): boolean {
    const isAnnounced = node.metadata?.annotations?.[FLANNEL_ANNOTATION] !== undefined;
    return nodeFacts(node).ready && node.spec?.podCIDR !== undefined && !isAnnounced;
}

/** What `quorate` reads from a Lease of a scheduler or controller manager. */
function leaseFacts(lease: V1Lease): LeaseFacts {
    const renewed = lease.spec?.renewTime;
    return {
        name: lease.metadata?.name ?? "",
        holder: lease.spec?.holderIdentity ?? "",
        renewedAt: renewed === undefined ? undefined : new Date(renewed),
        durationSeconds: lease.spec?.leaseDurationSeconds ?? 0,
    };
}

function daemonSetFacts(set: V1DaemonSet, excused: readonly Pod[]): DaemonSetFacts {
    const unready = excused
        .filter(({ metadata }) => metadata?.ownerReferences?.some(({ uid }) => uid === set.metadata?.uid))
        .filter(({ status }) => !status?.conditions?.some(({ type, status }) => type === "Ready" && status === "True"));
    // A pod that does not tolerate its node's taints counts as misscheduled, and not as desired.
    const nodes = new Set(unready.map(({ spec }) => spec?.nodeName)).size - (set.status?.numberMisscheduled ?? 0);
    return {
        namespace: set.metadata?.namespace ?? "",
        name: set.metadata?.name ?? "",
        desired: (set.status?.desiredNumberScheduled ?? 0) - Math.max(nodes, 0),
        ready: set.status?.numberReady ?? 0,
    };
}

function deploymentFacts({ metadata, spec, status }: Deployment): DeploymentFacts {
    return {
        namespace: metadata?.namespace ?? "",
        name: metadata?.name ?? "",
        desired: spec?.replicas ?? 1,
        ready: status?.readyReplicas ?? 0,
    };
}
