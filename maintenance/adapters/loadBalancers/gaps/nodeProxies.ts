import pLimit from "p-limit";
import { layoutOf } from "../../../../model/hostLayout";
import { type ClusterInventory, type InventoryHost, inventoryHosts } from "../../../../model/inventory";
import { showProxyScript } from "../../../../steps/handWritten/handWrittenScripts";
import { describedBy } from "../../host/described";
import type { Remote } from "../../ssh/remote";
import { type AvailabilityGap, NODE_PROXY_GAP } from "../../../ports/gaps";
import { remediesFor } from "../../../ports/distributions/distribution";
import { nodeFinder } from "../serverNodes";

const PARALLEL = 20;

/**
 * The workers whose node-local proxy reaches only one API server, as after control planes got new addresses. Each has
 * its own configuration, so all are inspected.
 * @param inspect runs a query of one host, and returns no result if that fails
 */
export async function nodeProxyGaps(
    remote: Remote,
    inventory: ClusterInventory,
    inspect: <T>(host: InventoryHost, read: () => Promise<T>) => Promise<T[]>,
): Promise<AvailabilityGap[]> {
    const controlPlanes = inventoryHosts(inventory, "control-plane");
    if (controlPlanes.length < 2) return [];
    const script = showProxyScript(layoutOf(controlPlanes[0] ?? {}).apiPort);
    const limit = pLimit(PARALLEL);
    const read = async (host: InventoryHost) => {
        const described = await limit(() => describedBy(remote, host, script, "inspecting its API proxy"));
        const upstreams = described.values("upstream");
        return upstreams.length === 1 ? upstreams.map((address) => ({ host: host.name, address })) : [];
    };
    const reads = inventoryHosts(inventory, "worker").map((host) => inspect(host, () => read(host)));
    const single = (await Promise.all(reads)).flat(2);
    // An upstream that is no control plane is a load balancer.
    const owners = await nodeFinder(remote, controlPlanes, inventory.endpoint.address, () => [])(
        single.map(({ address }) => address),
    );
    return single.flatMap(({ host, address }) => {
        const only = owners.get(address);
        if (only === undefined) return [];
        const problem = `the node-local proxy reaches no API server but that of ${only}, so the node loses the API while ${only} is down`;
        const next = remediesFor(inventory).updateNodeProxies;
        return { id: NODE_PROXY_GAP, hosts: [host], affects: [only], problem, edits: [], next };
    });
}
