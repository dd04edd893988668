import { Duration } from "../../../model/duration";
import { type ClusterInventory, type InventoryHost, inventoryHosts } from "../../../model/inventory";
import { findingsOf, withSeverity } from "../../base/check";
import { renewalGate } from "../../checks/expiredWorkers";
import { evaluate, reasons } from "../../checks/evaluate";
import { withReady } from "../../checks/nodesReady";
import { workerSteps } from "../../checks/disruption/batches";
import { knownFaults, waitsCanEnd } from "../../drain/checks/faults";
import type { BatchLimit } from "../../ports/batchLimit";
import { expiresBy, type HostCertificates } from "../../ports/certificates";
import { remediesFor } from "../../ports/distributions/distribution";
import { plannedHosts, type PlanStep, type RunPlan } from "../../engine/plan";
import { oneByOne } from "../../rolling/rolling";
import { zoneByZone } from "../../rolling/zoneByZone";
import type { DisruptionFacts } from "../../ports/disruptionFacts";
import type { Planned } from "../../rolling/preflight/check";
import { etcdWarnings, externalCaProblems, isAllUnmanaged } from "./unmanaged";
import { certifiedHosts } from "../../checks/facts/topology";

/** The facts that a renewal is planned from. */
export interface CertsFacts extends DisruptionFacts {
    readonly certificates: HostCertificates;
}

/** Selects the hosts whose certificates are renewed. */
export interface CertsSelection {
    /** Empty: all. */
    readonly hosts: readonly string[];
    /** Only hosts with a certificate that expires within this time; undefined means all. */
    readonly within: Duration | undefined;
}

export interface CertsOptions {
    readonly selection: CertsSelection;
    /** By default one at a time. */
    readonly maxParallelWorkers?: BatchLimit;
    readonly now: Date;
    readonly runId: string;
}

/**
 * Plans a renewal: etcd hosts and control planes with the etcd leader last (TRAPS 3), then batches of workers,
 * whose kubelet certificates the control planes sign, then load balancers that terminate TLS. The findings include
 * those of the health checks, which tolerate what a renewal fixes. Pure.
 */
export function planCerts(facts: CertsFacts, options: CertsOptions): Planned<RunPlan> {
    const { hosts, within } = options.selection;
    const selected = certifiedHosts(facts.inventory).filter(({ name }) => hosts.length === 0 || hosts.includes(name));
    const unread = selected.flatMap(({ name }) => {
        const found = facts.certificates[name] ?? "they were not asked for";
        // The health checks report an unreachable host.
        return typeof found === "string" && !Object.hasOwn(facts.unreachable, name)
            ? [`the certificates of ${name} cannot be read (${found}): bring it back`]
            : [];
    });
    const isDue = (host: InventoryHost) =>
        !isAllUnmanaged(host, facts.certificates) &&
        (within === undefined || expiresWithin(facts, host.name, options.now, within));
    const steps = ordered(selected.filter(isDue), facts, options);
    const only = onlyControlPlane(facts.inventory);
    const gate = renewalGate(facts, facts.certificates, options.now);
    const found = steps.flatMap(({ hosts }) => {
        const view = { ...withReady(facts, hosts), runId: options.runId, allowsDowntime: true };
        return [
            ...evaluate(gate, { ...view, goingDown: hosts.filter((name) => name !== only) }),
            ...evaluate([waitsCanEnd], { ...view, goingDown: hosts }),
        ];
    });
    const problems = [...findingsOf("problem", unread), ...withSeverity("problem", found)];
    const skipped = selected
        .filter((host) => !isDue(host))
        .map((host) => ({
            host: host.name,
            why: isAllUnmanaged(host, facts.certificates)
                ? "another tool manages its certificates"
                : "none of its certificates expires so soon",
        }));
    const known = reasons([knownFaults], { ...facts, runId: options.runId, goingDown: plannedHosts({ steps }) });
    return {
        plan: { steps, skipped },
        findings: [
            ...findingsOf("problem", externalCaProblems(selected, facts.certificates)),
            ...problems,
            ...findingsOf("problem", problems.length > 0 ? renewExpiredFirstAdvice(steps, facts, options) : []),
            ...findingsOf("warning", [
                ...known,
                ...etcdWarnings(remediesFor(facts.inventory), selected, facts.certificates),
            ]),
        ],
    };
}

/** Advises renewing the hosts with expired certificates first, because they may be why the health checks fail. */
function renewExpiredFirstAdvice(
    steps: readonly PlanStep[],
    { certificates }: CertsFacts,
    { now }: CertsOptions,
): string[] {
    const hosts = steps.flatMap((step) => step.hosts);
    const ended = hosts.filter((host) => {
        const found = certificates[host];
        return Array.isArray(found) && expiresBy(found, now);
    });
    if (ended.length === 0 || ended.length === hosts.length) return [];
    const options = ended.map((host) => `--host ${host}`).join(" ");
    return [
        `certificates of ${ended.join(", ")} have expired, which may be the cause: run \`quorate certs renew ${options}\` first`,
    ];
}

/** The name of the cluster's control plane, if it has only one. */
export function onlyControlPlane(inventory: ClusterInventory): string | undefined {
    const [first, ...others] = inventoryHosts(inventory, "control-plane");
    return others.length === 0 ? first?.name : undefined;
}

function expiresWithin(facts: CertsFacts, host: string, now: Date, within: Duration): boolean {
    const found = facts.certificates[host];
    if (found === undefined || typeof found === "string") return true;
    return expiresBy(found, new Date(now.getTime() + within.milliseconds));
}

function ordered(hosts: readonly InventoryHost[], facts: DisruptionFacts, options: CertsOptions): PlanStep[] {
    const { maxParallelWorkers = 1, runId } = options;
    const workers = plannedHosts({ steps: oneByOne(hosts, "worker", facts) });
    const batched = workerSteps(workers, facts, { maxParallelWorkers, runId, isInPlace: true });
    return (["etcd", "control-plane", "worker", "load-balancer"] as const).flatMap((role) =>
        zoneByZone(role === "worker" ? batched : oneByOne(hosts, role, facts), facts),
    );
}
