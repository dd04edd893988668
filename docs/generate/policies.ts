import type { Rule } from "../../policies/rules/rule";
import { RULES } from "../../policies/rules/rules";
import { code, head, table } from "./markdown";

/** The reference of the policy pack's rules. */
export function policiesPage(): string {
    return [
        head("Rules of the policy pack"),
        "[Check a stack with the policy pack](../guide/policies.md) explains how to use the rules.",
        rulesTable(RULES),
    ].join("\n\n");
}

/** The rules as a Markdown table. */
export function rulesTable(rules: readonly Rule[]): string {
    return table(["Rule", "Level", "Requirement", "Why", "Settings"], rules.map(row));
}

function row(rule: Rule): string[] {
    const hasRemedy = rule.scope === "resource" && rule.remedy !== undefined;
    const settings = Object.entries(rule.settings).map(
        ([name, { default: byDefault, means }]) => `${code(name)}: ${byDefault} (${means})`,
    );
    return [
        code(rule.name),
        hasRemedy ? `${rule.level}, can remediate` : rule.level,
        rule.wants,
        `${rule.why} [${rule.source.title}](${rule.source.url})`,
        settings.join("; "),
    ];
}
