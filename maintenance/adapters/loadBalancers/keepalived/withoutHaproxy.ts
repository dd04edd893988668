import pLimit from "p-limit";
import type { FileKeepalived } from "../../../../model/clusterFileBalancers";
import type { ClusterInventory, InventoryKeepalived } from "../../../../model/inventory";
import { showListenerScript } from "../../../../steps/handWritten/handWrittenScripts";
import { unreadyApiServer } from "../../host/apiServerOnHost";
import { describedBy, supervisorOf } from "../../host/described";
import { inventoryHost } from "../../ssh/inventoryHost";
import type { Remote, RemoteHost } from "../../ssh/remote";
import { readKeepalived } from "./keepalivedSetup";

/** The `proxy` of a keepalived with a `virtual_server`. */
export const IPVS = "ipvs";
const PARALLEL = 20;

type Address = Pick<ClusterInventory["endpoint"], "address" | "port">;
type Proxy = Pick<FileKeepalived, "proxy" | "proxyUnit">;

/** The hosts whose keepalived manages the endpoint's address; none unless one of them serves its port. Changes nothing. */
export async function discoverKeepalived(
    remote: Remote,
    hosts: readonly RemoteHost[],
    endpoint: Address,
): Promise<FileKeepalived[]> {
    const limit = pLimit(PARALLEL);
    const inspect = async (host: RemoteHost) => {
        const setup = await readKeepalived(remote, host, endpoint.address);
        if (setup === undefined) return [];
        const proxy = setup.hasVirtualServer ? { proxy: IPVS } : await proxyOn(remote, host, endpoint);
        return [{ name: host.name, setup, proxy }];
    };
    const found = (await Promise.all(hosts.map((host) => limit(() => inspect(host))))).flat();
    const running = found.find(({ proxy }) => proxy !== undefined)?.proxy;
    if (running === undefined) return [];
    // Include hosts whose proxy is down, because they can still get the VIP.
    const entries = found.map(({ name, setup: { supervisor, advertIntervalMs }, proxy = running }) => ({
        hosts: [name],
        ...(supervisor.kind === "unit" && { unit: supervisor.unit }),
        advertIntervalMs,
        ...proxy,
    }));
    const alike = Map.groupBy(entries, (each) => JSON.stringify({ ...each, hosts: [] }));
    return [...alike.values()].map((group) =>
        group.reduce((all, each) => ({ ...all, hosts: [...all.hosts, ...each.hosts] })),
    );
}

/** Why requests would fail if this host held the VIP; empty if they would not. */
export async function whyNotServing(
    remote: Remote,
    inventory: ClusterInventory,
    { host, proxy }: InventoryKeepalived,
): Promise<string[]> {
    if (proxy === IPVS) return [];
    const { endpoint } = inventory;
    const on = inventoryHost(inventory, host);
    if ((await proxyOn(remote, on, endpoint)) === undefined)
        return [`nothing listens for ${endpoint.address}:${endpoint.port}`];
    const unready = proxy === undefined ? await unreadyApiServer(remote, on) : undefined;
    return unready === undefined ? [] : [`its API server is not ready (${unready})`];
}

/**
 * The program that listens on this address and port: empty for the API server itself, and undefined if nothing listens.
 */
async function proxyOn(remote: Remote, host: RemoteHost, { address, port }: Address): Promise<Proxy | undefined> {
    const listener = await describedBy(remote, host, showListenerScript(address, port), `inspecting port ${port}`);
    const [program] = listener.values("program");
    if (program === undefined) return undefined;
    if (program === "kube-apiserver") return {};
    const supervisor = supervisorOf(listener);
    return {
        proxy: /[a-z][\w-]*/i.exec(program)?.[0] ?? "proxy",
        ...(supervisor.kind === "unit" && { proxyUnit: supervisor.unit }),
    };
}
