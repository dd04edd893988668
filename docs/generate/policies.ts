import { RULES } from "../../policies/rules/rules";
import { rulesTable } from "../../policies/rulesTable";
import { head } from "./markdown";

/** The reference of the policy pack's rules. */
export function policiesPage(): string {
    return [
        head("Rules of the policy pack"),
        "[Check a stack with the policy pack](../guide/policies.md) explains how to use the rules.",
        rulesTable(RULES),
    ].join("\n\n");
}
