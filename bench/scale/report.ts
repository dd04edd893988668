import Table from "cli-table3";
import { median, summarise } from "../create/statistics";
import type { Cost } from "./measure";

/** One row: the same work, measured several times. */
export interface ReportRow {
    readonly title: string;
    /** The target, in milliseconds of CPU time. */
    readonly target?: number | undefined;
    readonly costs: readonly Cost[];
}

const whole = (value: number): string => value.toFixed(0);

/** The results as text. @param without a sentence on what was left out */
export function renderReport(rows: readonly ReportRow[], without = ""): string {
    const table = new Table({
        head: ["", "requests", "MB read", "processor, ms", "min", "max", "wall, ms", "peak MiB", "target"],
        colAligns: ["left", ...Array<"right">(8).fill("right")],
        style: { head: [], border: [], compact: true },
    });
    for (const { title, target, costs } of rows) {
        const processor = summarise(costs.map((cost) => cost.processor));
        const of = (part: keyof Cost) => median(costs.map((cost) => cost[part] ?? 0));
        const verdict = target === undefined ? "" : `${target}: ${processor.median <= target ? "met" : "missed"}`;
        const spread = [processor.median, processor.min, processor.max].map(whole);
        table.push([
            title,
            whole(of("requests")),
            (of("bytes") / 1e6).toFixed(1),
            ...spread,
            whole(of("wall")),
            of("memory") === 0 ? "" : whole(of("memory")),
            verdict,
        ]);
    }
    const rounds = rows[0]?.costs.length ?? 0;
    const counted = `Medians of ${rounds === 1 ? "1 round" : `${rounds} rounds`}, after one that does not count.`;
    return [table.toString(), counted, ...(without === "" ? [] : [without])].join("\n");
}
