import { applyObjects, type kubectl } from "./kubectl";
import { type Application, ordinaryObjects } from "./ordinaryApplication";

/** A Deployment of many small pods, without a preStop hook. */
export const MANY: Application = { namespace: "many", name: "many", host: "many.lab.test" };

/** Its replicas, and how many of them {@link placeMany} puts on one node. */
export const MANY_PODS = { all: 40, onNode: 12 };

const CONTAINER = {
    readinessProbe: { httpGet: { path: "/healthz", port: "http" }, periodSeconds: 5, timeoutSeconds: 5 },
    resources: { requests: { cpu: "5m", memory: "8Mi" }, limits: { memory: "128Mi" } },
};

/** Where the pods of {@link MANY} run, and what its PDB allows. */
export interface Placement {
    /** Must have none of its pods yet. */
    readonly node: string;
    readonly others: readonly string[];
    readonly maxUnavailable: number | string;
    /** A StatefulSet and its objects, which are applied while only `node` is schedulable. */
    readonly onNode?: readonly object[];
}

/** Installs {@link MANY} with 12 pods on one node and 28 on the others, and waits for every workload of its namespace. */
export async function placeMany(client: typeof kubectl, placement: Placement): Promise<void> {
    const { node, others, maxUnavailable, onNode = [] } = placement;
    const { namespace, name } = MANY;
    const spec = { maxUnavailable, selector: { matchLabels: { app: name } } };
    const budget = { apiVersion: "policy/v1", kind: "PodDisruptionBudget", metadata: { namespace, name }, spec };
    const scaleWithout = async (nodes: readonly string[], replicas: number, more: readonly object[]): Promise<void> => {
        await client(["cordon", ...nodes]);
        try {
            await applyObjects([...ordinaryObjects(MANY, { replicas, container: CONTAINER }), budget, ...more], client);
            for (const kind of ["deployments", ...(more.length > 0 ? ["statefulsets"] : [])])
                await client(["--namespace", namespace, "rollout", "status", kind, "--timeout=300s"]);
        } finally {
            await client(["uncordon", ...nodes]);
        }
    };
    await scaleWithout([node], MANY_PODS.all - MANY_PODS.onNode, []);
    await scaleWithout(others, MANY_PODS.all, onNode);
}
