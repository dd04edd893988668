import type { V1Pod, V1Service } from "@kubernetes/client-node";
import { Duration } from "../../../model/duration";
import { type ClusterInventory, dnsServiceName } from "../../../model/inventory";
import type { CheckResult, Reachable } from "../../cluster/hosts";
import { orUndefined, type ApiCaller } from "../kubernetes/apiCaller";
import { networkScript, ROUNDS, type NetworkTarget } from "../../../steps/proofs/networkScript";
import { readJson } from "../kubernetes/apiRead";
import { readPage } from "../kubernetes/listPages";
import { podPath } from "../kubernetes/podDeletion";
import { inventoryHost } from "../ssh/inventoryHost";
import { isFinished, isReady } from "../kubernetes/podView";
import { isProbePod } from "../kubernetes/probePod";
import { execOk, type Remote } from "../ssh/remote";
import { isolatedNamespaces, probeFromPod } from "./probeFromPod";

/** Pods to probe, each on another node: enough to test routes and tunnels, and few enough for hundreds of nodes. */
const MAX_TARGETS = 8;
/** Pods per page of a list. */
const PAGE = { limit: "100" };
const TIMEOUT = Duration.seconds(30);
/** For a pod that declares no port. It refuses the connection, which also shows that it is reachable. */
const ANY_PORT = 1;

type Target = NetworkTarget & { readonly node: string };

/**
 * Probes pods on other nodes and the DNS Service, first from the host and then from a pod on it (TRAPS 63, 64). A refused connection
 * counts as a response. One kind of target is enough: a new cluster has only its DNS.
 * @param before the targets that responded before the maintenance; only those must respond now
 * @param isTrial set when a run tries this check before it starts: a running pod is used if possible, and no probe pod is kept
 */
export async function podNetworkCheck(
    remote: Remote,
    inventory: ClusterInventory,
    api: ApiCaller,
    host: string,
    before?: Reachable,
    isTrial = false,
): Promise<CheckResult> {
    const { outOfService = [] } = inventory;
    const [targets, resolver] = await Promise.all([
        before ? remainingTargets(api, host, outOfService, before) : targetsFor(api, host, outOfService),
        before?.dns === false ? undefined : dnsService(inventory, api),
    ]);
    if (targets.length === 0 && resolver === undefined) {
        if (before?.dns !== false) return { passed: false, seen: noTargetsMessage(inventory, host) };
        const whyInconclusive = `neither DNS nor any pod that still runs responded to ${host} before; allow nodes to query CoreDNS`;
        return { passed: true, seen: "nothing to probe", whyInconclusive };
    }
    const failed = await probe(remote, inventory, host, targets, resolver);
    if (failed !== "") return { passed: false, seen: failed };
    const fromPod = await probeFromPod(
        { remote, inventory, api, host, isTrial },
        {
            script: networkScript(targets, resolver, inventory.network.domain),
            targets: [...targets.map(({ pod }) => `pod ${pod} at `), ...(resolver === undefined ? [] : ["DNS at "])],
        },
    );
    if (!fromPod.passed) return { ...fromPod, failures: { "from a pod": fromPod.seen } };
    const probed = [
        ...(targets.length === 0 ? [] : [`${targets.length} pods on other nodes`]),
        ...(resolver === undefined ? [] : ["DNS"]),
    ];
    return { ...fromPod, seen: `${probed.join(" and ")} responded ${ROUNDS} times in a row` };
}

/** The targets of {@link podNetworkCheck} that respond before the maintenance. A network policy may block the others. */
export async function reachable(
    remote: Remote,
    inventory: ClusterInventory,
    api: ApiCaller,
    host: string,
): Promise<Reachable> {
    const [targets, resolver] = await Promise.all([
        targetsFor(api, host, inventory.outOfService ?? []),
        dnsService(inventory, api),
    ]);
    const failed = await probe(remote, inventory, host, targets, resolver);
    const unresponsive = targets.filter(({ pod }) => failed.includes(`pod ${pod} at `));
    return {
        pods: targets.filter((target) => !unresponsive.includes(target)).map(({ pod }) => pod),
        ...(unresponsive.length > 0 && { silentNodes: unresponsive.map(({ node }) => node) }),
        dns: resolver !== undefined && !failed.includes(`DNS at ${resolver} `),
    };
}

/** A line for each target that did not respond; see askNetwork.sh. */
async function probe(
    remote: Remote,
    inventory: ClusterInventory,
    host: string,
    targets: readonly NetworkTarget[],
    resolver: string | undefined,
): Promise<string> {
    const script = networkScript(targets, resolver, inventory.network.domain);
    const options = { timeout: TIMEOUT, what: "probing pods on other nodes" };
    return (await execOk(remote, inventoryHost(inventory, host), script, options)).trim();
}

async function dnsService(inventory: ClusterInventory, api: ApiCaller): Promise<string | undefined> {
    const path = `/api/v1/namespaces/kube-system/services/${encodeURIComponent(dnsServiceName(inventory))}`;
    const service = await orUndefined(readJson<V1Service>(api, path));
    return service?.spec?.clusterIP;
}

/** The pods that were reachable or have replaced such a pod, and are ready on another node that should respond. */
async function remainingTargets(
    api: ApiCaller,
    host: string,
    outOfService: readonly string[],
    before: Reachable,
): Promise<Target[]> {
    const excused = [...outOfService, ...(before.silentNodes ?? [])];
    const pods = await Promise.all(
        before.pods.map(async (pod) => {
            const [namespace = "", name = ""] = pod.split("/");
            const same = await orUndefined(readJson<V1Pod>(api, podPath(namespace, name)));
            return same === undefined ? siblingsOf(api, namespace, name) : [same];
        }),
    );
    return networkTargets(
        pods.flat().filter(({ spec }) => !excused.includes(spec?.nodeName ?? "")),
        host,
    );
}

/** Pods of the same controller, among the first of the namespace. They have its labels, so the same policies select them. */
async function siblingsOf(api: ApiCaller, namespace: string, name: string): Promise<V1Pod[]> {
    const { items } = await readPage<V1Pod>(api, { path: podPath(namespace), query: PAGE });
    // The API server appends five characters to a generateName.
    return items.filter(({ metadata }) => metadata?.generateName === name.slice(0, -5));
}

function noTargetsMessage(inventory: ClusterInventory, host: string): string {
    return (
        `nothing to probe: no node other than ${host} has a ready pod on the pod network, and there is no ` +
        `Service kube-system/${dnsServiceName(inventory)}; start one of them`
    );
}

/** Reads no more of the cluster's pods than are needed to find enough targets. A NetworkPolicy may drop the probe. */
async function targetsFor(api: ApiCaller, host: string, outOfService: readonly string[]): Promise<Target[]> {
    const isolated = await isolatedNamespaces(api);
    const pods: V1Pod[] = [];
    for (let next: string | undefined; ;) {
        const query = { ...PAGE, ...(next ? { continue: next } : {}) };
        const page = await readPage<V1Pod>(api, { path: "/api/v1/pods", query });
        const inService = page.items.filter(({ spec }) => !outOfService.includes(spec?.nodeName ?? ""));
        pods.push(...inService.filter(({ metadata }) => !isolated.has(metadata?.namespace)));
        const targets = networkTargets(pods, host);
        next = page.metadata?.continue;
        if (targets.length === MAX_TARGETS || !next) return targets;
    }
}

/** One ready pod with an address of the pod network for each other node, those with a port first. */
export function networkTargets(pods: readonly V1Pod[], host: string): Target[] {
    const byNode = new Map<string, Target>();
    for (const pod of pods) {
        const node = pod.spec?.nodeName ?? host;
        const address = pod.status?.podIP;
        if (node === host || address === undefined || pod.spec?.hostNetwork === true || isProbePod(pod)) continue;
        if (!isReady(pod) || isFinished(pod) || pod.metadata?.deletionTimestamp !== undefined) continue;
        const ports = pod.spec?.containers.flatMap((container) => container.ports ?? []) ?? [];
        const port = ports.find(({ protocol = "TCP" }) => protocol === "TCP")?.containerPort ?? ANY_PORT;
        const known = byNode.get(node);
        if (known !== undefined && (known.port !== ANY_PORT || port === ANY_PORT)) continue;
        byNode.set(node, { pod: `${pod.metadata?.namespace}/${pod.metadata?.name}`, node, address, port });
    }
    return [...byNode.values()].slice(0, MAX_TARGETS);
}
