import { z } from "zod";
import type { RuleOptions } from "./rule";
import { LIVE_RULES, WORKLOAD_RULES } from "./workloadRules";

const LEVELS = ["advisory", "mandatory", "remediate", "disabled"] as const;

/** `remediate` counts as `mandatory` outside a Pulumi run. */
export type EnforcementLevel = (typeof LEVELS)[number];

/** One rule's entry: its level, its exemptions and its settings. */
export type RuleEntry = RuleOptions & { readonly enforcementLevel?: EnforcementLevel };

/** The content of the file for `pulumi preview --policy-pack-config`: entries by rule name, or for `all`. */
export type RuleConfiguration = Readonly<Record<string, EnforcementLevel | RuleEntry>>;

/** The pack's other rules, which the same file configures. Their modules load the host scripts' renderers. */
export const CLUSTER_RULE_NAMES: readonly string[] = [
    "host-key-pinned",
    "no-secret-in-command-text",
    "no-delete-with-triggers",
    "etcd-protected",
    "odd-etcd",
    "two-load-balancers",
    "api-readiness-check",
    "shutdown-outlasts-checks",
    "node-patience",
];

/** Validates the content of a policy configuration file. @throws an Error that names each wrong key */
export function parseRuleConfiguration(json: unknown): RuleConfiguration {
    const level = z.enum(LEVELS);
    const entry = (shape: z.ZodRawShape): z.ZodType =>
        z
            .preprocess(
                (value) => (typeof value === "string" ? { enforcementLevel: value } : value),
                z.strictObject({ enforcementLevel: level.optional(), ...shape }),
            )
            .optional();
    const exempt = z.array(z.string().regex(/^(?:\*|[^/\s]*\/[^/\s]+)$/, "must be namespace/name, such as shop/web"));
    const rules = [...WORKLOAD_RULES, ...LIVE_RULES].map(({ name, settings }) => {
        const numbers = Object.entries(settings).map(([key, { minimum }]) => [key, z.int().min(minimum).optional()]);
        return [name, entry({ exempt: exempt.optional(), ...Object.fromEntries(numbers) })];
    });
    const others = [...CLUSTER_RULE_NAMES, "not-checked"].map((name) => [name, z.unknown().optional()]);
    const result = z.strictObject({ all: entry({}), ...Object.fromEntries([...rules, ...others]) }).safeParse(json);
    if (result.success) return result.data as RuleConfiguration;
    throw new Error(
        result.error.issues.map(({ path, message }) => [path.join("."), message].filter(Boolean).join(": ")).join("; "),
    );
}
