import { kindOf } from "../graph/resource";
import { at, isAbsent, text } from "../graph/value";
import { containerFields, containersOf, workloadOf } from "../graph/workloads";
import { violation } from "./finding";
import { resourceRule } from "./rule";

/** The effect of CPU starvation, by container name. Neither kubeadm nor MetalLB's manifest sets a CPU request. */
const EFFECTS: ReadonlyMap<string, string> = new Map([
    ["kube-proxy", "it can route to pods that have already stopped"],
    ["speaker", "MetalLB can take it for dead, and move its addresses"],
]);

/** The DaemonSets that route Service traffic. */
export const noCpuRequest = resourceRule({
    name: "no-cpu-request",
    wants: "kube-proxy and MetalLB's speaker have a CPU request.",
    why: "On a busy node they otherwise get almost no CPU time, and requests fail while a drain starts many pods.",
    source: {
        title: "Kubernetes: resource management",
        url: "https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/",
    },
    advice: "Write resources.requests.cpu: 100m.",
    level: "advisory",
    severity: "medium",
    consequence: { effect: "risk", heading: "Can fail requests on a busy node" },
    concerns: (resource) => kindOf(resource) === "DaemonSet",
    reads: (resource) => containerFields(resource, "name", "resources"),
    check: (resource) => {
        const workload = workloadOf(resource);
        return containersOf(workload?.podSpec).flatMap((container) => {
            const effect = EFFECTS.get(container.name);
            const cpu = ["requests", "limits"].map((key) => at(container.value, "resources", key, "cpu"));
            if (effect === undefined || !cpu.every(isAbsent)) return [];
            const [namespace, name] = [workload?.namespace, workload?.name].map((each) => text(each) ?? "");
            const fix = [namespace, name].every((each) => /^[a-z0-9][a-z0-9.-]*$/.test(each ?? ""))
                ? `run \`kubectl -n ${namespace} set resources daemonset/${name} -c ${container.name} --requests=cpu=100m\``
                : "write resources.requests.cpu: 100m";
            return violation(resource, `has no CPU request, so on a busy node ${effect}`, fix, { container });
        });
    },
});
