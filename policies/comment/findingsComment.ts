import { NOT_CHECKED, resourcesIn } from "../engine/notChecked";
import type { Rule } from "../rules/rule";
import { type Preview, type Violation, previewOf } from "./previewOf";

/** GitHub refuses a longer comment. */
const LIMIT = 65_536;

const INCOMPLETE = "The preview failed before every rule was checked. Fix the error in the log of the preview.";
const NO_STATE = "changes of a running cluster: this stack has no state to compare with";

/** Headings by enforcement level, in the order of the comment. */
const LEVELS = { mandatory: "Must be fixed", advisory: "Should be considered" };
const OPERATIONS = ["create", "update", "replace", "delete"];

/** A paragraph of Markdown, and the list of plain texts below it. */
interface Block {
    readonly lead: string;
    readonly items?: readonly string[];
}

/**
 * The results of previews as one Markdown comment for a pull request. If that is too long, the longest lists are cut.
 * @param eventLogs the output of `pulumi preview --event-log`, by stack
 * @param rules the pack's rules, for links to their sources
 */
export function findingsComment(eventLogs: ReadonlyMap<string, string>, rules: readonly Rule[]): string {
    const blocks = [...eventLogs].flatMap(([stack, log]) =>
        blocksOf(eventLogs.size > 1 ? `, stack ${escaped(stack)}` : "", previewOf(log), rules),
    );
    let shown = Math.max(...blocks.map(({ items = [] }) => items.length));
    for (; ; shown = Math.floor(shown * 0.75)) {
        const comment = `${blocks.map((block) => markdown(block, shown)).join("\n\n")}\n`;
        if (Buffer.byteLength(comment) <= LIMIT || shown === 0) return comment.slice(0, LIMIT);
    }
}

function blocksOf(stack: string, preview: Preview, rules: readonly Rule[]): Block[] {
    const { violations, refusals, isComplete, isNew, changes } = preview;
    const title = `### Policy pack quorate-ha${stack}`;
    const skipped = [...(isNew ? [NO_STATE] : []), ...textsOf(violations.filter(({ rule }) => rule === NOT_CHECKED))];
    const levels = Object.entries(LEVELS).flatMap(([level, heading]) => {
        const found = violations.filter((each) => each.level === level && each.rule !== NOT_CHECKED);
        return found.length === 0 ? [] : { level, heading, found };
    });
    const details = [
        ...levels.flatMap(({ heading, found }) => [{ lead: `#### ${heading}` }, ...byRule(found, rules)]),
        ...(skipped.length > 0 ? [{ lead: "#### Not checked", items: skipped }] : []),
    ];
    if (refusals.length > 0) {
        return [
            { lead: `${title}: refused\n\nThe preview stopped, so the rest was not checked.`, items: refusals },
            ...details,
        ];
    }
    if (!isComplete) return [{ lead: `${title}: incomplete check\n\n${INCOMPLETE}` }, ...details];
    const counts = levels.map(({ level, found }) => `${found.length} ${level}`).join(", ") || "no";
    const plural = levels.flatMap(({ found }) => found).length === 1 ? "" : "s";
    const unchecked = skipped.reduce((sum, text) => sum + resourcesIn(text), 0);
    const changed = OPERATIONS.flatMap((operation) =>
        changes[operation] === undefined ? [] : `${changes[operation]} to ${operation}`,
    );
    return [
        { lead: `${title}: ${counts} finding${plural}; ${unchecked} not checked` },
        ...(isNew || changed.length === 0 ? [] : [{ lead: `Resources: ${changed.join(", ")}.` }]),
        ...details,
    ];
}

function byRule(violations: readonly Violation[], rules: readonly Rule[]): Block[] {
    return [...Map.groupBy(violations, ({ rule }) => rule)].map(([name, found]) => {
        const url = rules.find((rule) => rule.name === name)?.source.url;
        const label = url === undefined ? escaped(name) : `[${name}](${url})`;
        return { lead: `**${label}** (${found.length})`, items: textsOf(found) };
    });
}

function textsOf(violations: readonly Violation[]): string[] {
    return violations.map(({ text }) => text);
}

function markdown({ lead, items = [] }: Block, shown: number): string {
    const lines = items.slice(0, shown).map((item) => `- ${escaped(item)}`);
    if (items.length > shown) lines.push(`- and ${items.length - shown} more, in the log of the preview`);
    return lines.length === 0 ? lead : `${lead}\n\n${lines.join("\n")}`;
}

/** Escapes Markdown, so that a finding cannot add formatting, a link or a user mention. */
function escaped(text: string): string {
    return text.replace(/[\\`*_{}[\]<>|#~&$]|:(?=\/\/)|(?<=www)\./g, "\\$&").replaceAll("@", "@<!-- -->");
}
