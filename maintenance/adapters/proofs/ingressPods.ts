import type { ClusterInventory } from "../../../model/inventory";
import { settableBalancers } from "../../ports/balancers";
import type { IngressPod } from "../../../steps/apiServer/apiServerScripts";
import type { ApiCaller } from "../kubernetes/client/apiCaller";
import { freshReads } from "../kubernetes/client/freshReads";
import { graceSeconds, hostPorts, podsOnNodes } from "../../drain/objects/podView";

/** The pods on a host that listen on its ports in the load balancers' ingress backends. */
export async function ingressPods(api: ApiCaller, inventory: ClusterInventory, host: string): Promise<IngressPod[]> {
    const ports = ingressPorts(inventory, host);
    if (ports.length === 0) return [];
    const pods = await podsOnNodes(freshReads(api), [host]);
    return pods
        .filter((pod) => hostPorts(pod).some((port) => ports.includes(port)))
        .map((pod) => ({ uid: pod.metadata?.uid ?? "", graceSeconds: graceSeconds(pod) }))
        .filter(({ uid }) => uid !== "");
}

function ingressPorts(inventory: ClusterInventory, host: string): number[] {
    return settableBalancers(inventory)
        .flatMap(({ backends }) => backends.filter(({ purpose }) => purpose === "ingress"))
        .flatMap(({ servers }) => servers.filter(({ name }) => name === host))
        .map(({ port }) => port);
}
