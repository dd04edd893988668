import { printable } from "../base/printable";
import type { AvailabilityGap, GapEdit } from "../ports/gaps";

/** The gaps for a terminal, with their edits in the manner of a diff, and without a final newline. Empty if there are none. */
export function gapsText(gaps: readonly AvailabilityGap[]): string {
    return gaps.map((gap) => gapLines(gap).map(printable).join("\n")).join("\n\n");
}

function gapLines({ id, hosts, problem, edits, install, next }: AvailabilityGap): string[] {
    return [
        `Gap ${id}${hosts.length === 0 ? "" : ` on ${hosts.join(", ")}`}`,
        `  ${problem}.`,
        ...edits.flatMap(editLines),
        ...(install === undefined ? [] : [`  Install the package ${install}.`]),
        `  Next: ${next}.`,
    ];
}

function editLines({ file, under, remove, add }: GapEdit): string[] {
    const atEnd = add.length === 0 ? "" : ", at the end";
    return [
        `  In ${file}${under === undefined ? atEnd : `, below "${under}"`}:`,
        ...remove.map((line) => `    -${line}`),
        ...add.map((line) => `    +${line}`),
    ];
}
