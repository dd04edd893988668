import { hasOwnCni } from "../../../model/cluster/network";
import type { Duration } from "../../../model/duration";
import {
    inventoryHosts,
    inventoryMembers,
    inventoryNodes,
    type ClusterInventory,
    type InventoryHost,
} from "../../../model/inventory";
import { StoredFormatError } from "../../../model/storedFormat";
import type { ClusterPorts } from "../../ports/clusterPorts";
import type { EtcdReadings } from "../../ports/etcd";
import type { Clock } from "../../base/clock";
import { distributionOf } from "../../ports/distributions/distribution";
import { hostQueries, type QueryResult, querySucceeded, tryQuery, valueOf } from "./queryResult";
import {
    whyUnready,
    type ApiServerFacts,
    type ByHost,
    type ClusterFacts,
    type EtcdFacts,
    type KubernetesFacts,
    hasQuorum,
    knownMembers,
    memberHosts,
} from "./clusterFacts";
import { apiFrontendPort, apiServerPort, directBalancers, certifiedHosts } from "./topology";
import { settableBalancers } from "../../ports/balancers";
import { possibleOwners } from "../../adapters/loadBalancers/vip";
import { qualifiedName } from "../../drain/objects/podView";
import { surgeLeftovers } from "../../drain/replacements/surgeState";

export interface GatherOptions {
    /** The timeout of one query. */
    readonly timeout: Duration;
    readonly clock: Clock;
}

/** Queries everything concurrently, and workers a few at a time: a few unreachable hosts cost one timeout together. */
export async function gatherFacts(
    inventory: ClusterInventory,
    ports: ClusterPorts,
    { timeout, clock }: GatherOptions,
): Promise<ClusterFacts> {
    const balancers = settableBalancers(inventory).map(({ host }) => ({ name: host }));
    const vipHosts = inventory.hosts.filter(({ name }) => possibleOwners(inventory).includes(name));
    const members = inventoryMembers(inventory);
    const controlPlanes = inventoryHosts(inventory, "control-plane");
    const bridged = hasOwnCni(inventory) ? [] : inventoryNodes(inventory);
    const query = hostQueries(inventory, timeout);
    const queryHosts = <T>(hosts: readonly InventoryHost[], request: (host: InventoryHost) => Promise<T>) =>
        byHost(hosts, (host) => query(host, () => request(host)));
    const apiServers = apiServerFacts(inventory, ports, timeout);
    const fromApi = <T>(read: (server: ClusterPorts) => Promise<T>) =>
        queryApi(inventory, apiServers, timeout, (url) => read(ports.at(url)));
    const queryServices = (hosts: readonly InventoryHost[]) =>
        queryHosts(hosts, ({ name }) => ports.hosts.services(name));
    const firstServices = queryServices(inventory.hosts);
    // It waits for etcd's next write, so it must not also wait for one of its host's SSH sessions.
    const etcdDisks = queryHosts(members, ({ name }) => ports.hosts.etcdDisk(name));
    const certificates = queryHosts(certifiedHosts(inventory), ({ name }) => ports.certificates.onHost(name));
    const packages = queryHosts(inventory.hosts, ({ name }) => ports.hosts.packageState(name));
    // This query decides whether a host is reachable, so it is repeated on a busy host that has responded to another.
    const services = Promise.all([firstServices, certificates, packages]).then(async ([first, ...others]) => {
        const isBusy = ({ name }: InventoryHost): boolean =>
            !first[name]?.answered && others.some((answers) => answers[name]?.answered);
        return { ...first, ...(await queryServices(inventory.hosts.filter(isBusy))) };
    });
    const takingSnapshots = inventory.snapshotPolicy === null ? [] : controlPlanes;
    const releases = queryHosts([...new Set([...inventoryNodes(inventory), ...members])], ({ name }) =>
        ports.hosts.releaseState(name),
    );
    const observedAt = clock.now();
    // All queries start here, and none rejects.
    const pending = {
        units: partOf(services, "units"),
        controlPlaneServices: partOf(services, "controlPlane"),
        hostnames: partOf(services, "hostnames"),
        packetFilters: partOf(services, "packetFilter"),
        networkPolicies: fromApi(async ({ reads }) =>
            bridged.length === 0
                ? []
                : (await reads.listMetadata("networking.k8s.io/v1/networkpolicies")).map(qualifiedName),
        ),
        certificates,
        etcd: etcdFacts(inventory, ports.etcd, timeout),
        etcdDisks,
        hostLocks: queryHosts([...new Set([...controlPlanes, ...members])], ({ name }) =>
            ports.hosts.hostLock(name).catch(whyUnreadable),
        ),
        rotation: queryHosts(controlPlanes, ({ name }) => ports.rotation.progress(name)),
        etcdData: queryHosts(members, ({ name }) => ports.hosts.hasEtcdData(name)),
        snapshots: queryHosts(takingSnapshots, ({ name }) => ports.hosts.snapshotStatus(name)),
        podBridges: queryHosts(bridged, ({ name }) => ports.hosts.podBridge(name)),
        dnsFailures: queryHosts(controlPlanes, ({ name }) => ports.hosts.dnsFailure(name)),
        activeReleases: partOf(releases, "active"),
        stagedKubeletFields: partOf(releases, "stagedKubeletFields"),
        packages,
        apiServers,
        balancers: byHost(balancers, ({ name }) => tryQuery(() => ports.balancers.servers(name), timeout)),
        balancerAddresses: queryHosts(vipHosts, ({ name }) => ports.virtualAddress.addresses(name)),
        ...(ports.virtualAddress.obstacles && { vipObstacles: tryQuery(ports.virtualAddress.obstacles, timeout) }),
        kubernetes: fromApi(kubernetesFacts),
        health: fromApi((server) => server.health.results()),
        drains: fromApi((server) => server.drains.read()),
        lease: fromApi((server) => server.lease.read()),
        unattended: fromApi((server) => server.unattended.read()),
        componentCrashes: fromApi((server) => server.components.crashes()),
        sandboxFailures: fromApi((server) => server.components.sandboxFailures()),
    };
    const movable = pending.balancers.then(async (answers) => {
        const all = Object.values(answers).flatMap((answer) => valueOf(answer) ?? []);
        if (all.every(({ operational }) => operational === "up") || !(await pending.kubernetes).answered) return {};
        return { movableIngress: await fromApi((server) => server.services.movableIngress()) };
    });
    const entries = await Promise.all(Object.entries(pending).map(async ([key, fact]) => [key, await fact] as const));
    const facts = { observedAt, ...(Object.fromEntries(entries) as Resolved<typeof pending>), ...(await movable) };
    // With a quorum, a missing member list is most likely a query that timed out among all the others.
    const isLate = !knownMembers(facts) && hasQuorum(facts) && memberHosts({ inventory, facts }).mostReachable;
    return isLate ? { ...facts, etcd: await etcdFacts(inventory, ports.etcd, timeout) } : facts;
}

function whyUnreadable(error: unknown): string {
    if (error instanceof StoredFormatError) return error.problems.map(({ message }) => message).join("; ");
    throw error;
}

/** What `quorate status` reads of nodes and system workloads. */
export async function kubernetesFacts({ nodes, components, leaders, reads }: ClusterPorts): Promise<KubernetesFacts> {
    const [all, daemonSets, deployments, backupSchedules, leases, held] = await Promise.all([
        nodes.list({ withRequests: false }),
        components.daemonSets(),
        components.deployments(),
        components.backupSchedules(),
        leaders.leases(),
        surgeLeftovers(reads),
    ]);
    return {
        nodes: all.map(({ name, ready, notReadyReason, cordoned, kubeletVersion, containerRuntimeVersion }) => {
            return { name, ready, notReadyReason, cordoned, kubeletVersion, containerRuntimeVersion };
        }),
        podCidrs: Object.fromEntries(all.map(({ name, podCidr }) => [name, podCidr])),
        withoutFlannel: all.filter((node) => node.lacksFlannel).map(({ name }) => name),
        excluded: all.filter((node) => node.excluded && !node.cordoned).map(({ name }) => name),
        excludedFromRemediation: all
            .filter((node) => node.excludedFromRemediation && !node.cordoned)
            .map(({ name }) => name),
        tainted: all.filter((node) => node.avoided).map(({ name }) => name),
        held,
        daemonSets,
        deployments,
        leases,
        backupSchedules,
    };
}

type Resolved<T> = { readonly [Key in keyof T]: Awaited<T[Key]> };

function queryEach<T>(
    hosts: readonly InventoryHost[],
    timeout: Duration,
    request: (host: InventoryHost) => Promise<T>,
): Promise<ByHost<T>> {
    return byHost(hosts, (host) => tryQuery(() => request(host), timeout));
}

async function byHost<Host extends { readonly name: string }, T>(
    hosts: readonly Host[],
    answer: (host: Host) => Promise<QueryResult<T>>,
): Promise<ByHost<T>> {
    return Object.fromEntries(await Promise.all(hosts.map(async (host) => [host.name, await answer(host)] as const)));
}

async function partOf<T, Key extends keyof T>(answers: Promise<ByHost<T>>, key: Key): Promise<ByHost<T[Key]>> {
    const part = (answer: QueryResult<T>): QueryResult<T[Key]> =>
        answer.answered ? querySucceeded(answer.value[key]) : answer;
    return Object.fromEntries(Object.entries(await answers).map(([host, answer]) => [host, part(answer)] as const));
}

/** Each etcd member's status, health, member list and alarms. */
export async function etcdFacts(
    inventory: ClusterInventory,
    etcd: EtcdReadings,
    timeout: Duration,
): Promise<EtcdFacts> {
    const hosts = inventoryMembers(inventory);
    const [members, status, health, alarms] = await Promise.all([
        queryEach(hosts, timeout, ({ name }) => etcd.members(name)),
        queryEach(hosts, timeout, ({ name }) => etcd.status(name)),
        queryEach(hosts, timeout, ({ name }) => etcd.health(name)),
        queryEach(hosts, timeout, ({ name }) => etcd.alarms(name)),
    ]);
    return { members, status, health, alarms };
}

async function apiServerFacts(
    inventory: ClusterInventory,
    { components, at }: ClusterPorts,
    timeout: Duration,
): Promise<ApiServerFacts> {
    const controlPlanes = inventoryHosts(inventory, "control-plane");
    const { address: endpointAddress, port } = inventory.endpoint;
    const [identity, endpointName] = distributionOf(inventory).endpointNames(inventory.endpoint);
    const through = (address: string, identity: string) =>
        tryQuery(() => components.readiness({ address, port, identity }), timeout);
    const [direct, throughBalancer, endpoint, byName, versions] = await Promise.all([
        queryEach(controlPlanes, timeout, ({ name, address }) =>
            components.readiness({ address, port: apiServerPort(inventory, name), identity: address, isDirect: true }),
        ),
        queryEach(directBalancers(inventory), timeout, ({ name, address }) =>
            components.readiness({ address, port: apiFrontendPort(inventory, name), identity }),
        ),
        through(endpointAddress, identity),
        endpointName === undefined ? undefined : through(endpointName, endpointName),
        queryEach(controlPlanes, timeout, (host) => at(directServer(inventory, host)).components.version()),
    ]);
    return { direct, throughBalancer, endpoint, ...(byName && { byName }), versions };
}

/** Reads through the endpoint, as clients do. Falls back only to API servers that are ready: the others would cost a second timeout. */
async function queryApi<T>(
    inventory: ClusterInventory,
    apiServers: Promise<ApiServerFacts>,
    timeout: Duration,
    read: (server: string) => Promise<T>,
): Promise<QueryResult<T>> {
    const { address, port } = inventory.endpoint;
    const first = await tryQuery(() => read(`https://${address}:${port}`), timeout);
    if (first.answered) return first;
    const { direct } = await apiServers;
    const ready = inventoryHosts(inventory, "control-plane").filter(({ name }) => !whyUnready(direct[name]));
    const second = await tryQuery(() => Promise.any(ready.map((host) => read(directServer(inventory, host)))), timeout);
    return second.answered ? second : first;
}

function directServer(inventory: ClusterInventory, host: InventoryHost): string {
    return `https://${host.address}:${apiServerPort(inventory, host.name)}`;
}
