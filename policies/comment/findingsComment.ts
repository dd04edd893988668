import { stripVTControlCharacters } from "node:util";
import type { Rule } from "../rules/rule";

interface PolicyEvent {
    readonly policyName: string;
    readonly enforcementLevel: string;
    /** The rule's description on the first line, and the finding below. */
    readonly message: string;
}

interface EngineEvent {
    readonly policyEvent?: PolicyEvent;
    readonly diagnosticEvent?: { readonly severity: string; readonly message: string };
    readonly summaryEvent?: object;
}

/** Does not quote the error, which may contain a secret. */
const INCOMPLETE = "The preview failed before every rule was checked. Fix the error in the log of the preview.";

/** Headings by enforcement level, in the order of the comment. */
const SECTIONS: readonly { readonly level: string; readonly heading: string }[] = [
    { level: "mandatory", heading: "Must be fixed" },
    { level: "advisory", heading: "Should be considered" },
];

/**
 * The findings of a preview as a Markdown comment for a pull request.
 * @param eventLog the output of `pulumi preview --event-log`: one JSON engine event per line
 * @param rules the pack's rules, for links to their sources
 */
export function findingsComment(eventLog: string, rules: readonly Rule[]): string {
    const events = engineEvents(eventLog);
    const findings = events.flatMap(({ policyEvent }) => policyEvent ?? []);
    const listed = SECTIONS.map((section) => ({
        ...section,
        found: findings.filter(({ enforcementLevel }) => enforcementLevel === section.level),
    })).filter(({ found }) => found.length > 0);
    const counts = listed.map(({ level, found }) => `${found.length} ${level}`).join(", ");
    const total = `${counts === "" ? "no" : counts} finding${findings.length === 1 ? "" : "s"}`;
    return [
        `### Policy pack quorate-ha: ${isComplete(events) ? total : `incomplete check\n\n${INCOMPLETE}`}`,
        ...listed.flatMap(({ heading, found }) => [
            "",
            `**${heading}**`,
            "",
            ...found.map((finding) => `- ${escaped(findingText(finding))} (${ruleLink(finding, rules)})`),
        ]),
        "",
    ].join("\n");
}

function engineEvents(eventLog: string): readonly EngineEvent[] {
    const lines = eventLog.split("\n").filter((line) => /"(policy|diagnostic|summary)Event"/.test(line));
    return lines.map((line) => JSON.parse(line) as EngineEvent);
}

/** Whether the preview finished without an error, other than the one with which it reports a mandatory finding. */
function isComplete(events: readonly EngineEvent[]): boolean {
    const isBlocked = events.some(({ policyEvent }) => policyEvent?.enforcementLevel === "mandatory");
    const errors = events
        .flatMap(({ diagnosticEvent }) => diagnosticEvent ?? [])
        .filter(({ severity }) => severity === "error");
    return (
        events.some(({ summaryEvent }) => summaryEvent !== undefined) &&
        errors.every(({ message }) => isBlocked && withoutColours(message).trim() === "preview failed")
    );
}

function withoutColours(message: string): string {
    return stripVTControlCharacters(message).replace(/<\{%.*?%\}>/g, "");
}

/** The finding, without the rule's description and the engine's colour markers. */
function findingText({ message }: PolicyEvent): string {
    const [, ...found] = withoutColours(message).trim().split("\n");
    return found.length === 0 ? message.trim() : found.join(" ");
}

function ruleLink({ policyName }: PolicyEvent, rules: readonly Rule[]): string {
    const source = rules.find(({ name }) => name === policyName)?.source;
    return source === undefined ? `\`${policyName}\`` : `[${policyName}](${source.url})`;
}

/** Escapes Markdown, so that a finding cannot add formatting, a link or a user mention. */
function escaped(text: string): string {
    return text.replace(/[\\`*_{}[\]<>|#~]/g, "\\$&").replaceAll("@", "@<!-- -->");
}
