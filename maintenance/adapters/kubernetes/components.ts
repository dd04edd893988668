import type { V1DaemonSet, VersionInfo, V1Deployment, V1Pod, V1Lease } from "@kubernetes/client-node";
import type { ReplicaCount, ComponentReadings } from "../../ports/components";
import { readEach } from "../../base/concurrently";
import { isReady } from "../../drain/objects/podView";
import type { LeaderReadings, LeaseFacts } from "../../ports/leaders";
import type { ApiCaller } from "./client/apiCaller";
import { readJson } from "./client/apiRequests";
import { readBackupSchedules } from "./backupSchedules";
import { freshReads } from "./client/freshReads";
import { componentCrashes, sandboxFailures } from "./componentCrashes";

/** Components over the Kubernetes API. */
export function openComponents(
    api: ApiCaller,
    outOfService: readonly string[] = [],
): Omit<ComponentReadings, "readiness"> {
    const { list } = freshReads(api);
    return {
        version: async () => (await readJson<VersionInfo>(api, "/version")).gitVersion,
        async daemonSets() {
            const pods = readEach(outOfService, (node) => list("v1/pods", { node }));
            const [sets, excused] = await Promise.all([list("apps/v1/daemonsets"), pods]);
            return sets.map((set) => daemonSetFacts(set, excused.flat()));
        },
        deployments: async () => (await list("apps/v1/deployments", { namespace: "kube-system" })).map(deploymentFacts),
        backupSchedules: () => readBackupSchedules(api),
        crashes: () => componentCrashes(api),
        sandboxFailures: () => sandboxFailures(api),
    };
}

function daemonSetFacts(set: V1DaemonSet, excused: readonly V1Pod[]): ReplicaCount {
    const unready = excused
        .filter(({ metadata }) => metadata?.ownerReferences?.some(({ uid }) => uid === set.metadata?.uid))
        .filter((pod) => !isReady(pod));
    // A pod that does not tolerate its node's taints counts as misscheduled, and not as desired.
    const nodes = new Set(unready.map(({ spec }) => spec?.nodeName)).size - (set.status?.numberMisscheduled ?? 0);
    return {
        namespace: set.metadata?.namespace ?? "",
        name: set.metadata?.name ?? "",
        desired: (set.status?.desiredNumberScheduled ?? 0) - Math.max(nodes, 0),
        ready: set.status?.numberReady ?? 0,
    };
}

function deploymentFacts({ metadata, spec, status }: V1Deployment): ReplicaCount {
    return {
        namespace: metadata?.namespace ?? "",
        name: metadata?.name ?? "",
        desired: spec?.replicas ?? 1,
        ready: status?.readyReplicas ?? 0,
    };
}

/** Leases of scheduler and controller manager over the Kubernetes API. */
export function openLeaders(api: ApiCaller): LeaderReadings {
    const path = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases";
    const read = async (name: string): Promise<LeaseFacts> => {
        const { metadata, spec } = await readJson<V1Lease>(api, `${path}/${name}`);
        return {
            name: metadata?.name ?? "",
            holder: spec?.holderIdentity ?? "",
            renewedAt: spec?.renewTime === undefined ? undefined : new Date(spec.renewTime),
            durationSeconds: spec?.leaseDurationSeconds ?? 0,
        };
    };
    return { leases: () => Promise.all(["kube-scheduler", "kube-controller-manager"].map(read)) };
}
