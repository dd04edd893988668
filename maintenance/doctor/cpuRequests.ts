import type { V1Pod } from "@kubernetes/client-node";
import { controllerOf } from "../adapters/kubernetes/podView";
import type { Diagnosis } from "./diagnosis";

/** The effect of CPU starvation, by container name. Neither kubeadm nor MetalLB's manifest sets a CPU request. */
const EFFECTS: ReadonlyMap<string, string> = new Map([
    ["kube-proxy", "it can route to pods that have already stopped"],
    ["speaker", "MetalLB can take it for dead, and move its addresses"],
]);

/** Warns about each DaemonSet that routes Service traffic without a CPU request. Pure. */
export function cpuRequestWarnings(pods: readonly V1Pod[]): Diagnosis[] {
    const warnings = pods.flatMap((pod) => {
        const [owner, namespace] = [controllerOf(pod), pod.metadata?.namespace];
        if (owner?.kind !== "DaemonSet") return [];
        return (pod.spec?.containers ?? [])
            .filter(({ name, resources }) => EFFECTS.has(name) && resources?.requests?.["cpu"] === undefined)
            .map(({ name }) => ({
                subject: `DaemonSet ${namespace}/${owner.name}`,
                rule: "no-cpu-request",
                cause: `on a busy node, ${EFFECTS.get(name)}`,
                evidence: [`container ${name} has no CPU request`],
                next: `run \`kubectl -n ${namespace} set resources daemonset/${owner.name} -c ${name} --requests=cpu=100m\``,
                affects: [],
            }));
    });
    return [...new Map(warnings.map((warning) => [warning.subject, warning])).values()];
}
