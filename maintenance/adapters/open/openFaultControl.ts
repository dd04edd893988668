import type { V1Ingress } from "@kubernetes/client-node";
import type { Duration } from "../../../model/duration";
import type { ClusterInventory } from "../../../model/inventory";
import { ACTIVE_FAULT, CLEAR_FAULT, faultScript, injectScript } from "../../../steps/drill/faultScripts";
import { systemClock } from "../../base/clock";
import { slicesOf } from "../../drain/objects/endpoints";
import { onlyOwner } from "../../ports/address";
import type { Application, FaultControl } from "../../ports/faults";
import type { LaneSources } from "../../ports/laneSources";
import { openEtcdLeader } from "../etcd/etcdLeader";
import { openEtcd } from "../etcd/etcdctl";
import { memberStatuses } from "../etcd/leadership";
import { openHostScripts } from "../host/hostScripts";
import { type ApiCaller, openApiCaller, openServerCaller } from "../kubernetes/client/apiCaller";
import { freshReads, listPages } from "../kubernetes/client/freshReads";
import { apiServers, type ClusterAccess } from "../kubernetes/client/kubeconfig";
import { nodeStates } from "../kubernetes/nodeStates";
import { startOverload } from "../kubernetes/overload";
import { endpointPorts } from "../loadBalancers/endpoint";
import { inventoryHost } from "../ssh/inventoryHost";
import type { Remote } from "../ssh/remote";

/** Injects faults over SSH. @param timeout the timeout of each request */
export function openFaultControl(
    remote: Remote,
    access: ClusterAccess,
    inventory: ClusterInventory,
    timeout: Duration,
): FaultControl {
    const { run } = openHostScripts(remote, inventory, timeout);
    const addressOf = (host: string) => inventoryHost(inventory, host).address;
    const api = openApiCaller(access, apiServers(access, inventory), timeout);
    return {
        obstacle: async (host, fault) =>
            (await run(host, faultScript(fault, addressOf(host)), "checking a fault's requirements")).trim() ||
            undefined,
        isActive: async (host) => (await run(host, ACTIVE_FAULT, "checking for an active fault")).trim() !== "",
        inject: async (host, fault, lifetime) =>
            void (await run(host, injectScript(fault, addressOf(host), lifetime), "injecting a fault")),
        clear: async (host) => (await run(host, CLEAR_FAULT, "clearing a fault")).trim(),
        overload: (lifetime) => startOverload(openServerCaller(access, access.server, timeout), lifetime),
        without(targets) {
            const hosts = inventory.hosts.filter(({ name }) => !targets.includes(name));
            const loadBalancers = inventory.loadBalancers.filter(({ host }) => !targets.includes(host));
            const others = { ...inventory, hosts, loadBalancers };
            return { ...openLaneSources(remote, access, others, timeout), etcdTerm: () => etcdTerm(remote, others) };
        },
        application: (host, path) => applicationAt(api, host, path),
    };
}

async function etcdTerm(remote: Remote, inventory: ClusterInventory): Promise<number> {
    const statuses = await memberStatuses(openEtcd(remote), inventory);
    return Math.max(0, ...statuses.filter(({ leaderId }) => leaderId !== undefined).map(({ raftTerm }) => raftTerm));
}

/** A rule that names the host wins over one that does not, and then the longest path. */
async function applicationAt(api: ApiCaller, host: string, path: string): Promise<Application | undefined> {
    const ingresses = await listPages<V1Ingress>(api, { path: "/apis/networking.k8s.io/v1/ingresses" });
    const hosts = [host, host.replace(/^[^.]*/, "*"), undefined];
    const routes = ingresses.flatMap(({ metadata, spec }) =>
        (spec?.rules ?? []).flatMap((rule) =>
            (rule.http?.paths ?? []).map(({ path: prefix = "/", backend }) => ({
                rank: hosts.indexOf(rule.host),
                prefix,
                namespace: metadata?.namespace,
                name: backend.service?.name,
            })),
        ),
    );
    const [route] = routes
        .filter(({ rank, prefix, name }) => rank >= 0 && path.startsWith(prefix) && name !== undefined)
        .sort((a, b) => a.rank - b.rank || b.prefix.length - a.prefix.length);
    if (route === undefined) return undefined;
    const slices = await slicesOf(freshReads(api), route.namespace, route.name);
    const ready = slices.flatMap(({ endpoints }) => endpoints ?? []).filter(({ conditions }) => conditions?.ready);
    return { service: `${route.namespace}/${route.name}`, nodes: ready.map(({ nodeName = "" }) => nodeName) };
}

/**
 * Opens the sources of the availability report's lanes, over the run's connections.
 * @param timeout for each Kubernetes API request
 */
export function openLaneSources(
    remote: Remote,
    access: ClusterAccess,
    inventory: ClusterInventory,
    timeout: Duration,
): LaneSources {
    const { balancers, virtualAddress } = endpointPorts({ remote, inventory, clock: systemClock });
    const api = openApiCaller(access, apiServers(access, inventory), timeout);
    return {
        balancers: () => balancers.observe(),
        addressOwner: async () => onlyOwner(await virtualAddress.owners()),
        etcdLeader: openEtcdLeader(openEtcd(remote), inventory),
        nodeStates: () => nodeStates(api),
    };
}
