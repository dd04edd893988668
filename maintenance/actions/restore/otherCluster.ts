import { hasOwnCni } from "../../../model/cluster/network";
import { type ClusterInventory, inventoryNodes } from "../../../model/inventory";
import { minorDistance } from "../../../model/release";
import { Version } from "../../../model/version";
import type { OtherCluster } from "../../ports/restore";

/** Settings that a cluster's objects or clients depend on, and that a restore cannot change. */
const FIXED: Readonly<Record<string, (inventory: ClusterInventory) => string>> = {
    endpoint: ({ endpoint }) => `${endpoint.address}:${endpoint.port}`,
    "pod CIDR": ({ network }) => network.pods,
    "Service CIDR": ({ network }) => network.services,
    "cluster domain": ({ network }) => network.domain,
    "pod network": (cluster) => (hasOwnCni(cluster) ? "the operator's own" : "quorate's"),
    "kube-proxy": ({ network }) => (network.kubeProxy === false ? "disabled" : "enabled"),
};

/** Every reason why another cluster's snapshot cannot be restored on this one. */
export function otherClusterProblems(theirs: ClusterInventory, own: ClusterInventory): readonly string[] {
    return Object.entries(FIXED).flatMap(([what, read]) =>
        read(theirs) === read(own)
            ? []
            : [`its ${what} was ${read(theirs)}, here it is ${read(own)}: create this cluster with the same value`],
    );
}

/** API servers read what the minor version before them has written, and nothing newer (kubernetes.io/releases/version-skew-policy). */
export function snapshotVersionProblems(snapshot: string, running: string): readonly string[] {
    if ([0, 1].includes(minorDistance(snapshot, running))) return [];
    const [then, now] = [Version.parse(snapshot), Version.parse(running)];
    return [
        `it had Kubernetes ${then}, this cluster has ${now}: create a cluster with ${then}, restore it there with --from-cluster, then upgrade`,
    ];
}

/** Describes the snapshot's cluster, compared with this one. Pure. */
export function otherCluster(theirs: ClusterInventory, own: ClusterInventory): OtherCluster {
    const here = new Set(inventoryNodes(own).map(({ name }) => name));
    const nodes = inventoryNodes(theirs).map(({ name }) => name);
    return {
        cluster: theirs.clusterName,
        sameNodes: nodes.filter((name) => here.has(name)),
        lostNodes: nodes.filter((name) => !here.has(name)),
    };
}
