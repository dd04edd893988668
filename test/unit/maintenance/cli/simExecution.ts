import { join } from "node:path";
import { REBOOT } from "../../../../maintenance/actions/reboot/reboot";
import { sessionOf } from "../../../../maintenance/cli/session";
import type { ClusterPorts } from "../../../../maintenance/ports/clusterPorts";
import type { Execution } from "../../../../maintenance/engine/execution";
import { openJournalFile } from "../../../../maintenance/engine/journal/journalFile";
import { RunLock } from "../../../../maintenance/engine/lock/runLock";
import type { RunPlan } from "../../../../maintenance/engine/plan";
import { openRolling } from "../../../../maintenance/rolling/rolling";
import type { MaintenanceCluster } from "../../../../maintenance/engine/session";
import { Duration } from "../../../../model/duration";
import { fakeIo } from "../../../fakes/fakeIo";
import { random } from "../engine/simulation/random";
import { simPorts } from "../engine/simulation/simPorts";
import { SETTINGS } from "../engine/simulation/simSession";
import type { World } from "../engine/simulation/world";
import { simLaneSources } from "../probe/observe/simLaneSources";

export interface Change {
    readonly interrupt?: true;
    readonly json?: true;
    readonly probe?: true;
    readonly hookBefore?: string;
    readonly hookAfter?: string;
    readonly window?: string;
    readonly cluster?: Partial<MaintenanceCluster>;
}

/** A connected simulated cluster. */
export function simCluster(world: World, ports: ClusterPorts): MaintenanceCluster {
    return {
        inventory: world.inventory,
        ports: () => ports,
        laneSources: () => simLaneSources(world),
        ownCertificates: () => [],
        recovery: { survey: () => Promise.resolve({ storedState: new Map(), failures: new Map() }) },
    };
}

/**
 * A run of a plan on a simulated cluster, whose lock was just taken.
 * @param folder the run's directory, which may have a journal
 */
export async function simExecution(world: World, folder: string, plan: RunPlan, change: Change = {}) {
    const { io, printed } = fakeIo({ onInterrupt: (stop) => change.interrupt && stop() });
    const ports = simPorts(world, random(1), () => undefined);
    const lock = await RunLock.acquire({
        store: ports.lease,
        clock: ports.clock,
        holder: { user: "ann", machine: "bastion", pid: 1, runId: "run-1" },
        isAlive: () => false,
        hasEnded: () => false,
    });
    const { json = false, probe = false, hookBefore, hookAfter } = change;
    const options = { cwd: "/", json, timeout: Duration.seconds(1), probe };
    const settings = { ...SETTINGS, hookBefore, hookAfter, window: change.window };
    const cluster = { ...simCluster(world, ports), ...change.cluster };
    const { context, window, lanes } = openRolling(cluster, "run-1", settings, io);
    const execution: Execution = {
        ...{ ...context, window, lanes },
        session: sessionOf(options, io),
        runId: "run-1",
        folder,
        journal: openJournalFile(join(folder, "journal.ndjson"), ports.clock),
        lock,
        action: REBOOT,
        plan,
    };
    return { execution, printed };
}
