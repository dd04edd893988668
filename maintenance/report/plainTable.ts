import Table from "cli-table3";
import type { Paint } from "./paint";

/** No borders, so that a table is readable in a terminal, a log and an email. */
const NO_BORDERS = Object.fromEntries(
    [
        ...["top", "top-mid", "top-left", "top-right", "bottom", "bottom-mid", "bottom-left", "bottom-right"],
        ...["left", "left-mid", "mid", "mid-mid", "right", "right-mid", "middle"],
    ].map((name) => [name, ""]),
);

/** A table, indented by two spaces. @param left the left-aligned columns; by default all */
export function plainTable(
    columns: readonly string[],
    rows: readonly (readonly (string | number)[])[],
    paint: Paint,
    left: readonly string[] = columns,
): string {
    const table = new Table({
        head: columns.map(paint.faint),
        style: { head: [], border: [], compact: true, "padding-left": 0, "padding-right": 2 },
        chars: NO_BORDERS,
        colAligns: columns.map((name) => (left.includes(name) ? "left" : "right")),
    });
    table.push(...rows.map((row) => [...row]));
    return table
        .toString()
        .split("\n")
        .map((line) => `  ${line.trimEnd()}`)
        .join("\n");
}
