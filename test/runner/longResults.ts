/** The code that a test ran on. */
export interface Revision {
    /** Abbreviated, and followed by `+` if there were uncommitted changes. */
    readonly commit: string;
    /** Of every file except Markdown. Undefined if the files changed while the test ran. */
    readonly digest: string | undefined;
}

/** One complete run of a long test. */
export interface Run extends Revision {
    readonly passed: number;
    readonly failed: number;
    readonly skipped: number;
    readonly seconds: number;
}

/** The last run of each test, by name, and whether any of its runs has passed. */
export type Results = Readonly<Record<string, Run & { readonly hasEverPassed: boolean }>>;

function verdict({ passed, failed, skipped }: Run): "passed" | "failed" | "skipped" | "partly skipped" {
    if (failed > 0) return "failed";
    if (passed === 0) return "skipped";
    return skipped > 0 ? "partly skipped" : "passed";
}

/** The results with this run as the test's last one. */
export function withRun(results: Results, name: string, run: Run): Results {
    const hasEverPassed = results[name]?.hasEverPassed === true || verdict(run) === "passed";
    return { ...results, [name]: { ...run, hasEverPassed } };
}

/**
 * The tests whose last run has not passed on this code. Those that never ran come first, so that a resumed run does not start by
 * repeating a failure; then those that never passed.
 */
export function pending(names: readonly string[], results: Results, digest: string): string[] {
    const isDone = (run?: Run): boolean => run !== undefined && run.digest === digest && verdict(run) === "passed";
    const rank = (name: string): number => (results[name] === undefined ? 0 : results[name].hasEverPassed ? 2 : 1);
    return names.filter((name) => !isDone(results[name])).sort((one, other) => rank(one) - rank(other));
}

const minutes = (seconds: number): string => `${(seconds / 60).toFixed(1)} min`;

function cells(run: Run | undefined, digest: string): string[] {
    if (run === undefined) return ["not run"];
    const commit = run.digest === digest ? run.commit : `${run.commit} (other code)`;
    return [verdict(run), ...[run.passed, run.failed, run.skipped].map(String), minutes(run.seconds), commit];
}

/** A Markdown table of each test's last run, and a line with the totals. */
export function resultTable(names: readonly string[], results: Results, digest: string): string {
    const head = ["Test", "Result", "Passed", "Failed", "Skipped", "Time", "Commit"];
    const rows = names.map((name) => [name, ...cells(results[name], digest)]);
    const widths = head.map((title, column) => Math.max(title.length, ...rows.map((row) => row[column]?.length ?? 0)));
    const line = (row: readonly string[]): string =>
        `| ${widths.map((width, column) => (row[column] ?? "").padEnd(width)).join(" | ")} |`;
    const done = names.length - pending(names, results, digest).length;
    const seconds = names.reduce((total, name) => total + (results[name]?.seconds ?? 0), 0);
    const totals = `${done} of ${names.length} long tests have passed on this code; the listed runs took ${minutes(seconds)}`;
    return [...[head, widths.map((width) => "-".repeat(width)), ...rows].map(line), "", totals].join("\n");
}
