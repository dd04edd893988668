import type { ExportSummary, Omission } from "../export/exportObjects";
import type { Imported } from "../export/importObjects";
import { OBJECTS_LEFT_OUT } from "../export/exclusions";
import type { Paint } from "./paint";
import { plainTable } from "./plainTable";
import { printable } from "../base/printable";

/** The summary of what was exported and excluded, without a final newline. */
export function exportText(folder: string, summary: ExportSummary, paint: Paint): string {
    const { written, leftOut, omitted, notRead, silent } = summary;
    const total = Object.values(written).reduce((sum, one) => sum + one, 0);
    const part = (title: string, columns: readonly string[], rows: readonly (readonly (string | number)[])[]) =>
        rows.length === 0 ? [] : [paint.title(title), plainTable(columns, rows, paint, ["kind", "field", "why"])];
    const reasons = OBJECTS_LEFT_OUT.flatMap(({ key, why }) => {
        const named = omitted.find((one) => one.field === undefined && one.why === why);
        return leftOut[key] === undefined ? [] : [[leftOut[key], withNames(named ?? { why, objects: [] })]];
    });
    const fields = omitted.flatMap((one) => (one.field === undefined ? [] : [[one.field, withNames(one)]]));
    return [
        paint.title(`${total} objects in ${folder}`),
        ...part("By kind", ["kind", "objects"], Object.entries(written)),
        ...part("Objects left out", ["objects", "why"], reasons),
        ...part("Fields left out", ["field", "why"], fields),
        ...part("Kinds left out", ["kind", "why"], Object.entries(notRead)),
        ...silent.map(({ what, why }) => `${paint.bad("NOT READ")} ${what}: ${printable(why)}`),
    ].join("\n");
}

function withNames({ why, objects }: Omission): string {
    return objects.length === 0 ? why : `${why}\n  ${firstOf(objects)}`;
}

const MAX_NAMES = 5;

function firstOf(names: readonly string[]): string {
    const more = names.length > MAX_NAMES ? ` and ${names.length - MAX_NAMES} more (--json lists all)` : "";
    return printable(names.slice(0, MAX_NAMES).join(", ")) + more;
}

/** The outcomes, in the order in which they are printed. */
const RESULTS = {
    created: "created",
    changed: "changed",
    unchanged: "unchanged",
    conflict: "in conflict",
    failed: "failed",
} as const;

/** The outcome for each object that is not unchanged, and the totals, without a final newline. */
export function importText(imported: readonly Imported[], dryRun: boolean, paint: Paint): string {
    const counts = Object.entries(RESULTS)
        .map(([result, words]) => ({ words, found: imported.filter((one) => one.result === result).length }))
        .filter(({ found }) => found > 0)
        .map(({ words, found }) => `${found} ${words}`);
    const differing = imported.filter((one) => "differs" in one).length;
    if (differing > 0) counts.push(`${differing} stored with differences`);
    const would = dryRun ? "dry run, nothing was changed: " : "";
    return [...imported.flatMap((one) => lines(one, paint)), `${would}${counts.join(", ")}`].join("\n");
}

function lines(one: Imported, paint: Paint): readonly string[] {
    const object = printable(one.object);
    if (one.result === "conflict")
        return one.conflicts.map(
            ({ field, manager }) => `${paint.warn("CONFLICT")} ${object}: ${printable(`${manager} has set ${field}`)}`,
        );
    if (one.result === "failed") return [`${paint.bad("FAILED")} ${object}: ${printable(one.why)}`];
    const { result, differs } = one;
    return [
        ...(result === "unchanged" ? [] : [`${result} ${object}`]),
        ...(differs === undefined
            ? []
            : [`${paint.warn("DIFFERS")} ${object}: the cluster changed or dropped ${firstOf(differs)}`]),
    ];
}
