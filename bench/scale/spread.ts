import type { V1Node, V1Pod } from "@kubernetes/client-node";
import { excessOf, spreadMoves } from "../../maintenance/drain/checks/spreadMoves";
import { spreadWorkloads } from "../../maintenance/drain/scheduling/spreadWorkloads";
import type { ClusterReads } from "../../maintenance/ports/clusterReads";
import type { NodeView } from "../../maintenance/ports/nodes";
import { table } from "../table";
import { numbered } from "./size";

const ROUNDS = 5;
const FACTOR = 10;
const [HOST, ZONE] = ["kubernetes.io/hostname", "topology.kubernetes.io/zone"];

function nodeObject(name: string, index: number): V1Node {
    return { metadata: { name, labels: { [HOST]: name, [ZONE]: `zone${index % 3}` } }, spec: {} };
}

/** Every namespace has the same chart, so all selectors are equal. */
function podObject(namespace: string, nodeName: string, index: number): V1Pod {
    const labels = { app: "web", "pod-template-hash": "1" };
    const spread = { maxSkew: 1, whenUnsatisfiable: "ScheduleAnyway", labelSelector: { matchLabels: { app: "web" } } };
    const owner = { apiVersion: "apps/v1", kind: "ReplicaSet", name: "web-1", uid: namespace, controller: true };
    return {
        metadata: { namespace, name: `web-${index}`, uid: `${namespace}-${index}`, labels, ownerReferences: [owner] },
        spec: {
            nodeName,
            containers: [{ name: "web" }],
            topologySpreadConstraints: [HOST, ZONE].map((topologyKey) => ({ ...spread, topologyKey })),
        },
        status: { phase: "Running", conditions: [{ type: "Ready", status: "True" }] },
    };
}

/** Returns what one round computes between its reads and its evictions, with each workload on two nodes. */
function round(size: number): () => Promise<void> {
    const [names, namespaces] = [numbered("w", size), numbered("team", 10 * size)];
    const lists: Readonly<Record<string, readonly object[]>> = {
        "v1/nodes": names.map(nodeObject),
        "v1/pods": namespaces.flatMap((namespace, at) =>
            [0, 0, 1].map((offset, index) => podObject(namespace, names[(at + offset) % size] ?? "", index)),
        ),
        "apps/v1/deployments": namespaces.map((namespace) => ({ metadata: { namespace, name: "web" } })),
    };
    const reads = { list: (resource: string) => Promise.resolve(lists[resource] ?? []) } as unknown as ClusterReads;
    const room = {
        ready: true,
        freePodSlots: 50,
        allocatable: { cpu: 1, memory: 1 },
        requested: { cpu: 0, memory: 0 },
    };
    const nodes = names.map((name) => ({ name, ...room }) as NodeView);
    const wanted = namespaces.map((namespace) => ({ namespace, owner: "Deployment/web" }));
    return async () => {
        const violated = (await spreadWorkloads(reads, wanted)).filter((each) => excessOf(each) > 0);
        const moves = spreadMoves(violated, nodes);
        if (violated.length < wanted.length || moves.length === 0 || moves.some(({ pod }) => typeof pod === "string"))
            throw new Error("expected every spread to be violated, and every pod to be movable");
    };
}

/** The mean wall time, in milliseconds. Nothing in a round waits, so it blocks the event loop for that long. */
async function cost(work: () => Promise<void>, times: number): Promise<number> {
    const start = performance.now();
    for (let done = 0; done < times; done++) await work();
    return (performance.now() - start) / times;
}

/** Measures the spread step at two sizes. The smaller one runs more often, so that both pay for their garbage. */
async function main(): Promise<void> {
    const [few, many] = [round(30), round(30 * FACTOR)];
    let [small, large] = [Infinity, Infinity];
    for (let done = 0; done < ROUNDS; done++)
        [small, large] = [Math.min(small, await cost(few, FACTOR)), Math.min(large, await cost(many, 1))];
    const head = ["30 nodes, 300 namespaces, ms", "300 nodes, 3,000 namespaces, ms", "ratio"];
    process.stdout.write(`${table(head, [[small.toFixed(0), large.toFixed(0), (large / small).toFixed(1)]])}\n`);
}

void main();
