import type { V1Ingress } from "@kubernetes/client-node";
import type { Duration } from "../../../model/duration";
import type { ClusterInventory } from "../../../model/inventory";
import { ACTIVE_FAULT, CLEAR_FAULT, faultScript, injectScript } from "../../../steps/drill/faultScripts";
import type { Application, FaultControl } from "../../ports/faults";
import { openEtcd } from "../etcd/etcdctl";
import { memberStatuses } from "../etcd/leadership";
import { openHostScripts } from "../host/hostScripts";
import { type ApiCaller, openApiCaller, openServerCaller } from "../kubernetes/client/apiCaller";
import type { ClusterAccess } from "../kubernetes/client/kubeconfig";
import { listPages } from "../kubernetes/client/listPages";
import { startOverload } from "../kubernetes/overload";
import { apiServers } from "../kubernetes/client/apiUrls";
import { openLaneSources } from "./openLaneSources";
import { inventoryHost } from "../ssh/inventoryHost";
import type { Remote } from "../ssh/remote";
import { slicesOf } from "../../drain/objects/endpoints";
import { freshReads } from "../kubernetes/client/freshReads";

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
            (await run(host, faultScript(fault, addressOf(host)), "checking a fault's requirements")).trim(),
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
