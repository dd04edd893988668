import type { GraphResource, Typed } from "../graph/resource";
import type { Value } from "../graph/value";

/** One violation of a rule. */
export interface Finding {
    readonly resource: GraphResource;
    /** The object, the wrong value, and the fix. Never contains a secret. */
    readonly message: string;
}

/** A threshold that users may set in the policy configuration; all are whole numbers. */
export interface Setting {
    readonly default: number;
    readonly minimum: number;
    /** A description, with the unit. */
    readonly means: string;
}

/** Settings by their names in the policy configuration. */
export type Settings = Readonly<Record<string, Setting>>;
/** The numbers that a check is given, one for each setting. */
export type SettingValues<S extends Settings> = { readonly [K in keyof S]: number };

/** A property that a remediation writes. */
export interface Change {
    readonly path: readonly string[];
    readonly value: string | number | boolean;
}

interface RuleText<S extends Settings> {
    /** The name in the policy configuration and in findings. It never changes. */
    readonly name: string;
    /** The requirement, as a sentence. */
    readonly wants: string;
    /** What goes wrong if it is violated. */
    readonly why: string;
    /** The evidence for the rule. */
    readonly source: { readonly title: string; readonly url: string };
    /** What to do about a finding. */
    readonly advice: string;
    /**
     * The default level: mandatory if a violation can lose the cluster or drop requests during planned maintenance, and
     * advisory if it only makes that more likely.
     */
    readonly level: "mandatory" | "advisory";
    readonly severity: "low" | "medium" | "high" | "critical";
    readonly settings: S;
}

/** Validates each resource on its own, before the engine changes it. */
export interface ResourceRule<S extends Settings = Settings> extends RuleText<S> {
    readonly scope: "resource";
    /** Whether the rule applies to resources of this type. */
    concerns(resource: Typed): boolean;
    check(resource: GraphResource, settings: SettingValues<S>): readonly Finding[];
    /** A safe fix for the findings. Applied only at level `remediate`. */
    remedy?(properties: Value): readonly Change[];
}

/** Validates resources against each other, at the end of a preview or update. */
export interface StackRule<S extends Settings = Settings> extends RuleText<S> {
    readonly scope: "stack";
    /** Whether the rule reads resources of the type; it is given no others. */
    concerns(resource: Typed): boolean;
    check(resources: readonly GraphResource[], settings: SettingValues<S>): readonly Finding[];
}

/** One rule of the pack. */
export type Rule = ResourceRule | StackRule;

/** Defines a rule about single resources, with typed settings. */
export function resourceRule<S extends Settings>(rule: Omit<ResourceRule<S>, "scope">): ResourceRule<S> {
    return { scope: "resource", ...rule };
}

/** Defines a rule about a whole stack, with typed settings. */
export function stackRule<S extends Settings>(rule: Omit<StackRule<S>, "scope">): StackRule<S> {
    return { scope: "stack", ...rule };
}

/** Runs a rule on a stack, with defaults for the settings that are not configured. */
export function findingsOf(
    rule: Rule,
    resources: readonly GraphResource[],
    configured: Readonly<Record<string, number>> = {},
): readonly Finding[] {
    const settings = { ...defaultsOf(rule.settings), ...configured };
    const concerned = resources.filter((resource) => rule.concerns(resource));
    return rule.scope === "stack"
        ? rule.check(concerned, settings)
        : concerned.flatMap((resource) => rule.check(resource, settings));
}

function defaultsOf(settings: Settings): Record<string, number> {
    return Object.fromEntries(Object.entries(settings).map(([name, setting]) => [name, setting.default]));
}
