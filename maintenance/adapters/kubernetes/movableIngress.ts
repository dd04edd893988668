import type { V1Service, V1Pod } from "@kubernetes/client-node";
import type { ClusterInventory } from "../../../model/inventory";
import { settableBalancers } from "../../ports/balancers";
import type { MovableIngress } from "../../ports/services";
import type { ApiCaller } from "./client/apiCaller";
import type { ClusterReads } from "../../ports/clusterReads";
import { readEach } from "../../base/concurrently";
import { freshReads } from "./client/freshReads";
import { labelTest } from "../../drain/objects/labelSelector";
import { belongsToNode, hostPorts, isReady, isActive } from "../../drain/objects/podView";
import { orEmpty } from "../../ports/apiErrors";

/** The inventory's ingress backends whose servers go up and down as pods move. A DaemonSet's backend is not among them. */
export async function movableIngress(api: ApiCaller, inventory: ClusterInventory): Promise<MovableIngress[]> {
    const firstServers = new Map(
        settableBalancers(inventory)
            .flatMap(({ backends }) => backends)
            .flatMap(({ name, purpose, servers: [first] }) => (purpose === "ingress" && first ? [[name, first]] : [])),
    );
    if (firstServers.size === 0) return [];
    const reads = freshReads(api);
    const services = await orEmpty(reads.list("v1/services"));
    const found = await readEach([...firstServers], async ([backend, { name, port }]) => {
        const service = services.find(({ spec }) => spec?.ports?.some(({ nodePort }) => nodePort === port));
        const all = await (service ? localPods(reads, service) : hostPortPods(reads, name, port));
        if (all.length === 0 || all.some(belongsToNode)) return [];
        const pods = all
            .filter(isActive)
            .map((pod) => ({ uid: pod.metadata?.uid ?? "", node: pod.spec?.nodeName, ready: isReady(pod) }));
        return [{ backend, pods }];
    });
    return found.flat();
}

async function localPods(reads: ClusterReads, { metadata, spec }: V1Service): Promise<V1Pod[]> {
    if (spec?.externalTrafficPolicy !== "Local" || spec.selector === undefined) return [];
    const isSelected = labelTest({ matchLabels: spec.selector });
    const pods = await reads.list("v1/pods", { namespace: metadata?.namespace });
    return pods.filter((pod) => isSelected(pod.metadata?.labels ?? {}));
}

/** One node's pods are enough to recognize a DaemonSet, which saves listing all pods of the cluster. */
async function hostPortPods(reads: ClusterReads, node: string, port: number): Promise<V1Pod[]> {
    const hasPort = (pod: V1Pod): boolean => hostPorts(pod).includes(port);
    const onNode = (await reads.list("v1/pods", { node })).filter(hasPort);
    return onNode.some(belongsToNode) ? onNode : (await reads.list("v1/pods")).filter(hasPort);
}
