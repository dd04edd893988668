import type { InventoryHost } from "../../../model/inventory";
import { isOwnMachine, ownMachineAdvice } from "../../base/machineName";
import { findingsOf } from "../../base/check";
import { PODS } from "../../checks/checks";
import { evaluate } from "../../checks/evaluate";
import { workerSteps } from "../../checks/disruption/batches";
import { surgingPods, withoutSurging } from "../../drain/checks/singlePods";
import { primariesLast } from "../../drain/evictions/primaries";
import { type DisruptionFacts, zoneOrder } from "../../ports/disruptionFacts";
import { type DrainRequest, selectedHosts } from "../../rolling/draining";
import type { PlanStep, RunPlan } from "../../engine/plan";
import { oneByOne } from "../../rolling/rolling";
import { zoneByZone } from "../../rolling/zoneByZone";
import type { Planned } from "../../rolling/preflight/check";

/** Selects the hosts to reboot. An empty list means all. */
export interface RebootSelection {
    readonly hosts: readonly string[];
    readonly roles: readonly InventoryHost["role"][];
    readonly onlyRequired: boolean;
    /** Selected hosts that are skipped anyway. */
    readonly skipped?: RunPlan["skipped"];
}

export interface PlanOptions extends Pick<DrainRequest, "maxParallelWorkers" | "policy" | "surge"> {
    readonly selection: RebootSelection;
    readonly runId: string;
}

/**
 * Plans a reboot: workers, control planes, etcd hosts, then load balancers. Each role goes zone by zone, with the etcd
 * leader, the VIP's owner and the nodes of database primaries last (TRAPS 3). Pure.
 */
export function planReboot(gathered: DisruptionFacts, options: PlanOptions): Planned<RunPlan> {
    const { surge } = options;
    const facts = surge ? withoutSurging(gathered) : gathered;
    const { wanted, skipped } = selected(facts, options);
    const steps = ordered(wanted, facts, options);
    const goingDown = steps.flatMap(({ hosts }) => hosts);
    const surged = surge ? surgingPods(gathered, goingDown) : [];
    // Warn if quorate's own host is skipped, because a run that starts without confirmation does not list skipped
    // hosts.
    const own = skipped.flatMap(({ host, why }) =>
        why === ownMachineAdvice(host) ? [`${host} is skipped: ${why}`] : [],
    );
    return {
        plan: { steps, skipped, ...(surged.length === 0 ? {} : { surged }) },
        findings: findingsOf("warning", own),
    };
}

function selected(facts: DisruptionFacts, { selection, policy, runId }: PlanOptions) {
    const { hosts, roles, onlyRequired } = selection;
    const candidates = selectedHosts(facts.inventory, hosts, roles);
    const reasonToSkip = ({ name }: InventoryHost): string | undefined => {
        const given = selection.skipped?.find(({ host }) => host === name);
        if (given) return given.why;
        if (onlyRequired && !mayNeedReboot(facts, name)) return "needs no reboot";
        if (isOwnMachine(facts.bootIds[name])) return ownMachineAdvice(name);
        if (policy !== "skip") return undefined;
        const findings = evaluate(PODS, { ...facts, runId, goingDown: [name] });
        return findings.length === 0 ? undefined : findings.map(({ found }) => found).join("; ");
    };
    const sorted = candidates.map((host) => ({ host, why: reasonToSkip(host) }));
    return {
        wanted: sorted.filter(({ why }) => why === undefined).map(({ host }) => host),
        skipped: sorted.flatMap(({ host, why }) => (why === undefined ? [] : [{ host: host.name, why }])),
    };
}

/** A host whose need for a reboot is unknown stays in the plan, so that the health checks refuse it. */
function mayNeedReboot({ rebootRequired, rebootUnknown, unreachable }: DisruptionFacts, host: string): boolean {
    return rebootRequired.includes(host) || rebootUnknown.includes(host) || host in unreachable;
}

function ordered(wanted: readonly InventoryHost[], facts: DisruptionFacts, options: PlanOptions): PlanStep[] {
    const workers = wanted.filter(({ role }) => role === "worker").map(({ name }) => name);
    const compare = primariesLast(facts);
    const byRole: PlanStep[][] = [
        workerSteps(workers.sort(zoneOrder(facts)).sort(compare), facts, options),
        ...(["control-plane", "etcd", "load-balancer"] as const).map((role) =>
            oneByOne(wanted, role, facts).sort((a, b) => compare(a.hosts[0], b.hosts[0])),
        ),
    ];
    return byRole.flatMap((steps) => zoneByZone(steps, facts));
}
