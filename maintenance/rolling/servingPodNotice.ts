import { isNode } from "../../model/hosts";
import { errorLine } from "../base/errors";
import { shortList } from "../base/shortList";
import { isSingleNode } from "../ports/outages";
import type { ServingPod } from "../ports/pods";
import { benefitsFromWithdrawal } from "../phases/pods/leaveServices";
import { behindBalancers } from "../phases/traffic/behindBalancers";
import type { PlannedRun } from "./preflight/check";
import { servingPods } from "../drain/servingPods";

/** For the plan: what happens to the DaemonSet and static pods behind Services when their hosts shut down. Changes nothing. */
export async function servingPodLines(run: PlannedRun): Promise<string[]> {
    const { inventory, ports, restarts } = run;
    const goingDown = new Set(restarts.filter(({ boots }) => boots || isDrainOnly(run)).map(({ host }) => host));
    const nodes = inventory.hosts.filter((host) => isNode(host) && goingDown.has(host.name));
    if (nodes.length === 0 || isSingleNode(inventory)) return [];
    try {
        const found = await servingPods(
            ports.reads,
            nodes.map(({ name }) => name),
        );
        const pods = found.filter(({ nodeWorkload }) => nodeWorkload !== undefined);
        const first = pods.find(({ isReplaceable }) => isReplaceable);
        const refusal = first === undefined ? "" : await ports.pods.markUnready(first, { dryRun: true });
        const lines = [...Map.groupBy(pods, (pod) => outcomeOf(run, pod, refusal))].map(([outcome, same]) => {
            const workloads = new Set(same.map(({ nodeWorkload }) => nodeWorkload ?? ""));
            return `  ${shortList([...workloads])}: ${outcome}`;
        });
        return lines.length === 0 ? [] : ["DaemonSet and static pods behind a Service:", ...lines];
    } catch (error) {
        return [`DaemonSet and static pods behind a Service could not be checked: ${errorLine(error)}`];
    }
}

/** After `quorate drain`, the operator shuts the host down, at a time that the run does not know. */
function isDrainOnly({ action }: PlannedRun): boolean {
    return action.name === "drain";
}

function outcomeOf(run: PlannedRun, pod: ServingPod, refusal: string): string {
    const { inventory, settings } = run;
    const host = inventory.hosts.find(({ name }) => name === pod.node);
    const fails = "requests fail when the host shuts down";
    if (!pod.isReplaceable) return `${fails}, because the Service does not fail over to another node`;
    if (host === undefined || !benefitsFromWithdrawal(pod, behindBalancers({ ...run, host })))
        return "stays ready for its load balancer (a NodePort with externalTrafficPolicy: Local), so requests from inside the cluster can fail";
    if (isDrainOnly(run) && host.role === "worker") return `${fails}, unless you stop its kubelet a minute earlier`;
    if (!settings.sigtermDelay?.milliseconds) return `${fails} (--sigterm-delay)`;
    if (refusal !== "") return `${fails}; allow this kubeconfig to patch pods/status (${refusal})`;
    return `marked unready ${settings.sigtermDelay} before the host shuts down`;
}
