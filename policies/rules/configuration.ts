/** `remediate` counts as `mandatory` outside a Pulumi run. */
export type EnforcementLevel = "advisory" | "mandatory" | "remediate" | "disabled";

/** One rule's entry: its level, its exemptions and its settings. */
export interface RuleOptions {
    readonly enforcementLevel?: EnforcementLevel;
    /** The objects that the rule does not report, as `namespace/name`. `*` matches any characters. */
    readonly exempt?: readonly string[];
    readonly [setting: string]: number | string | readonly string[] | undefined;
}

/** The content of the file for `pulumi preview --policy-pack-config`: entries by rule name, or for `all`. */
export type RuleConfiguration = Readonly<Record<string, EnforcementLevel | RuleOptions>>;
