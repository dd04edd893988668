import Table from "cli-table3";
import { median } from "../create/statistics";
import { percentile } from "./latency";
import { RESTORES, SAVES, type SizeMeasurement } from "./measure";

/** The target for a verified and encrypted snapshot, as a multiple of the time of a plain etcd snapshot. */
const TARGET = 2;

const DURING = { without: "no snapshot", alone: SAVES.alone, ours: SAVES.ours } as const;

/** The results as text. Pure. */
export function renderReport(sizes: readonly SizeMeasurement[]): string {
    const rounds = sizes[0]?.save.ours.length ?? 0;
    return [
        `Seconds, medians of ${rounds === 1 ? "1 round" : `${rounds} rounds`}; the ratio is that of both medians, its target for snapshots at most ${TARGET}.`,
        durations(sizes),
        "Small requests through consensus meanwhile, in milliseconds.",
        latencies(sizes),
    ].join("\n");
}

function durations(sizes: readonly SizeMeasurement[]): string {
    const table = tableOf(["MiB", SAVES.alone, SAVES.ours, "ratio", RESTORES.alone, RESTORES.ours, "ratio"]);
    for (const { mebibytes, save, restore } of sizes) {
        const pair = ({ alone, ours }: SizeMeasurement["save"]) => [
            seconds(alone),
            seconds(ours),
            ratio({ alone, ours }),
        ];
        table.push([String(mebibytes), ...pair(save), ...pair(restore)]);
    }
    return table.toString();
}

function latencies(sizes: readonly SizeMeasurement[]): string {
    const kinds = ["read", "write"].flatMap((kind) => ["p50", "p99", "longest"].map((part) => `${kind} ${part}`));
    const table = tableOf(["MiB", "during", ...kinds]);
    for (const { mebibytes, latencies: seen } of sizes) {
        for (const way of ["without", "alone", "ours"] as const) {
            const { reads, writes } = seen[way];
            const shares = [reads, writes].flatMap((values) =>
                [0.5, 0.99, 1].map((share) => percentile(values, share)),
            );
            table.push([String(mebibytes), DURING[way], ...shares.map((value) => value.toFixed(1))]);
        }
    }
    return table.toString();
}

function tableOf(head: readonly string[]) {
    const colAligns = head.map((title) => (title === "during" ? "left" : "right"));
    return new Table({ head: [...head], colAligns, style: { head: [], border: [], compact: true } });
}

const seconds = (milliseconds: readonly number[]): string => (median(milliseconds) / 1000).toFixed(2);

const ratio = ({ alone, ours }: SizeMeasurement["save"]): string => (median(ours) / median(alone)).toFixed(2);
