import type { ClusterInventory } from "../../model/inventory";
import { type Check, type Finding, problem, warning } from "../base/check";
import { distributionOf } from "../ports/distributions/distribution";
import type { LeaseFacts } from "../ports/leaders";
import type { ClusterFacts, Observation } from "./facts/clusterFacts";
import { holderHostname, type Hostnames, possibleHolders } from "./facts/hostnames";
import { valueOf } from "./facts/queryResult";

/** An instance that has run for this long has recovered, or is a standby behind a leader that works. */
const RECOVERED_MS = 90_000;

/**
 * A renewal is stamped with the holder's clock and compared with the local one. Twice the duration allows for clock
 * skew.
 */
export const GRACE_FACTOR = 2;

/** Scheduler and controller-manager each have a leader on a declared control plane that renews its lease, and do not crash-loop. */
export const leases: Check<Observation> = {
    name: "leases",
    title: "scheduler and controller-manager have a leader",

    findings: (observation) => [
        ...crashLoops(observation.facts),
        ...(valueOf(observation.facts.kubernetes)?.leases ?? []).flatMap((lease) => leaseFindings(observation, lease)),
    ],
};

/** The control plane that holds a Lease; the holder's hostname if that does not identify one. */
export function holderHost(lease: LeaseFacts, inventory: ClusterInventory, hostnames: Hostnames): string {
    const [only, other] = possibleHolders(lease, controlPlanes(inventory), hostnames);
    return only !== undefined && other === undefined ? only : holderHostname(lease);
}

/** Seconds since the last renewal, never negative; undefined before the first one. */
export function leaseAge(lease: LeaseFacts, now: Date): number | undefined {
    if (lease.renewedAt === undefined) return undefined;
    return Math.max(0, Math.round((now.getTime() - lease.renewedAt.getTime()) / 1000));
}

/** Whether a leader keeps renewing it. */
export function isRenewed(lease: LeaseFacts, now: Date): boolean {
    return (leaseAge(lease, now) ?? Infinity) <= lease.durationSeconds * GRACE_FACTOR;
}

function controlPlanes({ hosts }: Pick<ClusterInventory, "hosts">): string[] {
    return hosts.filter(({ role }) => role === "control-plane").map(({ name }) => name);
}

function leaseFindings({ inventory, facts }: Observation, lease: LeaseFacts): Finding[] {
    const expected = `a holder on a control plane, renewed within ${lease.durationSeconds} s`;
    const fault = (found: string, next: string) => [problem({ subject: lease.name, found, expected, next })];
    const age = leaseAge(lease, facts.observedAt);
    if (lease.holder === "" || age === undefined) {
        return fault("its lease has no holder", `read the logs of the ${lease.name} static pods on the control planes`);
    }
    const host = holderHost(lease, inventory, facts.hostnames);
    // A drained control plane is not queried, and may still run.
    const declared = controlPlanes({ hosts: [...inventory.hosts, ...(inventory.absentHosts ?? [])] });
    // With a cluster file, the check `cluster-file` reports undeclared control planes.
    if (possibleHolders(lease, declared, facts.hostnames).length === 0 && distributionOf(inventory).pinsHosts) {
        return fault(
            `its lease is held by ${lease.holder}`,
            "find out what else runs it; only declared control planes should",
        );
    }
    if (isRenewed(lease, facts.observedAt)) return [];
    const found = `${host} holds its lease but has not renewed it for ${age} s`;
    const next = `check the ${lease.name} static pods on every control plane`;
    return [problem({ subject: lease.name, host, found, expected, next })];
}

/** Instances that crash repeatedly, or one after another. Each new leader renews the Lease, so that looks healthy. */
function crashLoops({ componentCrashes, kubernetes, observedAt }: ClusterFacts): Finding[] {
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
