import type { V1Pod } from "@kubernetes/client-node";
import type { InfrastructurePods } from "../../ports/wholeCluster";
import type { ApiCaller } from "./client/apiCaller";
import { readEach } from "../../base/concurrently";
import { freshReads } from "./client/freshReads";
import { failClosedWebhooks } from "./webhookBackends";

/** NFS and iSCSI. */
const STORAGE_PORTS = [2049, 3260];

/** Storage daemons are the pods that serve NFS or iSCSI, and those in the namespace of a CSI driver. */
export async function infrastructurePods(api: ApiCaller): Promise<InfrastructurePods> {
    const reads = freshReads(api);
    const [pods, hooks] = await Promise.all([reads.list("v1/pods"), failClosedWebhooks(api)]);
    const drivers = new Set(pods.filter(registersDriver).map(({ metadata }) => metadata?.namespace));
    const storage = pods.filter((pod) => drivers.has(pod.metadata?.namespace) || servesStorage(pod));
    const webhooks = new Map<string, readonly string[]>();
    await readEach([...Map.groupBy(hooks, ({ service }) => service.namespace)], async ([namespace, own]) => {
        for (const { metadata, endpoints } of await reads.list("discovery.k8s.io/v1/endpointslices", { namespace })) {
            const name = metadata?.labels?.["kubernetes.io/service-name"];
            const matched = own.filter(({ service }) => service.name === name).flatMap(({ groups = [] }) => groups);
            for (const uid of (endpoints ?? []).flatMap(({ targetRef }) => targetRef?.uid ?? []))
                if (matched.length > 0) webhooks.set(uid, [...new Set([...(webhooks.get(uid) ?? []), ...matched])]);
        }
    });
    return { storage: new Set(storage.flatMap(({ metadata }) => metadata?.uid ?? [])), webhooks };
}

function registersDriver(pod: V1Pod): boolean {
    return (pod.spec?.volumes ?? []).some(({ hostPath }) => hostPath?.path.includes("/plugins_registry"));
}

function servesStorage({ spec }: V1Pod): boolean {
    const ports = (spec?.containers ?? []).flatMap((container) => container.ports ?? []);
    return ports.some(({ containerPort }) => STORAGE_PORTS.includes(containerPort));
}
