import { table } from "../../table";
import type { StateSize } from "./state";
import type { Usage } from "./usage";

/** The measurements of one cluster size. */
export interface SizeResult {
    readonly hosts: number;
    readonly create: Usage;
    /** After the `up` that creates the cluster. */
    readonly state: StateSize;
    readonly addWorker: Usage;
}

type Row = readonly [title: string, cell: (result: SizeResult) => string];

/** A table with one column for each size. Results are in ascending order; ratios are to the smallest size. */
export function renderUpReport(results: readonly SizeResult[]): string {
    const [smallest] = results;
    if (smallest === undefined) return "";
    const usage = (title: string, of: (result: SizeResult) => Usage): Row[] => [
        [`${title}, s`, (result) => of(result).seconds.toFixed(1)],
        [`  ratio to ${smallest.hosts} hosts`, (result) => (of(result).seconds / of(smallest).seconds).toFixed(2)],
        ["  CPU time, s", (result) => of(result).cpuSeconds.toFixed(1)],
        ["  peak memory, MiB", (result) => (of(result).peakBytes / 2 ** 20).toFixed(0)],
    ];
    const perWorker = (of: (state: StateSize) => number) => (result: SizeResult) => {
        const before = results[results.indexOf(result) - 1];
        if (before === undefined) return "-";
        return ((of(result.state) - of(before.state)) / (result.hosts - before.hosts)).toFixed(1);
    };
    const rows: Row[] = [
        ...usage("create the cluster", ({ create }) => create),
        ...usage("add one worker", ({ addWorker }) => addWorker),
        ["resources", ({ state }) => String(state.resources)],
        ["resources per worker", perWorker(({ resources }) => resources)],
        ["state, KB", ({ state }) => (state.bytes / 1000).toFixed(0)],
        ["state per worker, KB", perWorker(({ bytes }) => bytes / 1000)],
        ...Object.keys(smallest.state.fields).map((field): Row => [
            `  ${field}`,
            perWorker(({ fields }) => (fields[field] ?? 0) / 1000),
        ]),
    ];
    return table(
        ["pulumi up", ...results.map(({ hosts }) => `${hosts} hosts`)],
        rows.map(([title, cell]) => [title, ...results.map(cell)]),
    );
}
