/** The size of the recorded cluster. DaemonSet and static pods are additional to the Deployments'. */
export const SIZE = {
    controlPlanes: 3,
    workers: 297,
    namespaces: 100,
    deployments: 1500,
    /** The ReplicaSets of each Deployment: the current one, and old ones that are kept for a rollback. */
    replicaSets: 4,
    /** Pods of each Deployment. */
    replicas: 5,
    statefulSets: 96,
    /** Pods of each StatefulSet, each with a volume. */
    members: 3,
    daemonSets: 4,
} as const;

/** The node that is already drained: it is cordoned, and has only DaemonSet pods. */
export const DRAINED = "w297";
/** The ID of the run that has cordoned that node. */
export const RUN_ID = "bench-scale";

/** Names of the nodes, as hosts of the inventory. */
export const CONTROL_PLANES = numbered("cp", SIZE.controlPlanes);
export const WORKERS = numbered("w", SIZE.workers);

/** `w1`, `w2` and so on. */
export function numbered(prefix: string, count: number): string[] {
    return Array.from({ length: count }, (_, index) => `${prefix}${index + 1}`);
}

/** A unique IP address for each node. */
export function addressOf(node: string): string {
    const index = [...CONTROL_PLANES, ...WORKERS].indexOf(node) + 10;
    return `10.90.${Math.floor(index / 250)}.${(index % 250) + 1}`;
}
