import type { TimedReads } from "../ports/clusterReads";

import type { PodFault } from "../ports/pods";

import { podFaults } from "./podFaults";

import { podsOnNodes } from "./objects/podsOnNodes";

import { isFinished } from "./objects/podView";

import { shortage, ownerNames } from "./objects/podOwners";

import { isServingOwner, kindToAwait } from "./objects/awaitedOwners";

/** The faults of the pods on these nodes, and of the workloads whose pods are not scheduled, or not even created. */
export async function workloadFaults(ports: TimedReads, nodes: readonly string[]): Promise<PodFault[]> {
    const { reads } = ports;
    const [onNodes, unscheduled, deployments, statefulSets] = await Promise.all([
        podFaults(ports, nodes),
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
