import { isIP } from "node:net";
import type { V1Pod } from "@kubernetes/client-node";
import { z } from "zod";
import { Duration } from "../../../model/duration";
import type { ClusterInventory } from "../../../model/inventory";
import { bracketed, familyOf, type IpFamily } from "../../../model/ipFamily";
import { showProxiesScript } from "../../../steps/proofs/proxyScripts";
import { parseJson } from "../../../model/attempt";
import type { LastSync, ProxyControl } from "../../ports/proxies";
import { ApiError, CONFLICT, orUndefined } from "../../ports/apiErrors";
import type { ApiCaller } from "../kubernetes/client/apiCaller";
import { writeJson } from "../kubernetes/client/apiRequests";
import { listPages } from "../kubernetes/client/freshReads";
import { serves } from "../../drain/objects/podView";
import type { Remote } from "../ssh/remote";
import { openHostScripts } from "./hostScripts";

const PODS = { path: "/api/v1/namespaces/kube-system/pods", query: { labelSelector: "k8s-app=kube-proxy" } };
const SLICES = "/apis/discovery.k8s.io/v1/namespaces/kube-system/endpointslices";
const NAME = "quorate-sync-check";
/**
 * An EndpointSlice that is written only to make every kube-proxy sync. It belongs to no existing Service. If a killed
 * run leaves it behind, the next run deletes it.
 */
const sliceOf = (addressType: IpFamily) => ({
    apiVersion: "discovery.k8s.io/v1",
    kind: "EndpointSlice",
    metadata: {
        name: addressType === "IPv4" ? NAME : `${NAME}-ipv6`,
        labels: { "kubernetes.io/service-name": NAME, "endpointslice.kubernetes.io/managed-by": "quorate.dev" },
    },
    addressType,
    endpoints: [],
});

const time = z.string().transform(Date.parse).pipe(z.number());
/** The `lastUpdated` at the top is always the current time (kubernetes/pkg/proxy/healthcheck/proxy_health.go). */
const healthSchema = z.object({
    currentTime: time,
    status: z.record(z.string(), z.object({ lastUpdated: time, healthy: z.boolean() })),
});

/** kube-proxy as kubeadm and Kubespray install it. One SSH command queries any number of nodes. */
export function openProxyControl(remote: Remote, inventory: ClusterInventory, api: ApiCaller): ProxyControl {
    const { run } = openHostScripts(remote, inventory, Duration.seconds(30));
    return {
        async list() {
            return (await listPages<V1Pod>(api, PODS)).filter(serves).map(({ metadata, spec, status }) => ({
                node: spec?.nodeName ?? "",
                address: status?.hostIP ?? "",
                families: (status?.hostIPs ?? [{ ip: status?.hostIP ?? "" }]).map(({ ip }) => familyOf(ip)),
                instance: status?.containerStatuses?.[0]?.containerID ?? metadata?.uid ?? "",
            }));
        },
        async lastSyncs(from, proxies) {
            const addresses = proxies.flatMap(({ address }) => (isIP(address) ? [bracketed(address)] : []));
            if (addresses.length === 0) return new Map();
            const lines = (await run(from, showProxiesScript(addresses), "querying kube-proxy")).split("\n");
            return new Map(
                proxies.flatMap(({ node, address, families }) => {
                    const prefix = `${bracketed(address)} `;
                    const line = lines.find((each) => each.startsWith(prefix)) ?? "";
                    const sync = parseHealth(line.slice(prefix.length), families);
                    return sync === undefined ? [] : [[node, sync] as const];
                }),
            );
        },
        async sendChange(proxies) {
            const families = new Set(proxies.flatMap((proxy) => proxy.families));
            await Promise.all([...families].map((family) => createAndDelete(api, sliceOf(family))));
        },
    };
}

async function createAndDelete(api: ApiCaller, slice: ReturnType<typeof sliceOf>): Promise<void> {
    await writeJson(api, "POST", { path: SLICES, object: slice }).catch((error: unknown) => {
        if (!(error instanceof ApiError && error.code === CONFLICT)) throw error;
    });
    await orUndefined(writeJson(api, "DELETE", { path: `${SLICES}/${slice.metadata.name}` }));
}

function parseHealth(body: string, families: readonly IpFamily[]): LastSync | undefined {
    const health = parseJson(healthSchema, body);
    if (health === undefined || !families.every((family) => health.status[family]?.healthy)) return undefined;
    const at = Math.min(...families.map((family) => health.status[family]?.lastUpdated ?? 0));
    return { at, age: health.currentTime - at };
}
