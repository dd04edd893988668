/**
 * An error as one line: its first line, plus its last line if command output follows. An AggregateError, such as one
 * failed connection for each address, becomes the list of its causes.
 */
export function errorLine(error: unknown): string {
    if (error instanceof AggregateError && error.errors.length > 0) return error.errors.map(errorLine).join("; ");
    if (!(error instanceof Error)) return String(error);
    const [first = "", ...rest] = (error.message || error.name).split("\n").filter((line) => line.trim() !== "");
    return [first, ...rest.slice(-1)].join(" ");
}
