import { LARGE_REBOOT, rebootLargeCluster } from "../../test/unit/maintenance/engine/simulation/zonedWorld";
import { table } from "../table";

/** In seconds: until Rook replaces its PDBs, until Ceph has recovered after an OSD's start, and between two updates of its status. */
const STORAGE = [
    { reconcile: 1, rebuild: 0, status: 1 },
    { reconcile: 15, rebuild: 10, status: 5 },
    { reconcile: 15, rebuild: 10, status: 60 },
];

/** Simulates the reboot of a large cluster with storage in three zones. */
async function main(): Promise<void> {
    const rows: string[][] = [];
    for (const { reconcile, rebuild, status } of STORAGE) {
        const delays = { reconcile: reconcile * 1000, status: status * 1000 };
        const { outcome, world, batches, milliseconds, ratio } = await rebootLargeCluster(delays, rebuild * 1000);
        if (outcome.kind !== "finished") throw new Error(`the run has stopped: ${outcome.why}`);
        const figures = [batches.length, (milliseconds / 60_000).toFixed(1), ratio.toFixed(3), world.violations.length];
        rows.push([`${reconcile} s, ${rebuild} s, ${status} s`, ...figures.map(String)]);
    }
    const { workers, batch, boot } = LARGE_REBOOT;
    const head = ["PDBs, recovery, status", "batches", "minutes", "ratio to ideal", "violations"];
    process.stdout.write(`${workers} workers, ${batch} at a time, ${boot} to boot\n${table(head, rows)}\n`);
}

void main();
