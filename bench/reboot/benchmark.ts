import path from "node:path";
import { ensureCompiled } from "../../lab/cluster/compiled";
import { isHealthy } from "../../lab/cluster/health";
import { hasCluster } from "../../lab/cluster/quorate";
import { up } from "../../lab/commands/up";
import { whileLocked } from "../../lab/lock";
import { labProfile } from "../../lab/profiles";
import { Progress } from "../../lab/progress";
import { statePath } from "../../lab/settings";
import type { Duration } from "../../model/duration";
import { withLabCluster } from "./labCluster";
import { measureWay } from "./measureWay";
import type { Figures } from "./figures";
import { quorate } from "./quorateProgram";
import { orderIn, type WayName } from "./ways";

export interface BenchOptions {
    readonly rounds: number;
    readonly ways: readonly WayName[];
    /** By default, the loops reboot all nodes and quorate all hosts. */
    readonly hosts: readonly string[] | undefined;
    readonly withSlow: boolean;
    /** The pause between two hosts, for methods that have one. */
    readonly pause: Duration;
    readonly stop: AbortSignal;
    /** Called as soon as a method is measured. @param round counted from 0 */
    readonly measured: (round: number, way: WayName, figures: Figures) => void;
}

/** Measures each method on the lab, round by round. Starts the lab unless it is up and healthy. */
export async function measure({ rounds, ways, hosts, withSlow, pause, stop, measured }: BenchOptions): Promise<void> {
    const progress = new Progress();
    await ensureUp(progress);
    const { stateful = false } = await labProfile();
    const folder = statePath("bench-reboot", new Date().toISOString().replaceAll(/[:.]/g, "-"));
    progress.note(`events and availability reports: ${folder}`);
    await whileLocked(() =>
        withLabCluster(async (cluster) => {
            for (let round = 0; round < rounds; round++) {
                for (const name of orderIn(round, ways)) {
                    stop.throwIfAborted();
                    const into = path.join(folder, `round-${round + 1}-${name}`);
                    const found = await progress.during(`round ${round + 1} of ${rounds}, (${name})`, (detail) =>
                        measureWay({ name, cluster, hosts, stateful, withSlow, folder: into, pause, stop, detail }),
                    );
                    progress.note(summary(name, found));
                    measured(round, name, found);
                }
            }
        }),
    );
}

/** Starts the lab where it is not up and healthy. */
export async function ensureUp(progress: Progress): Promise<void> {
    await ensureCompiled(progress);
    if (hasCluster() && isHealthy(await quorate("status", []))) return;
    await up();
}

function summary(way: WayName, { ingress, ordinary, api, time, invalid }: Figures): string {
    const failed = `${ingress.failed} of ${ingress.sent} web, ${ordinary.failed} of ${ordinary.sent} ordinary and ${api.failed} of ${api.sent} API requests failed`;
    const proves = invalid.length === 0 ? "" : "; the measurement proves nothing";
    return `(${way}): ${failed}, ${time.wall.toFixed(1)} s${proves}`;
}
