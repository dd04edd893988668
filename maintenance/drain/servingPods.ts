import type { V1Endpoint, V1EndpointSlice, V1Service } from "@kubernetes/client-node";
import { isServingPort } from "../../model/containers";
import type { ServingPod } from "../ports/pods";
import type { ClusterReads } from "../ports/clusterReads";
import { readEach } from "../base/concurrently";
import { endpointSlices, serviceOf } from "./objects/endpoints";
import { localPodKey } from "./nodeWork";
import { orEmpty } from "../ports/apiErrors";
import { belongsToNode, identityOf, podsOnNodes, qualifiedName } from "./objects/podView";

/** What one Service means for one of its endpoints. */
interface Membership extends Pick<ServingPod, "isReplaceable" | "servesUdp" | "hasLocalNodePort"> {
    readonly uid: string | undefined;
}

/** The pods on these nodes that are serving endpoints of a Service. */
export async function servingPods(reads: ClusterReads, nodes: readonly string[]): Promise<ServingPod[]> {
    const pods = await podsOnNodes(reads, nodes);
    const namespaces = pods.map(({ metadata }) => metadata?.namespace ?? "");
    const slices = (await endpointSlices(reads, namespaces)).filter(({ ports }) =>
        ports?.some(({ name }) => isServingPort(name)),
    );
    const services = await readEach([...new Set(slices.map(({ metadata }) => metadata?.namespace))], (namespace) =>
        orEmpty(reads.list("v1/services", { namespace })),
    );
    const byName = new Map<string | undefined, V1Service>(services.flat().map((each) => [qualifiedName(each), each]));
    const memberships = [...Map.groupBy(slices, serviceOf)].flatMap(([name, own]) => membersOf(own, byName.get(name)));
    const byPod = Map.groupBy(memberships, ({ uid }) => uid);
    return pods.flatMap((pod) => {
        const own = byPod.get(pod.metadata?.uid ?? "");
        if (own === undefined) return [];
        return {
            ...identityOf(pod),
            node: pod.spec?.nodeName ?? "",
            nodeWorkload: belongsToNode(pod) ? localPodKey(pod) : undefined,
            isReplaceable: own.some(({ isReplaceable }) => isReplaceable),
            servesUdp: own.some(({ servesUdp }) => servesUdp),
            hasLocalNodePort: own.some(({ hasLocalNodePort }) => hasLocalNodePort),
        };
    });
}

function membersOf(slices: readonly V1EndpointSlice[], { spec = {} }: V1Service = {}): Membership[] {
    // Skip a node-local Service: its only clients are on the pod's own node, and stop with it.
    if (spec.internalTrafficPolicy === "Local" && spec.type === "ClusterIP") return [];
    const endpoints = slices.flatMap((slice): V1Endpoint[] => slice.endpoints ?? []);
    const readyNodes = new Set(
        endpoints
            .filter(({ conditions }) => conditions?.ready !== false && conditions?.terminating !== true)
            .map(({ nodeName }) => nodeName),
    );
    const failsOver = spec.internalTrafficPolicy !== "Local" && spec.publishNotReadyAddresses !== true;
    const isLocal = spec.externalTrafficPolicy === "Local";
    const hasUdp = slices.some(({ ports }) => ports?.some(({ protocol }) => protocol === "UDP"));
    return endpoints
        .filter(({ conditions }) => (conditions?.serving ?? conditions?.ready) !== false)
        .map(({ targetRef, nodeName }) => {
            const isReplaceable = failsOver && readyNodes.size > (readyNodes.has(nodeName) ? 1 : 0);
            return {
                uid: targetRef?.uid,
                isReplaceable,
                servesUdp: hasUdp && failsOver && !isLocal,
                hasLocalNodePort: isLocal && !spec.healthCheckNodePort,
            };
        });
}
