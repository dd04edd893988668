import type { V1NetworkPolicy, V1Pod } from "@kubernetes/client-node";
import { hasOwnCni } from "../../model/cluster/network";
import { Duration } from "../../model/duration";
import type { ClusterInventory, InventoryHost } from "../../model/inventory";
import { dnsScript } from "../../steps/doctor/doctorScripts";
import { inPodScript } from "../../steps/proofs/podScripts";
import { controllerOf, isProbePod } from "../drain/objects/podView";
import { canProbeFrom } from "../adapters/kubernetes/probePod";
import { execOk, type Remote } from "../adapters/ssh/remote";
import type { Cause } from "./diagnosis";

const PODS_PER_NODE = 3;
const QUERY = { timeout: Duration.seconds(30), what: "querying DNS from a pod" };

/** A query to the DNS Service from a pod's network namespace. */
export interface PodQuery {
    readonly node: string;
    readonly namespace: string;
    readonly name: string;
    /** The UID of its controller. */
    readonly owner: string | undefined;
    /** A failed network check has left the pod. */
    readonly isProbe: boolean;
    /** Empty if the query succeeded. */
    readonly failure: string;
}

/** The part of an examination that concerns the pod network. */
interface PodNetwork {
    readonly inventory: ClusterInventory;
    readonly pods: readonly V1Pod[];
    readonly networkPolicies: readonly V1NetworkPolicy[];
    readonly podQueries?: readonly PodQuery[];
}

/** Queries DNS from a few of a node's pods, first from those without a NetworkPolicy. Omits a pod that cannot be entered. */
export async function queryFromPods(
    inventory: ClusterInventory,
    remote: Remote,
    host: InventoryHost,
    { pods, networkPolicies }: Pick<PodNetwork, "pods" | "networkPolicies">,
): Promise<PodQuery[]> {
    const isolated = new Set(networkPolicies.map(({ metadata }) => metadata?.namespace));
    const rank = (pod: V1Pod): number => (isProbePod(pod) ? -1 : Number(isolated.has(pod.metadata?.namespace)));
    const sources = pods
        .filter((pod) => pod.spec?.nodeName === host.name && canProbeFrom(pod))
        .sort((a, b) => rank(a) - rank(b));
    const queries = [];
    for (const pod of sources.slice(0, PODS_PER_NODE)) {
        const { namespace = "", name = "" } = pod.metadata ?? {};
        const query = () =>
            execOk(remote, host, inPodScript(pod.status?.podIP ?? "", dnsScript(inventory)), QUERY).catch(
                () => undefined,
            );
        // A failure is confirmed, because a CoreDNS pod on a broken node fails some queries of every node.
        const failure = ((await query()) && (await query()))?.trim();
        if (failure !== undefined)
            queries.push({
                node: host.name,
                namespace,
                name,
                owner: controllerOf(pod)?.uid,
                isProbe: isProbePod(pod),
                failure,
            });
    }
    return queries;
}

/** The cause if none of a node's pods resolves a name, and no network policy accounts for that. Pure. */
export function podNetworkCause(
    node: string,
    { inventory, networkPolicies, podQueries = [] }: PodNetwork,
): Cause | undefined {
    const own = podQueries.filter((query) => query.node === node);
    const succeeded = podQueries.filter(({ failure }) => failure === "");
    const isolated = new Set(networkPolicies.map(({ metadata }) => metadata?.namespace));
    const shouldSucceed = ({ namespace, owner, isProbe }: PodQuery): boolean =>
        isProbe ||
        (!hasOwnCni(inventory) && !isolated.has(namespace) && !isolated.has("kube-system")) ||
        (owner !== undefined && succeeded.some((other) => other.owner === owner));
    if (own.some(({ failure }) => failure === "") || !own.some(shouldSucceed)) return undefined;
    return {
        rule: "pod-traffic-dropped",
        cause: "the node reaches the DNS Service, but its pods do not",
        evidence: own.map(({ namespace, name, failure }) => `from pod ${namespace}/${name}: ${failure}`),
        next: `on ${node}, run \`nft list ruleset\` to find a forward chain that drops the pods' packets; also fix the file that loads it at boot`,
    };
}
