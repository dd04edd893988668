import type { Rule } from "../rules/rule";

interface PolicyEvent {
    readonly policyName: string;
    readonly enforcementLevel: string;
    /** The rule's description on the first line, and the finding below. */
    readonly message: string;
}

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
    const findings = policyEvents(eventLog);
    const listed = SECTIONS.map((section) => ({
        ...section,
        found: findings.filter(({ enforcementLevel }) => enforcementLevel === section.level),
    })).filter(({ found }) => found.length > 0);
    const counts = listed.map(({ level, found }) => `${found.length} ${level}`).join(", ");
    return [
        `### Policy pack quorate-ha: ${counts === "" ? "no" : counts} finding${findings.length === 1 ? "" : "s"}`,
        ...listed.flatMap(({ heading, found }) => [
            "",
            `**${heading}**`,
            "",
            ...found.map((finding) => `- ${escaped(findingText(finding))} (${ruleLink(finding, rules)})`),
        ]),
        "",
    ].join("\n");
}

function policyEvents(eventLog: string): readonly PolicyEvent[] {
    const lines = eventLog.split("\n").filter((line) => line.includes('"policyEvent"'));
    return lines
        .map((line) => (JSON.parse(line) as { policyEvent?: PolicyEvent }).policyEvent)
        .filter((event) => event !== undefined);
}

/** The finding, without the rule's description and the engine's colour markers. */
function findingText({ message }: PolicyEvent): string {
    const [, ...found] = message
        .replace(/<\{%.*?%\}>/g, "")
        .trim()
        .split("\n");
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
