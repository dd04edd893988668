import type { Duration } from "../../model/duration";
import {
    inventoryBalancers,
    inventoryHosts,
    inventoryMembers,
    type ClusterInventory,
    type InventoryHost,
} from "../../model/inventory";
import { OWN_BALANCER } from "../cluster/balancers";
import { certifiedHosts } from "../cluster/certificates";
import { balancerOn } from "../adapters/haproxy/loadBalancer";
import type { KubernetesFacts } from "../adapters/kubernetes/kubernetes";
import type { Clock } from "../base/clock";
import { ask, unanswered, type Answer } from "./answer";
import type { ApiServerFacts, ByHost, ClusterFacts, EtcdFacts } from "./clusterFacts";
import type { ObservationPorts } from "./observationPorts";
import { apiFrontendPort, apiServerPort, unitsOf } from "./topology";

export interface GatherOptions {
    /** The longest wait for one answer. */
    readonly timeout: Duration;
    readonly clock: Clock;
}

/** Asks everything at once; takes no longer than two answers in a row, whatever is dead. */
export async function gatherFacts(
    inventory: ClusterInventory,
    ports: ObservationPorts,
    options: GatherOptions,
): Promise<ClusterFacts> {
    const { timeout } = options;
    const balancers = inventoryBalancers(inventory);
    const members = inventoryMembers(inventory);
    const takingSnapshots = inventory.snapshotPolicy === null ? [] : inventoryHosts(inventory, "control-plane");
    const observedAt = options.clock.now();
    const [
        units,
        certificates,
        etcd,
        etcdDisks,
        apiServers,
        balancerServers,
        balancerAddresses,
        kubernetes,
        snapshots,
        ownBalancer,
    ] = await Promise.all([
        askEach(inventory.hosts, timeout, (host) => ports.systemd.states(host, unitsOf(inventory, host))),
        askEach(certifiedHosts(inventory), timeout, (host) => ports.certificates.onHost(host)),
        etcdFacts(inventory, ports, timeout),
        askEach(members, timeout, (host) => ports.memberDisks.look(host)),
        apiServerFacts(inventory, ports, timeout),
        askEach(balancers, timeout, (host) => balancerServersOn(inventory, ports, host)),
        askEach(balancers, timeout, (host) => ports.loadBalancers.addresses(host)),
        kubernetesFacts(inventory, ports, timeout),
        askEach(takingSnapshots, timeout, (host) => ports.snapshots.last(host)),
        askOwnBalancer(inventory, ports, timeout),
    ]);
    return {
        observedAt,
        units,
        certificates,
        etcd,
        etcdDisks,
        apiServers,
        balancers: { ...balancerServers, ...ownBalancer },
        balancerAddresses,
        kubernetes,
        snapshots,
    };
}

async function askEach<T>(
    hosts: readonly InventoryHost[],
    timeout: Duration,
    question: (host: InventoryHost) => Promise<T>,
): Promise<ByHost<T>> {
    const answers = hosts.map(async (host) => [host.name, await ask(() => question(host), timeout)] as const);
    return Object.fromEntries(await Promise.all(answers));
}

/** What every member says, and what each says of the others. */
export async function etcdFacts(
    inventory: ClusterInventory,
    { etcd }: Pick<ObservationPorts, "etcd">,
    timeout: Duration,
): Promise<EtcdFacts> {
    const hosts = inventoryMembers(inventory);
    const [members, status, health, alarms] = await Promise.all([
        askEach(hosts, timeout, (host) => etcd.members(host, { consistent: false })),
        askEach(hosts, timeout, (host) => etcd.status(host)),
        askEach(hosts, timeout, (host) => etcd.health(host)),
        askEach(hosts, timeout, (host) => etcd.alarms(host)),
    ]);
    return { members, status, health, alarms };
}

async function apiServerFacts(
    inventory: ClusterInventory,
    { apiServers, kubernetes }: ObservationPorts,
    timeout: Duration,
): Promise<ApiServerFacts> {
    const controlPlanes = inventoryHosts(inventory, "control-plane");
    const { address: identity, name: endpointName, port } = inventory.endpoint;
    const through = (address: string) => ask(() => apiServers.readiness({ address, port, identity: address }), timeout);
    const [direct, throughBalancer, endpoint, byName, versions] = await Promise.all([
        askEach(controlPlanes, timeout, ({ name, address }) =>
            apiServers.readiness({ address, port: apiServerPort(inventory, name), identity: address }),
        ),
        askEach(inventoryBalancers(inventory), timeout, ({ name, address }) =>
            apiServers.readiness({ address, port: apiFrontendPort(inventory, name), identity }),
        ),
        through(identity),
        endpointName === undefined ? undefined : through(endpointName),
        askEach(controlPlanes, timeout, (host) => kubernetes.version(directServer(inventory, host))),
    ]);
    return { direct, throughBalancer, endpoint, ...(byName && { byName }), versions };
}

async function balancerServersOn(
    inventory: ClusterInventory,
    { loadBalancers }: ObservationPorts,
    host: InventoryHost,
) {
    const balancer = inventory.loadBalancers.find((candidate) => candidate.host === host.name);
    if (balancer === undefined) throw new Error("the inventory describes no load balancer on this host");
    return loadBalancers.servers(balancerOn(host, balancer));
}

async function askOwnBalancer(
    { balancerHook }: ClusterInventory,
    { ownBalancer }: ObservationPorts,
    timeout: Duration,
): Promise<ClusterFacts["balancers"]> {
    if (balancerHook === undefined) return {};
    return { [OWN_BALANCER]: await ask(() => ownBalancer.servers(balancerHook), timeout) };
}

/** Through the endpoint as clients do; when nothing answers there, from whichever control plane does. */
async function kubernetesFacts(
    inventory: ClusterInventory,
    { kubernetes }: ObservationPorts,
    timeout: Duration,
): Promise<Answer<KubernetesFacts>> {
    const { address, port } = inventory.endpoint;
    const first = await ask(() => kubernetes.facts(`https://${address}:${port}`), timeout);
    if (first.answered) return first;
    const servers = inventoryHosts(inventory, "control-plane").map((host) => directServer(inventory, host));
    const second = await ask(() => Promise.any(servers.map((server) => kubernetes.facts(server))), timeout);
    return second.answered ? second : unanswered(first.why);
}

function directServer(inventory: ClusterInventory, host: InventoryHost): string {
    return `https://${host.address}:${apiServerPort(inventory, host.name)}`;
}
