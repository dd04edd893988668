/** One thing that is wrong in a configuration: where, what, and what to write instead. */
export interface ConfigProblem {
    /** The key path as a user would write it, for example `hosts[3].address`. */
    readonly path: string;
    readonly message: string;
}

/** One finding of a rule. */
export function problem(path: string, message: string): ConfigProblem {
    return { path, message };
}

/** One problem if `wrong` is true, otherwise none. */
export function problemIf(wrong: boolean, path: string, message: string): ConfigProblem[] {
    return wrong ? [{ path, message }] : [];
}

/** A message lists at most this many problems, each with at most this many characters. */
const LISTED = 30;
const LONGEST_LINE = 1000;

/** Thrown with every problem of a configuration at once, so that one correction round is enough. */
export class ConfigError extends Error {
    constructor(
        readonly subject: string,
        readonly problems: readonly ConfigProblem[],
    ) {
        const count = `${problems.length} problem${problems.length === 1 ? "" : "s"}`;
        super(`${subject}: ${count}\n${linesOf(problems).map(shortened).join("\n")}`);
        this.name = "ConfigError";
    }
}

function linesOf(problems: readonly ConfigProblem[]): string[] {
    const lines = problems.slice(0, LISTED).map(({ path, message }) => `  ${path}: ${message}`);
    const rest = problems.slice(LISTED);
    if (rest.length === 0) return lines;
    // `hosts[3].name` counts as `hosts[].name`, and `--host w3` as `--host`.
    const byKey = Map.groupBy(rest, ({ path }) => path.replace(/\[\d+\]/g, "[]").replace(/ .*/s, ""));
    const counts = [...byKey].map(([key, { length }]) => `${key} (${length})`);
    return [...lines, `  and ${rest.length} more: ${counts.join(", ")}`];
}

/** Cuts the middle: the advice is at the end. */
function shortened(line: string): string {
    return line.length <= LONGEST_LINE
        ? line
        : `${line.slice(0, LONGEST_LINE / 2)} ... ${line.slice(-LONGEST_LINE / 2)}`;
}

/** Renders a path of object keys and array indexes: `["hosts", 3, "address"]` becomes `hosts[3].address`. */
export function keyPath(path: readonly PropertyKey[]): string {
    return path.reduce<string>((text, key) => {
        if (typeof key === "number") return `${text}[${key}]`;
        return text === "" ? String(key) : `${text}.${String(key)}`;
    }, "");
}

/** Whether a key path equals `above` or is nested in it. */
export function isWithin(path: string, above: string): boolean {
    return path === above || path.startsWith(`${above}.`) || path.startsWith(`${above}[`);
}

/** A key path and those above it: `hosts`, `hosts[3]` and `hosts[3].address`. */
export function pathsDownTo(path: string): string[] {
    return [...[...path.matchAll(/[.[]/g)].map(({ index }) => path.slice(0, index)), path];
}
