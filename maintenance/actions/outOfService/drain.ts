import { isNode } from "../../../model/hosts";
import { inventoryHost } from "../../adapters/ssh/inventoryHost";
import { blocker, type Finding, findingsOf, problem, withSeverity } from "../../base/check";
import { RollbackError } from "../../base/errors";
import type { Io } from "../../base/io";
import { operatorAddress } from "../../base/operator";
import type { Phase } from "../../base/phase";
import { DeadlineError } from "../../base/until";
import { withoutName } from "../../base/withoutName";
import { GATE } from "../../checks/checks";
import { evaluate } from "../../checks/evaluate";
import { gatherDisruptionFacts } from "../../checks/facts/disruption/gatherDisruptionFacts";
import { deadHostAdvice, timeoutAdvice } from "../../checks/hostsReachable";
import { surgingPods } from "../../drain/checks/singlePods";
import type { HostSequence, Steps } from "../../engine/action";
import { plannedHosts } from "../../engine/plan";
import type { Job } from "../../engine/run";
import type { MaintenanceCluster } from "../../engine/session";
import { handOverAddress, moveVip } from "../../phases/address/moveAddresses";
import { withdrawAgain } from "../../phases/host/rebootHost";
import type { HostScope, RollingContext } from "../../phases/hostScope";
import { writeSettings } from "../../phases/runSettings";
import { withCachedReads } from "../../ports/clusterPorts";
import type { DisruptionFacts } from "../../ports/disruptionFacts";
import { drainedText, type DrainRecord } from "../../ports/drains";
import { outagesOf } from "../../ports/outages";
import type { Report } from "../../ports/report";
import { BEFORE_SHUTDOWN } from "../../rolling/beforeShutdown";
import { awaitDrains, readDrainSettings, recordDrain } from "../../rolling/drainRecord";
import { DRAINING, type DrainRequest, drainSettings } from "../../rolling/draining";
import { rollingJob } from "../../rolling/jobs";
import { withoutDeclared } from "../../rolling/outOfService";
import { MOVE } from "../../rolling/planText";
import { declaredGates } from "../../rolling/preflight/gates";
import { refuseUnknownHosts, rollingAction } from "../../rolling/rolling";
import { rollingDowntime } from "../../rolling/rollingDowntime";
import { settleBefore } from "../../rolling/settle";
import { UNDRAIN_SEQUENCES } from "./undrainPhases";

/** Whether an earlier run has drained the host. A rollback may have no API to query. */
const WAS_DRAINED = "was-drained";
/** The journal note that the drain is complete. From then on, the operator or a hook may have powered the host off. */
const HELD_NOTE = "held";

const readRecord: Phase<HostScope> = {
    name: "read-drain",
    purpose: "check",
    title: ({ host }) => `check whether ${host.name} is already drained`,
    async run(scope) {
        const { host, notes } = scope;
        const wasDrained = Object.hasOwn(await awaitDrains(scope), host.name);
        await notes.write(WAS_DRAINED, String(wasDrained));
    },
};

/**
 * Records the host as drained, and then cancels the timers that would restart its services. In this order, a host
 * without those timers always shows in `quorate status`.
 */
const hold: Phase<HostScope> = {
    name: "hold",
    purpose: "change",
    title: ({ host }) => `record ${host.name} as drained, and cancel its safety timers`,
    pending: ({ notes }) => Promise.resolve(notes.read(HELD_NOTE) === undefined),
    async run(scope) {
        const { host, ports, notes } = scope;
        if (notes.read(HELD_NOTE) !== undefined) return;
        await recordDrain(scope).catch(async (error: unknown) => {
            // Roll back if admission control rejects the ConfigMap: `quorate resume` and `quorate abort` would fail on
            // it too.
            const isRejected = error instanceof DeadlineError && !Object.hasOwn(await ports.drains.read(), host.name);
            throw isRejected ? new RollbackError(error.message) : error;
        });
        await scope.confirmOut();
        // After a long drain, a safety timer may have started keepalived, which may have taken the VIP back.
        if ([handOverAddress, moveVip].some((phase) => phase.shouldRun?.(scope))) {
            if ((await ports.virtualAddress.owners()).includes(host.name)) await handOverAddress.run(scope);
        }
        await withdrawAgain(scope);
        await ports.drains.hold(host.name);
        await notes.write(HELD_NOTE, "true");
    },
};

/** The options of `quorate drain` and `quorate undrain`. */
export interface HostRequest extends DrainRequest {
    readonly reason?: string;
}

/** `quorate drain`: the first half of a reboot. */
export const DRAIN_HOST = rollingAction({
    ...DRAINING,
    name: "drain",
    noun: "drain",
    command: "quorate drain",
    takesDrainedHosts: true,
    journal: { write: writeSettings, read: readDrainSettings },
    sequences: Object.fromEntries(Object.entries(BEFORE_SHUTDOWN).map(([role, away]) => [role, drainSequence(away)])),
    downtime: rollingDowntime(({ inventory, settings }, _, host) =>
        outagesOf(inventory, host, ["ingress"], settings.baseline?.downServers),
    ),
    // Skip the health wait for a host that is already drained: storage stays degraded until it is back, which must not
    // block a repeated drain.
    async awaitNext(run, next) {
        return (await areDrained(run, next)) ? "" : ((await DRAINING.awaitNext?.(run, next)) ?? "");
    },
    // Likewise, skip the alert gates for such a host. Pod gates still apply, because the node may have been uncordoned
    // since.
    gates: (run) =>
        declaredGates(run).map((gate) => ({
            ...gate,
            blockers: async () =>
                !gate.isPerNode && (await areDrained(run, plannedHosts(run.plan))) ? [] : gate.blockers(),
        })),
    // No final health check: the last gate has already checked the cluster without this host.
    verify: () => Promise.resolve(""),
    words: {
        would: "Would take out of service",
        sequences: {
            worker: [MOVE.pods, "and keep it out of rotation"],
            "control-plane": [MOVE.pods, MOVE.api, "stop its API server, and keep it out of rotation"],
            etcd: [MOVE.leadership, "and record it as drained"],
            "load-balancer": [MOVE.vip, "and record it as drained"],
        },
        nothing: "Nothing to drain.",
        finished: "the host is drained and can be shut down; `quorate undrain` returns it to service",
        left: "do not shut down",
    },
});

async function areDrained({ ports }: RollingContext, hosts: readonly string[]): Promise<boolean> {
    const record = await ports.drains.read();
    return hosts.every((host) => Object.hasOwn(record, host));
}

/** @throws ConfigError for an unknown host */
export function drainJob(cluster: MaintenanceCluster, host: string, options: HostRequest, io: Io): Job<RollingContext> {
    refuseUnknownHosts([host], withoutDeclared(cluster, options).inventory);
    const drain = { by: operatorAddress(io.environment), reason: options.reason };
    const settings = { ...drainSettings(options), drain };
    const request = { ...options, host: [host] };
    return rollingJob(
        cluster,
        { action: DRAIN_HOST, settings, request, needs: ({ name }) => name === host },
        io,
        async (context, runId, report) => {
            const planned = await planDrain(context, host, runId, report);
            // Refuse a host without which the API is down by design, such as the only control plane. Other checks cover
            // outages that another drained host would cause.
            const outages = outagesOf(cluster.inventory, host).filter(({ affects }) => affects.includes("api"));
            const next = "no other host can take over, so announce the downtime and shut the host down by hand";
            return {
                ...planned,
                findings: [...outages.map(({ detail }) => blocker(detail, next)), ...planned.findings],
            };
        },
    );
}

async function planDrain({ inventory, ports, settings }: RollingContext, name: string, runId: string, report: Report) {
    const host = inventoryHost(inventory, name);
    const earlier = (await ports.drains.read())[name];
    const drained = isNode(host) && earlier === undefined ? [name] : [];
    const beforePlan = { report, strict: settings.strict, surge: settings };
    const wanted = { drained, rebootRequiredOf: [], inProgress: [], beforePlan };
    const gather = () => gatherDisruptionFacts(inventory, withCachedReads(ports), wanted);
    const facts = await (earlier ? gather() : settleBefore(gather, ports, report));
    const surged = settings.surge ? surgingPods(facts, [name]) : [];
    const repeated = earlier && [
        ...withSeverity("problem", evaluate(GATE, { ...facts, runId, goingDown: [name], allowsDowntime: true })),
        ...findingsOf("warning", [`${name} was already ${drainedText(earlier)}; repeating the drain`]),
    ];
    return {
        plan: { steps: [{ role: host.role, hosts: [name] }], skipped: [], ...(surged.length > 0 && { surged }) },
        findings: [...unreachable(facts, name, earlier), ...(repeated ?? [])],
        disruption: { facts, drains: earlier === undefined, restarts: [{ host: name, boots: false }] },
        verification: earlier ? undefined : { sequences: UNDRAIN_SEQUENCES, probed: drained },
    };
}

function unreachable(facts: DisruptionFacts, name: string, earlier: DrainRecord[string] | undefined): Finding[] {
    const failure = facts.unreachable[name];
    if (failure === undefined) return [];
    const otherwise = earlier
        ? `it stays ${drainedText(earlier)}`
        : deadHostAdvice(inventoryHost(facts.inventory, name));
    const next = `only a running host can be drained${timeoutAdvice(failure)}; ${otherwise}`;
    return [problem({ subject: name, found: withoutName(failure, name), expected: "", next })];
}

/** Runs these phases, and leaves the host out of service. The rollback of a repeated drain does not return it. */
function drainSequence([gates = [], ...rest]: Steps): HostSequence {
    const unlessDrained = ({ undo, ...phase }: Phase<HostScope>): Phase<HostScope> => ({
        ...phase,
        ...(undo && { undo: async (scope) => (scope.notes.read(WAS_DRAINED) === "true" ? undefined : undo(scope)) }),
    });
    return {
        away: [gates, [readRecord], ...rest.map((group) => group.map(unlessDrained))],
        change: hold,
        back: [],
    };
}
