import { z } from "zod";
import { ADVICE, DRAINERS, DRAINS, type Drainer } from "./gate";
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

/** A rule's entry, with the level for `all` unless it has its own. */
export function entryOf(name: string, configuration: RuleConfiguration = {}): RuleEntry {
    const [all, own] = [configuration["all"], configuration[name]].map((entry) =>
        typeof entry === "string" ? { enforcementLevel: entry } : entry,
    );
    return { ...all, ...own };
}

/** Who drains the nodes. Pulumi does not show the pack the settings of a disabled policy. */
export function drainerOf(configuration: RuleConfiguration | undefined): Drainer {
    const { enforcementLevel, by } = entryOf(DRAINS, configuration);
    return by === "quorate" && enforcementLevel !== "disabled" ? by : "kubectl";
}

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
    const general = { all: entry({}), [ADVICE]: entry({}), [DRAINS]: entry({ by: z.enum(DRAINERS).optional() }) };
    const result = z.strictObject({ ...general, ...Object.fromEntries([...rules, ...others]) }).safeParse(json);
    if (result.success) return result.data as RuleConfiguration;
    throw new Error(
        result.error.issues.map(({ path, message }) => [path.join("."), message].filter(Boolean).join(": ")).join("; "),
    );
}
