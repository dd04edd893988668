import { cutTo } from "../base/cutTo";
import { printable } from "../base/printable";
import { verbatim } from "../base/verbatim";
import type { AvailabilityGap } from "../ports/gaps";
import { plural } from "../report/availability/words";
import { gapsText } from "../report/gapsText";
import type { Paint } from "../report/paint";
import type { Diagnosis } from "./diagnosis";

const MAX_COLUMNS = 400;
const MAX_AFFECTED = 5;

/** The findings and then the gaps, for a terminal, without a final newline. */
export function doctorText(
    findings: readonly Diagnosis[],
    paint: Paint,
    outOfService: readonly string[] = [],
    gaps: readonly AvailabilityGap[] = [],
): string {
    const skipped = outOfService.length === 0 ? "" : `Skipped, out of service: ${outOfService.join(", ")}\n\n`;
    const warning = gaps.length === 0 ? "" : `\n\nWarning: requests can fail during maintenance.\n\n${gapsText(gaps)}`;
    if (findings.length === 0)
        return skipped + (warning === "" ? "No problem found." : `Nothing is failing now.${warning}`);
    const blocks = numbered(findings, paint);
    return skipped + [...blocks, `${plural(findings.length, "finding")}; causes come first.`].join("\n\n") + warning;
}

/** Risks that account for no symptom, with a newline before and after; empty if there are none. */
export function warningsText(warnings: readonly Diagnosis[], paint: Paint): string {
    return warnings.length === 0 ? "" : `\nWarnings:\n\n${numbered(warnings, paint).join("\n\n")}\n`;
}

/** One block of lines for each finding. */
export function numbered(findings: readonly Diagnosis[], paint: Paint): string[] {
    const quoted = (text: string) => cutTo(printable(text.replace(/\s+/g, " ")), MAX_COLUMNS);
    const field = (name: string, lines: readonly string[]) =>
        lines.map((line, index) => `   ${paint.faint((index === 0 ? `${name}:` : "").padEnd(9))} ${quoted(line)}`);
    return findings.map(({ subject, cause, evidence, log = [], affects, next }, index) => {
        const more = affects.length > MAX_AFFECTED ? ` and ${affects.length - MAX_AFFECTED} more` : "";
        return [
            paint.title(`${index + 1}. ${quoted(subject)}: ${quoted(cause)}`),
            ...field("Evidence", evidence.map(verbatim)),
            ...field("Log", log.map(verbatim)),
            ...field("Affects", affects.length === 0 ? [] : [affects.slice(0, MAX_AFFECTED).join(", ") + more]),
            ...field("Next", [next]),
        ].join("\n");
    });
}
