import { applyObjects, type kubectl } from "./kubectl";
import { type Application, ordinaryObjects } from "./ordinaryApplication";

/** A Deployment of many small pods, without a preStop hook. */
export const MANY: Application = { namespace: "many", name: "many", host: "many.lab.test" };

/** Its replicas, how many of them {@link placeMany} puts on one node, and how long each is unready at least. */
export interface Replicas {
    readonly all: number;
    readonly onNode: number;
    readonly startSeconds: number;
}

/** Many pods that start at once. */
export const MANY_PODS: Replicas = { all: 40, onNode: 12, startSeconds: 0 };
/** Pods that start like those of a Java application. */
export const SLOW_PODS: Replicas = { all: 12, onNode: 6, startSeconds: 15 };

/** kubectl's arguments to print a line for {@link readyIn} at each change of the Service's endpoints. */
export const WATCH_READY: readonly string[] = [
    ...["get", "endpointslices", "--namespace", MANY.namespace, "--watch"],
    '--output=jsonpath={.endpoints[*].conditions.ready}{"\\n"}',
];

/** The number of ready endpoints in such a line. */
export function readyIn(line: string): number {
    return line.split(" ").filter((word) => word === "true").length;
}

const PROBE = { httpGet: { path: "/healthz", port: "http" }, periodSeconds: 5, timeoutSeconds: 5 };
const RESOURCES = { requests: { cpu: "5m", memory: "8Mi" }, limits: { memory: "128Mi" } };

/** Where the pods of {@link MANY} run, and what its PDB allows. */
export interface Placement {
    /** Must have none of its pods yet. */
    readonly node: string;
    readonly others: readonly string[];
    readonly maxUnavailable: number | string;
    readonly pods: Replicas;
    /** A StatefulSet and its objects, which are applied while only `node` is schedulable. */
    readonly onNode?: readonly object[];
}

/** The size of {@link MANY}, and further objects to apply with it. */
interface Size extends Pick<Placement, "maxUnavailable">, Pick<Replicas, "startSeconds"> {
    readonly replicas: number;
    readonly more?: readonly object[];
}

/** Installs or scales {@link MANY}, and waits for every workload of its namespace. */
export async function applyMany(client: typeof kubectl, size: Size): Promise<void> {
    const { replicas, maxUnavailable, startSeconds, more = [] } = size;
    const { namespace, name } = MANY;
    const container = { readinessProbe: { ...PROBE, initialDelaySeconds: startSeconds }, resources: RESOURCES };
    const spec = { maxUnavailable, selector: { matchLabels: { app: name } } };
    const budget = { apiVersion: "policy/v1", kind: "PodDisruptionBudget", metadata: { namespace, name }, spec };
    await applyObjects([...ordinaryObjects(MANY, { replicas, container }), budget, ...more], client);
    for (const kind of ["deployments", ...(more.length > 0 ? ["statefulsets"] : [])])
        await client(["--namespace", namespace, "rollout", "status", kind, "--timeout=300s"]);
}

/** Installs {@link MANY} with some pods on one node and the rest on the others. */
export async function placeMany(client: typeof kubectl, placement: Placement): Promise<void> {
    const { node, others, maxUnavailable, pods, onNode = [] } = placement;
    const scaleWithout = async (nodes: readonly string[], replicas: number, more: readonly object[]): Promise<void> => {
        await client(["cordon", ...nodes]);
        try {
            await applyMany(client, { replicas, maxUnavailable, startSeconds: pods.startSeconds, more });
        } finally {
            await client(["uncordon", ...nodes]);
        }
    };
    await scaleWithout([node], pods.all - pods.onNode, []);
    await scaleWithout(others, pods.all, onNode);
}
