import { rmSync } from "node:fs";
import type { Duration } from "../../../model/duration";
import type { ClusterInventory } from "../../../model/inventory";
import type { HostLeaveRequest, LeavingHost } from "../../../model/leaveRequest";
import type { ClusterPorts } from "../../cluster/clusterPorts";
import { underLock } from "../../command/execution";
import { EXIT } from "../../base/exitCodes";
import type { Io } from "../../base/io";
import type { Remote, Tunnels } from "../../adapters/ssh/remote";
import { lineReporter } from "../../report/runReporters";
import type { Action } from "../../engine/action";
import { fencedPorts } from "../../engine/fencedPorts";
import { runPlan, type RunOutcome } from "../../engine/runPlan";
import { writeSettings, type RunSettings } from "../../engine/settings";
import { systemClock } from "../../base/clock";
import { openJournalFile } from "../../engine/journal/journalFile";
import { mirroredJournal } from "../../engine/journal/mirroredJournal";
import { journalPath, makeRunFolder, makeRunsFolder, runsFolder } from "../../engine/journal/runFolder";
import type { RunReporter } from "../../base/runReporter";
import { interruptibleClock, type StopRequest } from "../../base/stopRequest";
import { departureRun } from "../../cluster/upRun";
import { prepareDeparture, type Departure } from "./prepareDeparture";
import { takeTurn } from "./upTurn";
import { LeavingCluster } from "./leavingCluster";

export interface LeaveOptions {
    /** Longest drain. */
    readonly timeout: Duration;
    /** Asked for by a signal. */
    readonly stop: StopRequest;
}

/**
 * Takes one host out of a cluster that stays, under the lock of all maintenance; hosts that leave together do so one after the other.
 * Safe to run again after any interruption.
 * @returns the exit status
 * @throws LockHeldError while a run of other maintenance is under way
 * @throws RefusedError before anything is changed, when the cluster could not do without the host
 */
export async function leaveHost(
    remote: Remote & Tunnels,
    request: HostLeaveRequest,
    options: LeaveOptions,
    io: Io,
): Promise<number> {
    const { name } = request.host;
    const reporter = lineReporter((text) => io.stderr.write(text));
    const cluster = new LeavingCluster(remote, request, reporter.warn);
    try {
        const clock = interruptibleClock(systemClock, options.stop, () => true);
        const progress = { report: reporter.line, warn: reporter.warn };
        const departure = await prepareDeparture(request, cluster, { clock, progress });
        const outcome = departure && (await carryOut(departure, request, options, reporter, io));
        if (outcome === undefined) {
            reporter.line(`${name}: nothing left to take out`);
            return EXIT.ok;
        }
        if (outcome.kind === "finished") {
            reporter.line(`${name} has left the cluster`);
            return EXIT.ok;
        }
        reporter.line(`${outcome.why}; ${name} is still in the cluster, as it was`);
        return outcome.kind === "interrupted" ? EXIT.interrupted : EXIT.unhealthy;
    } finally {
        cluster.close();
    }
}

/** @returns undefined when nothing is left to do once it is its turn */
async function carryOut(
    departure: Departure,
    { host }: HostLeaveRequest,
    options: LeaveOptions,
    reporter: RunReporter,
    io: Io,
): Promise<RunOutcome | undefined> {
    const { inventory, ports } = departure;
    const runs = runsFolder(inventory.clusterName, io.environment);
    makeRunsFolder(runs);
    const runId = departureRun(host.name);
    const lock = await takeTurn(ports.lease, { runId, runs, isNew: true, stop: options.stop }, io);
    return underLock(lock, async () => {
        try {
            const action = await departure.action();
            const fenced = fencedPorts(ports, (change) => lock.guard(change));
            return action && (await runDeparture(action, { inventory, host, runs, ports: fenced }, options, reporter));
        } finally {
            // Where it cannot be given up, others take it when it has been silent for long enough.
            await lock.release().catch(() => undefined);
        }
    });
}

interface Leaving {
    readonly inventory: ClusterInventory;
    readonly host: LeavingHost;
    readonly runs: string;
    /** Fenced by the lock. */
    readonly ports: ClusterPorts;
}

async function runDeparture(
    action: Action,
    { inventory, host: { name, role }, runs, ports }: Leaving,
    { timeout, stop }: LeaveOptions,
    reporter: RunReporter,
): Promise<RunOutcome> {
    const settings = settingsOf(timeout);
    const runId = departureRun(name);
    makeRunFolder(runs, runId);
    rmSync(journalPath(runs, runId), { force: true });
    const journal = openJournalFile(journalPath(runs, runId), systemClock);
    const plan = { steps: [{ role, hosts: [name] }], skipped: [] };
    const begin = { kind: "run", runId, action: action.name, cluster: inventory.clusterName, plan } as const;
    try {
        await journal.append({ ...begin, settings: writeSettings(settings) });
        return await runPlan({
            runId,
            action,
            inventory,
            settings,
            ports,
            journal: mirroredJournal(journal, ports.mirror, { runId, startedAt: new Date().toISOString() }),
            reporter,
            stop,
            sequences: action.sequences,
            plan,
            window: undefined,
        });
    } finally {
        journal.close();
    }
}

/** No host boots, and nothing is waited for but its pods. Nobody is asked whether a Deployment's only pod may be made anew: it has to go. */
function settingsOf(timeout: Duration): RunSettings {
    const deadlines = { sessions: timeout, drain: timeout, volumes: timeout, boot: timeout, ready: timeout };
    return { policy: "block", takeAddressBack: false, surge: true, deadlines };
}
