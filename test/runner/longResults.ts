/** The digest of a long test's inputs in the working tree, by the test's name. */
export type DigestOf = (name: string) => string;

/** One complete run of a long test. */
export interface Run {
    /** Abbreviated, and followed by `+` if there were uncommitted changes. */
    readonly commit: string;
    /** The digest of the test's inputs. Undefined if they changed while the test ran. */
    readonly digest: string | undefined;
    readonly passed: number;
    readonly failed: number;
    readonly skipped: number;
    readonly seconds: number;
    /** In milliseconds since 1970. Older records lack it. */
    readonly finishedAt?: number;
}

/** The last run of each test, by name. */
export type Results = Readonly<Record<string, Run>>;

function verdict({ passed, failed, skipped }: Run): "passed" | "failed" | "skipped" | "partly skipped" {
    if (failed > 0) return "failed";
    if (passed === 0) return "skipped";
    return skipped > 0 ? "partly skipped" : "passed";
}

/**
 * The tests whose last run has not passed on this code. Those that never ran come first, so that a resumed run does not start by
 * repeating a failure; then the oldest results.
 */
export function pending(names: readonly string[], results: Results, digestOf: DigestOf): string[] {
    const isDone = (name: string, run?: Run): boolean => run?.digest === digestOf(name) && verdict(run) === "passed";
    const finishTimeOf = (name: string): number => results[name]?.finishedAt ?? 0;
    return names
        .filter((name) => !isDone(name, results[name]))
        .sort((one, other) => finishTimeOf(one) - finishTimeOf(other));
}

const minutes = (seconds: number): string => `${(seconds / 60).toFixed(1)} min`;

function age({ finishedAt }: Run, now: number): string {
    if (finishedAt === undefined) return "unknown";
    const hours = Math.floor((now - finishedAt) / 3_600_000);
    return hours < 48 ? `${hours} h` : `${Math.floor(hours / 24)} d`;
}

function cells(run: Run | undefined, digest: string, now: number): string[] {
    if (run === undefined) return ["not run"];
    const commit = run.digest === digest ? run.commit : `${run.commit} (other code)`;
    const counts = [run.passed, run.failed, run.skipped].map(String);
    return [verdict(run), ...counts, minutes(run.seconds), age(run, now), commit];
}

/** A Markdown table of each test's last run, and a line with the totals. */
export function resultTable(names: readonly string[], results: Results, digestOf: DigestOf, now: number): string {
    const head = ["Test", "Result", "Passed", "Failed", "Skipped", "Time", "Age", "Commit"];
    const rows = names.map((name) => [name, ...cells(results[name], digestOf(name), now)]);
    const done = names.length - pending(names, results, digestOf).length;
    const seconds = names.reduce((total, name) => total + (results[name]?.seconds ?? 0), 0);
    const totals = `${done} of ${names.length} long tests have passed on this code; the listed runs took ${minutes(seconds)}`;
    return `${markdownTable(head, rows)}\n${totals}`;
}

/** The page of last passes, whose table ends it, after a run. Only a complete pass of unchanged code replaces a row. */
export function withPass(page: string, name: string, run: Run): string {
    if (verdict(run) !== "passed" || run.digest === undefined) return page;
    const start = page.search(/^\| Test /m);
    const lines = page.slice(start).trimEnd().split("\n");
    const [head = [], , ...rows] = lines.map((line) =>
        line
            .slice(1, -1)
            .split("|")
            .map((cell) => cell.trim()),
    );
    const all = [...rows.filter(([test]) => test !== name), [name, run.commit, minutes(run.seconds)]];
    return page.slice(0, start) + markdownTable(head, all.sort());
}

function markdownTable(head: readonly string[], rows: readonly (readonly string[])[]): string {
    const widths = head.map((title, column) => Math.max(title.length, ...rows.map((row) => row[column]?.length ?? 0)));
    const line = (row: readonly string[]): string =>
        `| ${widths.map((width, column) => (row[column] ?? "").padEnd(width)).join(" | ")} |\n`;
    return [head, widths.map((width) => "-".repeat(width)), ...rows].map(line).join("");
}
