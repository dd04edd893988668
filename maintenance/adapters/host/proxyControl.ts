import { isIPv4 } from "node:net";
import { z } from "zod";
import { Duration } from "../../../model/duration";
import type { ClusterInventory } from "../../../model/inventory";
import { showProxiesScript } from "../../../steps/proofs/proxyScripts";
import type { LastSync, ProxyControl } from "../../cluster/proxies";
import { type ApiCaller, ApiError, CONFLICT, orUndefined } from "../kubernetes/apiCaller";
import { writeJson } from "../kubernetes/apiRead";
import { listPages } from "../kubernetes/listPages";
import type { Pod } from "../kubernetes/pod";
import { serves } from "../kubernetes/podView";
import type { Remote } from "../ssh/remote";
import { openHostScripts } from "./hostScripts";

const PODS = { path: "/api/v1/namespaces/kube-system/pods", query: { labelSelector: "k8s-app=kube-proxy" } };
const SLICES = "/apis/discovery.k8s.io/v1/namespaces/kube-system/endpointslices";
const NAME = "quorate-sync-check";
/**
 * An EndpointSlice that is written only to make every kube-proxy sync. It belongs to no existing Service. If a killed
 * run leaves it behind, the next run deletes it.
 */
const SLICE = {
    apiVersion: "discovery.k8s.io/v1",
    kind: "EndpointSlice",
    metadata: {
        name: NAME,
        labels: { "kubernetes.io/service-name": NAME, "endpointslice.kubernetes.io/managed-by": "quorate.dev" },
    },
    addressType: "IPv4",
    endpoints: [],
};

const time = z.string().transform(Date.parse).pipe(z.number());
/** The `lastUpdated` at the top is always the current time (kubernetes/pkg/proxy/healthcheck/proxy_health.go). */
const healthSchema = z.object({
    currentTime: time,
    status: z.object({ IPv4: z.object({ lastUpdated: time, healthy: z.literal(true) }) }),
});

/** kube-proxy as kubeadm and Kubespray install it. One SSH command queries any number of nodes. */
export function openProxyControl(remote: Remote, inventory: ClusterInventory, api: ApiCaller): ProxyControl {
    const { run } = openHostScripts(remote, inventory, Duration.seconds(30));
    return {
        async list() {
            return (await listPages<Pod>(api, PODS)).filter(serves).map(({ metadata, spec, status }) => ({
                node: spec?.nodeName ?? "",
                address: status?.hostIP ?? "",
                instance: status?.containerStatuses?.[0]?.containerID ?? metadata?.uid ?? "",
            }));
        },
        async lastSyncs(from, proxies) {
            const addresses = proxies.map(({ address }) => address).filter((address) => isIPv4(address));
            if (addresses.length === 0) return new Map();
            const lines = (await run(from, showProxiesScript(addresses), "querying kube-proxy")).split("\n");
            return new Map(
                proxies.flatMap(({ node, address }) => {
                    const line = lines.find((each) => each.startsWith(`${address} `)) ?? "";
                    const sync = parseHealth(line.slice(address.length));
                    return sync === undefined ? [] : [[node, sync] as const];
                }),
            );
        },
        async sendChange() {
            await writeJson(api, "POST", { path: SLICES, object: SLICE }).catch((error: unknown) => {
                if (!(error instanceof ApiError && error.code === CONFLICT)) throw error;
            });
            await orUndefined(writeJson(api, "DELETE", { path: `${SLICES}/${NAME}` }));
        },
    };
}

function parseHealth(body: string): LastSync | undefined {
    try {
        const { currentTime, status } = healthSchema.parse(JSON.parse(body));
        return { at: status.IPv4.lastUpdated, age: currentTime - status.IPv4.lastUpdated };
    } catch {
        return undefined;
    }
}
