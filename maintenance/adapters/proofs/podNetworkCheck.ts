import type { V1Pod, V1Service } from "@kubernetes/client-node";
import { Duration } from "../../../model/duration";
import { type ClusterInventory, dnsServiceName } from "../../../model/inventory";
import { familyOf } from "../../../model/ipFamily";
import { networkScript, type NetworkTarget, ROUNDS } from "../../../steps/proofs/networkScript";
import { isFinished, isReady, isProbePod } from "../../drain/objects/podView";
import { orUndefined } from "../../ports/apiErrors";
import type { CheckResult, Reachable } from "../../ports/hosts";
import type { ApiCaller } from "../kubernetes/client/apiCaller";
import { readJson } from "../kubernetes/client/apiRequests";
import { readPage } from "../kubernetes/client/freshReads";
import { podPath } from "../kubernetes/podDeletion";
import { inventoryHost } from "../ssh/inventoryHost";
import { execOk, type Remote } from "../ssh/remote";
import { type HostProbes, isolatedNamespaces, probeFromPod } from "./probeFromPod";

/** Pods to probe, each on another node: enough to test routes and tunnels, and few enough for hundreds of nodes. */
const MAX_TARGETS = 8;
/** Pods per page of a list. */
const PAGE = { limit: "100" };
const TIMEOUT = Duration.seconds(30);
/** For a pod that declares no port. It refuses the connection, which also shows that it is reachable. */
const ANY_PORT = 1;

/** A pod to probe. `address` is IPv4 if it has one. */
interface Target extends NetworkTarget {
    readonly node: string;
    /** The other address of a dual-stack pod. */
    readonly ipv6?: string;
}

/** The probes of one address family. */
interface FamilyProbes extends HostProbes {
    /** Prefixes the keys of its failures, which journals store; empty for IPv4. */
    readonly key: string;
}

/**
 * Probes pods on other nodes and the DNS Service, in each address family, first from the host and then from a pod on it (TRAPS 63, 64).
 * A refused connection counts as a response. One kind of target is enough: a new cluster has only its DNS.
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
    const [targets, resolvers] = await Promise.all([
        before ? remainingTargets(api, host, outOfService, before) : targetsFor(api, host, outOfService),
        before?.dns === false ? [] : dnsAddresses(inventory, api),
    ]);
    if (targets.length === 0 && resolvers.length === 0) {
        if (before?.dns !== false) return { passed: false, seen: noTargetsMessage(inventory, host) };
        const whyInconclusive = `neither DNS nor any pod that still runs responded to ${host} before; allow nodes to query CoreDNS`;
        return { passed: true, seen: "nothing to probe", whyInconclusive };
    }
    const families = probesByFamily(targets, resolvers, inventory.network.domain);
    const fromHost = await Promise.all(families.map(({ script }) => probe(remote, inventory, host, script)));
    const passed = families.filter((_, index) => fromHost[index] === "");
    const fromPod = passed.length === 0 ? [] : await probeFromPod({ remote, inventory, api, host, isTrial }, passed);
    // Each family has its own keys, so that a failure from before the run excuses none in the other family.
    const failures = [
        ...families.map(({ key }, index) => [key, fromHost[index]] as const),
        ...passed.map(({ key }, index) => [`${key} from a pod`.trim(), fromPod[index]?.seen] as const),
    ].flatMap(([key, seen]) => (seen ? [[key, seen] as const] : []));
    if (failures.length > 0)
        return {
            passed: false,
            seen: failures.map(([, seen]) => seen).join("; "),
            failures: Object.fromEntries(failures),
        };
    const probed = [
        ...(targets.length === 0 ? [] : [`${targets.length} pods on other nodes`]),
        ...(resolvers.length === 0 ? [] : ["DNS"]),
    ];
    const seen = `${probed.join(" and ")} responded ${ROUNDS} times in a row${families.length > 1 ? ", in IPv4 and IPv6" : ""}`;
    return { ...fromPod.find(({ whyInconclusive }) => whyInconclusive), passed: true, seen };
}

/** The targets of {@link podNetworkCheck} that respond before the maintenance. A network policy may block the others. */
export async function reachable(
    remote: Remote,
    inventory: ClusterInventory,
    api: ApiCaller,
    host: string,
): Promise<Reachable> {
    const [targets, [resolver]] = await Promise.all([
        targetsFor(api, host, inventory.outOfService ?? []),
        dnsAddresses(inventory, api),
    ]);
    const failed = await probe(remote, inventory, host, networkScript(targets, resolver, inventory.network.domain));
    const unresponsive = targets.filter(({ pod }) => failed.includes(`pod ${pod} at `));
    return {
        pods: targets.filter((target) => !unresponsive.includes(target)).map(({ pod }) => pod),
        ...(unresponsive.length > 0 && { silentNodes: unresponsive.map(({ node }) => node) }),
        dns: resolver !== undefined && !failed.includes(`DNS at ${resolver} `),
    };
}

/** A line for each target that did not respond; see askNetwork.sh. */
async function probe(remote: Remote, inventory: ClusterInventory, host: string, script: string): Promise<string> {
    const options = { timeout: TIMEOUT, what: "probing pods on other nodes" };
    return (await execOk(remote, inventoryHost(inventory, host), script, options)).trim();
}

/** The addresses of the DNS Service, the primary one first; none without that Service. */
async function dnsAddresses(inventory: ClusterInventory, api: ApiCaller): Promise<string[]> {
    const path = `/api/v1/namespaces/kube-system/services/${encodeURIComponent(dnsServiceName(inventory))}`;
    const service = await orUndefined(readJson<V1Service>(api, path));
    const { clusterIP, clusterIPs } = service?.spec ?? {};
    return clusterIPs ?? (clusterIP === undefined ? [] : [clusterIP]);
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
        const { address, ipv6 } = addressesOf(pod);
        if (node === host || address === undefined || pod.spec?.hostNetwork === true || isProbePod(pod)) continue;
        if (!isReady(pod) || isFinished(pod) || pod.metadata?.deletionTimestamp !== undefined) continue;
        const ports = pod.spec?.containers.flatMap((container) => container.ports ?? []) ?? [];
        const port = ports.find(({ protocol = "TCP" }) => protocol === "TCP")?.containerPort ?? ANY_PORT;
        const known = byNode.get(node);
        if (known !== undefined && (known.port !== ANY_PORT || port === ANY_PORT)) continue;
        byNode.set(node, {
            pod: `${pod.metadata?.namespace}/${pod.metadata?.name}`,
            node,
            address,
            ...(ipv6 && { ipv6 }),
            port,
        });
    }
    return [...byNode.values()].slice(0, MAX_TARGETS);
}

/** A pod's addresses, whichever family is its primary one. */
function addressesOf({ status }: V1Pod): Partial<Record<"address" | "ipv6", string | undefined>> {
    const all = status?.podIPs?.map(({ ip }) => ip) ?? [];
    const address = all.find((ip) => familyOf(ip) === "IPv4") ?? status?.podIP;
    return { address, ipv6: all.find((ip) => ip !== address) };
}

/** The probes of each family in which there is a target. @param resolvers the addresses of the DNS Service */
function probesByFamily(pods: readonly Target[], resolvers: readonly string[], domain: string): FamilyProbes[] {
    const all = pods.flatMap((pod) => (pod.ipv6 === undefined ? [pod] : [pod, { ...pod, address: pod.ipv6 }]));
    return ["IPv4", "IPv6"].flatMap((family) => {
        const own = all.filter(({ address }) => familyOf(address) === family);
        const resolver = resolvers.find((address) => familyOf(address) === family);
        const targets = [...own.map(({ pod }) => `pod ${pod} at `), ...(resolver === undefined ? [] : ["DNS at "])];
        const key = family === "IPv4" ? "" : family;
        return targets.length === 0 ? [] : [{ key, script: networkScript(own, resolver, domain), targets }];
    });
}
