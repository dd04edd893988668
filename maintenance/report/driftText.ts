import { cutTo } from "../base/cutTo";
import { printable } from "../base/printable";
import type { Drift } from "../ports/recoveryPorts";
import type { Paint } from "./paint";
import { verbatim } from "../base/verbatim";

const MAX_CHANGES = 20;
const MAX_COLUMNS = 200;
const IN_CLUSTER: readonly Drift["kind"][] = ["object", "taint", "node"];

/** Differences by host, without a final newline. */
export function driftText(drift: readonly Drift[], paint: Paint): string {
    const places = Map.groupBy(drift, ({ kind, host }) =>
        IN_CLUSTER.includes(kind) ? "In the cluster" : `On ${host}`,
    );
    return [...places]
        .flatMap(([place, own]) => [paint.title(printable(place)), ...own.flatMap((each) => lines(each, paint))])
        .join("\n");
}

function lines({ kind, name, summary, changes }: Drift, paint: Paint): string[] {
    const noun = { object: "", taint: "node " }[kind as string] ?? `${kind} `;
    const shown = changes.slice(0, MAX_CHANGES).map((change) => verbatim(cutTo(printable(change), MAX_COLUMNS)));
    return [
        printable(`  ${noun}${name} ${summary}`),
        ...shown.map((change) => `      ${(change.startsWith("-") ? paint.bad : paint.good)(change)}`),
        ...(changes.length > MAX_CHANGES ? [`      and ${changes.length - MAX_CHANGES} more lines`] : []),
    ];
}
