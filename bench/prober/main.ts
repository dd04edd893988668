import { execFileSync } from "node:child_process";
import { table } from "../table";
import type { ProberFigures } from "./measure";

const REQUESTS = [100_000, 10_000_000];

const ROWS: readonly (readonly [string, keyof ProberFigures])[] = [
    ["memory held by the measurement, MiB", "heldMiB"],
    ["peak resident set, MiB", "peakMiB"],
    ["check between hosts, ms of CPU", "checkMs"],
    ["final report, ms of CPU", "reportMs"],
];

/** Compares the prober's bookkeeping after a short and a long run, each in its own process. */
function main(): void {
    const [short, long] = REQUESTS.map((requests) => {
        const words = [...process.execArgv, "--expose-gc", require.resolve("./measure"), String(requests)];
        return JSON.parse(execFileSync(process.execPath, words, { encoding: "utf8" })) as ProberFigures;
    }) as [ProberFigures, ProberFigures];
    const rows = ROWS.map(([title, key]) => [
        title,
        ...[short[key], long[key], long[key] / short[key]].map((figure) => figure.toFixed(2)),
    ]);
    const head = ["requests", ...REQUESTS.map((requests) => requests.toLocaleString("en")), "ratio"];
    process.stdout.write(`${table(head, rows)}\n`);
}

main();
