import { type ClusterInventory, hasApiServer } from "../../../model/inventory";
import { errorLine } from "../../base/errorLine";
import type { Io } from "../../base/io";
import type { Phase } from "../../base/phase";
import { RefusedError } from "../../base/refusedError";
import { DeadlineError, until } from "../../base/until";
import { HEALTH } from "../../checks/checks";
import { judge, sentence } from "../../checks/judge";
import type { ClusterPorts } from "../../cluster/clusterPorts";
import type { Drift, DriftControl } from "../../cluster/drift";
import type { Action } from "../../engine/action";
import { transientJob } from "../../engine/rolling";
import type { Job } from "../../engine/run";
import type { MaintenanceCluster } from "../../engine/session";
import { gatherDrift } from "../../facts/gatherDrift";
import { gatherTakeOutFacts } from "../../facts/takeOut/gatherTakeOutFacts";
import { SETTLE } from "../../phases/gate/gate";
import type { HostScope } from "../../phases/hostScope";
import { driftText } from "../../report/driftText";
import { noColours } from "../../report/paint";

/** What the phases of `quorate reconcile` work with. */
export interface ReconcileContext {
    readonly inventory: ClusterInventory;
    readonly ports: ClusterPorts & { readonly drift: DriftControl };
    /** What the plan repairs. */
    readonly settings: { readonly drift: readonly Drift[] };
}

type Scope = HostScope<ReconcileContext>;

const COMMAND = "quorate reconcile";

/** What is wrong with the cluster, apart from these hosts: their drift may be the cause. */
async function problems({ inventory, ports }: ReconcileContext, apartFrom: readonly string[]): Promise<string[]> {
    try {
        const facts = await gatherTakeOutFacts(inventory, ports, { drained: [], sentinelOf: [], underWay: [] });
        const isExcused = (host: string) => apartFrom.includes(host) && !(host in facts.unreachable);
        const findings = judge(HEALTH, { ...facts, runId: "", going: [] });
        return findings.filter(({ subject, host = subject }) => !isExcused(host) && !isExcused(subject)).map(sentence);
    } catch (error) {
        return [`the cluster cannot be queried (${errorLine(error)})`];
    }
}

function awaitHealth(scope: Scope, apartFrom: readonly string[]): Promise<unknown> {
    return until({
        what: "the cluster to be healthy",
        deadline: SETTLE.times(apartFrom.includes(scope.host.name) ? 1 : 3),
        clock: scope.ports.clock,
        observe: () => problems(scope, apartFrom),
        satisfied: (found) => found.length === 0,
        describe: (found) => found.join("; "),
        report: (line) => scope.progress.report(line),
    });
}

/** Hosts that drift has taken out of service. They are repaired first, and no repair can make them worse. */
function stoppedHosts(drift: readonly Drift[]): string[] {
    const isStopped = ({ kind, summary }: Drift) =>
        kind === "unit" ? /inactive|failed|activating/.test(summary) : kind === "manifest" && summary === "is missing";
    return [...new Set(drift.filter(isStopped).map(({ host }) => host))];
}

/** Those that come after this host in the plan. */
function stoppedAfter({ settings, host }: Scope): string[] {
    const stopped = stoppedHosts(settings.drift);
    return stopped.includes(host.name) ? stopped.slice(stopped.indexOf(host.name) + 1) : [];
}

const gate: Phase<Scope> = {
    name: "gate",
    purpose: "check",
    title: ({ host }) => `check that the cluster is healthy apart from ${host.name}`,
    async run(scope) {
        await awaitHealth(scope, [scope.host.name, ...stoppedAfter(scope)]).catch((error: unknown) => {
            if (!(error instanceof DeadlineError)) throw error;
            const next = `nothing was changed on it; fix this, then run \`${COMMAND}\` again`;
            throw new RefusedError(`repair of ${scope.host.name}`, [error.lastObservation], next);
        });
    },
};

const repair: Phase<Scope> = {
    name: "repair",
    purpose: "change",
    title: ({ host }) => `run the steps of \`pulumi up\` that have drifted on ${host.name}`,
    run: ({ host, ports, settings, progress }) =>
        ports.drift.repair(
            host.name,
            settings.drift.filter((drift) => drift.host === host.name),
            (line) => progress.report(line),
        ),
};

const verify: Phase<Scope> = {
    name: "verify",
    purpose: "proof",
    title: ({ host }) => `check that ${host.name} is healthy, and has no drift left`,
    async run(scope) {
        const { host, ports, settings } = scope;
        await awaitHealth(scope, stoppedAfter(scope));
        const { drift, unknown } = await ports.drift.compare(host.name);
        const planned = settings.drift.filter((each) => each.host === host.name).map(({ name }) => name);
        const left = drift
            .filter(({ name }) => planned.includes(name))
            .map(({ name, summary }) => `${name} ${summary}`);
        unknown.forEach((why) => scope.progress.warn(`not compared: ${why}`));
        if (left.length > 0) throw new Error(`${left.join("; ")}, also after the repair; find out what changes it`);
    },
};

/** `quorate reconcile`. Its steps restart only what they change, without downtime, as in `pulumi up`. */
export const RECONCILE: Action<ReconcileContext> = {
    name: "reconcile",
    noun: "repair",
    command: COMMAND,
    goOn: COMMAND,
    sequences: { host: { away: [[gate]], change: repair, back: [[verify]] } },
    summary: (outcome) =>
        outcome.kind === "finished"
            ? "the drift is repaired"
            : `${outcome.why}; not repaired: ${outcome.left.join(", ")}`,
};

/** One host at a time: stopped hosts, then the other hosts, then control planes. */
export function reconcileJob(cluster: MaintenanceCluster, io: Io): Job<ReconcileContext> {
    const { inventory } = cluster;
    return transientJob(cluster, COMMAND, io, async (clusterPorts) => {
        const ports = { ...clusterPorts, drift: cluster.drift() };
        const found = await gatherDrift(inventory, ports);
        const drift = found.drift.filter(({ step }) => step !== null);
        const manual = found.drift.filter(({ step }) => step === null).map(({ name, summary }) => `${name} ${summary}`);
        const left = [...found.unknown, ...manual];
        if (drift.length === 0 && left.length > 0) throw new RefusedError("reconcile", left, "nothing was changed");
        left.forEach((why) => io.stderr.write(`quorate: warning: not repaired: ${why}\n`));
        const isLate = (host: string) => Number(hasApiServer(inventory, host));
        const drifted = drift.map(({ host }) => host).toSorted((a, b) => isLate(a) - isLate(b));
        const hosts = [...new Set([...stoppedHosts(drift), ...drifted])];
        const text = `${driftText(drift, noColours)}\nWould repair this, one host at a time: ${hosts.join(", ")}`;
        return {
            action: RECONCILE,
            context: { inventory, ports, settings: { drift } },
            plan: { steps: hosts.map((host) => ({ sequence: "host", hosts: [host] })) },
            text: hosts.length === 0 ? "No drift; nothing to repair." : text,
            data: { hosts, drift },
        };
    });
}
