import type { V1Pod } from "@kubernetes/client-node";
import { isServingOwner, kindToAwait } from "../../ports/awaitedOwners";
import type { PodFault } from "../../ports/pods";
import type { InfrastructurePods } from "../../ports/wholeCluster";
import type { ApiCaller } from "./apiCaller";
import { freshReads, readEach } from "./clusterReads";
import { podFaults } from "./podFaults";
import { ownerNames, shortage } from "./podOwners";
import { podsOnNodes } from "./podsOnNodes";
import { isFinished } from "./podView";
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

/** The faults of the pods on these nodes, and of the workloads whose pods are not scheduled, or not even created. */
export async function workloadFaults(api: ApiCaller, nodes: readonly string[]): Promise<PodFault[]> {
    const reads = freshReads(api);
    const [onNodes, unscheduled, deployments, statefulSets] = await Promise.all([
        podFaults(reads, nodes),
        podsOnNodes(reads, [""]).then((pods) => pods.filter((pod) => !isFinished(pod))),
        reads.list("apps/v1/deployments"),
        reads.list("apps/v1/statefulsets"),
    ]);
    const fault = (key: string, ready: number, text: string) => ({ node: "", key, ready, text, isRecent: false });
    const short = Object.entries({ Deployment: deployments, StatefulSet: statefulSets }).flatMap(([kind, owners]) =>
        owners.flatMap((each) => {
            const [namespace, owner] = [each.metadata?.namespace ?? "", `${kind}/${each.metadata?.name}`];
            const ready = each.status?.availableReplicas ?? 0;
            return shortage(each, { namespace, owner }).map((text) => fault(`${namespace}/${owner}`, ready, text));
        }),
    );
    const ofOperators = (await ownerNames(reads, unscheduled)).flatMap((owner, index) => {
        const { namespace, name } = unscheduled[index]?.metadata ?? {};
        if (!isServingOwner(owner) || kindToAwait(owner) !== undefined || owner.startsWith("DaemonSet/")) return [];
        return fault(`${namespace}/${owner}`, 0, `${namespace}/${name} is not scheduled`);
    });
    return [...short, ...onNodes.filter(({ ready, isDegraded }) => ready === undefined || isDegraded), ...ofOperators];
}
