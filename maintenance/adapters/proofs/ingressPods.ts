import type { ClusterInventory } from "../../../model/inventory";
import { settableBalancers } from "../../cluster/balancers";
import type { ApiCaller } from "../kubernetes/apiCaller";
import { freshReads } from "../kubernetes/clusterReads";
import { podsOnNodes } from "../kubernetes/podsOnNodes";
import { hostPorts } from "../kubernetes/podView";

/** The UIDs of the pods on a host that listen on its ports in the load balancers' ingress backends. */
export async function ingressPods(api: ApiCaller, inventory: ClusterInventory, host: string): Promise<string[]> {
    const ports = ingressPorts(inventory, host);
    if (ports.length === 0) return [];
    const pods = await podsOnNodes(freshReads(api), [host]);
    return pods
        .filter((pod) => hostPorts(pod).some((port) => ports.includes(port)))
        .flatMap(({ metadata }) => metadata?.uid ?? []);
}

function ingressPorts(inventory: ClusterInventory, host: string): number[] {
    return settableBalancers(inventory)
        .flatMap(({ backends }) => backends.filter(({ purpose }) => purpose === "ingress"))
        .flatMap(({ servers }) => servers.filter(({ name }) => name === host))
        .map(({ port }) => port);
}
