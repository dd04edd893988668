import { Duration } from "../../../model/duration";
import { type ClusterInventory, type InventoryHost, inventoryHosts } from "../../../model/inventory";
import {
    API_SERVER_STOP_DEADLINE,
    type IngressPod,
    STOP_API_SERVER_UNIT,
    STOP_KUBELET,
    stopApiServerScript,
} from "../../../steps/apiServer/apiServerScripts";
import { endpointWatch, watchedStopScript } from "../../../steps/apiServer/watchedStopScript";
import { withoutKubeVipScript } from "../../../steps/kubeVip/kubeVipScripts";
import { rollBackScript } from "../../../steps/release/releaseScripts";
import { keepingNodeReady, LEASE_NOT_RENEWED } from "../../../steps/kubelet/nodeLeaseScripts";
import { EndpointDownError, type StopOptions, EndpointUnwatchedError } from "../../ports/hosts";
import { distributionOf } from "../../ports/distributions/distribution";
import { runDetached } from "../ssh/detachedStep";
import type { Remote } from "../ssh/remote";
import { readApiRoute } from "./apiRoute";
import { settableBalancers } from "../../ports/balancers";
import type { ApiCaller } from "../kubernetes/client/apiCaller";
import { freshReads } from "../kubernetes/client/freshReads";
import { graceSeconds, hostPorts, podsOnNodes } from "../../drain/objects/podView";

/** The detached step that stops an API server, apart from its script. */
export const STOP = { unit: STOP_API_SERVER_UNIT, what: "stopping the API server", deadline: API_SERVER_STOP_DEADLINE };

/**
 * Stops one API server while the others keep serving.
 * @param ingressPods pods that stop with it
 * @throws EndpointDownError, EndpointUnwatchedError
 */
export async function stopApiServer(
    remote: Remote,
    inventory: ClusterInventory,
    host: InventoryHost,
    ingressPods: readonly IngressPod[],
    { report, warn, preparedBy, acceptDowntime, keepsServing, keepsNodeReady, strict, withKubeVip }: StopOptions,
): Promise<void> {
    const watch = endpointWatch(inventory, distributionOf(inventory).endpointNames(inventory.endpoint)[0]);
    const stopServer = stopApiServerScript(ingressPods, false, host);
    const fullStop = withKubeVip ? withoutKubeVipScript(stopServer) : stopServer;
    const plainStop = keepsServing ? STOP_KUBELET : fullStop;
    const stop = keepsNodeReady ? keepingNodeReady(inventory, host.name, plainStop) : plainStop;
    const restore = preparedBy === undefined ? undefined : rollBackScript(preparedBy, []);
    const isWatched = !acceptDowntime && (await mustFailOver(remote, inventory, host));
    const script = isWatched ? watchedStopScript({ ...watch, isRequired: strict }, stop, restore) : stop;
    const lines = (await runDetached(remote, host, { ...STOP, script }, { report })).split("\n");
    if (lines.includes(LEASE_NOT_RENEWED))
        warn?.(
            "its node Lease cannot be renewed with kubectl and /etc/kubernetes/admin.conf, so the node may become " +
                "NotReady, and its pods leave their Services, until kubelet is back",
        );
    if (lines.includes("endpoint down"))
        throw new EndpointDownError(
            host.name,
            watch.url,
            Duration.seconds(watch.failoverSeconds),
            watch.address === host.address,
        );
    if (!lines.includes("endpoint unwatched")) return;
    if (strict)
        throw new EndpointUnwatchedError(
            `the endpoint ${watch.url} cannot be probed from ${host.name}, so its failover cannot be verified`,
        );
    warn?.(`the endpoint ${watch.url} cannot be probed from this host, so its failover was not verified`);
}

/**
 * Whether the endpoint must fail over when this API server stops. It need not if nodes bypass it: by default, Kubespray
 * names the first control plane as the endpoint, while nodes use local proxies.
 */
async function mustFailOver(remote: Remote, inventory: ClusterInventory, host: InventoryHost): Promise<boolean> {
    if (inventoryHosts(inventory, "control-plane").every(({ name }) => name === host.name)) return false;
    return (await readApiRoute(remote, inventory)) === "endpoint";
}

/** The pods on a host that listen on its ports in the load balancers' ingress backends. */
export async function ingressPods(api: ApiCaller, inventory: ClusterInventory, host: string): Promise<IngressPod[]> {
    const ports = settableBalancers(inventory)
        .flatMap(({ backends }) => backends.filter(({ purpose }) => purpose === "ingress"))
        .flatMap(({ servers }) => servers.filter(({ name }) => name === host))
        .map(({ port }) => port);
    if (ports.length === 0) return [];
    const pods = await podsOnNodes(freshReads(api), [host]);
    return pods
        .filter((pod) => hostPorts(pod).some((port) => ports.includes(port)))
        .map((pod) => ({ uid: pod.metadata?.uid ?? "", graceSeconds: graceSeconds(pod) }))
        .filter(({ uid }) => uid !== "");
}
