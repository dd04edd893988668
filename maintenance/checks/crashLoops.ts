import type { ClusterFacts } from "./facts/clusterFacts";
import { type Finding, problem, warning } from "../base/check";

/** An instance that has run for this long has recovered, or is a standby behind a leader that works. */
const RECOVERED_MS = 90_000;

/** Instances that crash repeatedly, or one after another. Each new leader renews the Lease, so that looks healthy. */
export function crashLoops({ componentCrashes, kubernetes, observedAt }: ClusterFacts): Finding[] {
    if (!componentCrashes.answered) {
        const found = `cannot check the controller manager and the scheduler for crashes (${componentCrashes.why})`;
        const next = "check that the kubeconfig may list pods in kube-system, and read their logs";
        return kubernetes.answered ? [warning({ subject: "Kubernetes", found, expected: "", next })] : [];
    }
    const recent = componentCrashes.value.filter(
        ({ restartedAt = observedAt }) => observedAt.getTime() - restartedAt.getTime() < RECOVERED_MS,
    );
    return recent
        .filter(
            (crash) =>
                crash.isBackedOff || recent.some((other) => other !== crash && other.component === crash.component),
        )
        .map(({ component, node, pod, exitCode }) =>
            problem({
                subject: component,
                host: node,
                found: `crash-looping on ${node}, last with exit code ${exitCode}`,
                expected: "it to keep running",
                next: `read \`kubectl -n kube-system logs --previous ${pod}\`, and correct its settings`,
            }),
        );
}
