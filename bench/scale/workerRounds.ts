import { type BatchLimit, DEFAULT_BATCH_LIMIT } from "../../maintenance/ports/batchLimit";
import type { JournalEntry } from "../../maintenance/engine/journal/journal";
import { random } from "../../test/unit/maintenance/engine/simulation/random";
import { openSession, planAll } from "../../test/unit/maintenance/engine/simulation/simSession";
import { startedBatches, ZONED_SETTINGS, zonedWorld } from "../../test/unit/maintenance/engine/simulation/zonedWorld";
import { table } from "../table";

const BOOT_MILLISECONDS = 5 * 60_000;
const REPLICAS = 4;
const CLUSTERS = [
    { workers: 30, hasZones: false },
    { workers: 30, hasZones: true },
    { workers: 300, hasZones: true },
];

/** Each worker has two pods on average, of Deployments. @param hasBudgets each has a PDB that allows one disruption */
async function reboot({ workers, hasZones }: (typeof CLUSTERS)[number], limit: BatchLimit, hasBudgets = false) {
    const world = Object.assign(zonedWorld(workers), { bootMilliseconds: BOOT_MILLISECONDS, surge: true });
    if (!hasZones) for (const host of world.hosts.values()) delete host.zone;
    const rng = random(1);
    const owners = Array.from({ length: (2 * workers) / REPLICAS }, (_, index) => `app${index}`);
    for (const [index, owner] of owners.flatMap((each) => Array<string>(REPLICAS).fill(each)).entries()) {
        const [uid, node] = [`pod${index}`, `w${rng.between(1, workers)}`];
        world.pods.set(uid, { uid, owner, node, storage: false, readyAt: 0 });
    }
    if (hasBudgets) Object.assign(world, { budgets: owners.map((owner) => ({ owner, minAvailable: REPLICAS - 1 })) });
    const start = world.now;
    const all = await planAll(world, rng, limit);
    const plan = { ...all, steps: all.steps.filter(({ role }) => role === "worker") };
    const entries: JournalEntry[] = [];
    const outcome = await (await openSession(world, rng, entries, { pid: 1, settings: ZONED_SETTINGS })).run(plan);
    if (outcome.kind !== "finished") throw new Error(`the run has stopped: ${outcome.why}`);
    if (world.violations.length > 0) throw new Error(world.violations.join("; "));
    return { rounds: startedBatches(entries).length, minutes: (world.now - start) / 60_000 };
}

/** Simulates the reboot of a cluster's workers with the default batches, and one at a time. */
async function main(): Promise<void> {
    const rows: string[][] = [];
    for (const cluster of CLUSTERS) {
        const name = `${cluster.workers}${cluster.hasZones ? " in three zones" : ""}`;
        // PDBs do not slow this run: such small Deployments lose one pod at a time anyway.
        const single = await reboot(cluster, 1);
        for (const hasBudgets of [false, true]) {
            const { rounds, minutes } = await reboot(cluster, DEFAULT_BATCH_LIMIT, hasBudgets);
            const figures = [minutes.toFixed(1), single.minutes.toFixed(1), (minutes / single.minutes).toFixed(3)];
            rows.push([name, hasBudgets ? "yes" : "no", String(rounds), ...figures]);
        }
    }
    process.stdout.write(`${table(["workers", "PDBs", "rounds", "minutes", "one at a time", "ratio"], rows)}\n`);
}

void main();
