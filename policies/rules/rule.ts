import type { GraphResource, Typed } from "../graph/resource";
import { type Value, hasUnknown } from "../graph/value";
import { exemptionTest } from "./exemptions";
import { type Consequence, type Finding, type Skip, UNKNOWN_VALUES, type Verdict } from "./finding";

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

/** A rule's entry in the policy configuration. */
export interface RuleOptions {
    /** The objects that the rule does not report, as `namespace/name`. `*` matches any characters. */
    readonly exempt?: readonly string[];
    readonly [setting: string]: number | string | readonly string[] | undefined;
}

interface CheckBase<S extends Settings> {
    /** The name in the policy configuration and in findings. It never changes. */
    readonly name: string;
    /** The live rule that would report the same problem again, and so skips the objects that this rule finds. */
    readonly supersedes?: string;
    /**
     * The default level: mandatory if a violation can lose the cluster, data or requests during planned maintenance, and
     * advisory if it only makes that more likely.
     */
    readonly level: "mandatory" | "advisory";
    readonly settings: S;
    /** Whether the rule reads resources of the type; it is given no others. */
    concerns(resource: Typed): boolean;
    /** The values that the rule depends on. If any part of them is unknown, the resource counts as not checked. */
    reads?(resource: GraphResource): Value;
}

interface ResourceCheck<S extends Settings> extends CheckBase<S> {
    readonly scope: "resource";
    check(resource: GraphResource, settings: SettingValues<S>): readonly Verdict[];
}

interface StackCheck<S extends Settings> extends CheckBase<S> {
    readonly scope: "stack";
    check(resources: readonly GraphResource[], settings: SettingValues<S>): readonly Verdict[];
}

/** What {@link evaluate} needs of a rule. */
export type Check = ResourceCheck<Settings> | StackCheck<Settings>;

/** What a rule on Kubernetes objects adds for `doctor` and for plans. */
export interface WorkloadText {
    readonly consequence: Consequence;
}

interface RuleText {
    /** The requirement, as a sentence. */
    readonly wants: string;
    /** What goes wrong if it is violated. */
    readonly why: string;
    /** The evidence for the rule. */
    readonly source: { readonly title: string; readonly url: string };
    /** What to do about a finding. */
    readonly advice: string;
    readonly severity: "low" | "medium" | "high" | "critical";
    /** By default, a violation does not affect a drain. */
    readonly consequence?: Consequence;
}

/** Validates each resource on its own, before the engine changes it. */
export interface ResourceRule<S extends Settings = Settings> extends ResourceCheck<S>, RuleText {
    /** A safe fix for the findings. Applied only at level `remediate`. */
    remedy?(properties: Value): readonly Change[];
}

/** Validates resources against each other, at the end of a preview or update. */
export interface StackRule<S extends Settings = Settings> extends StackCheck<S>, RuleText {}

/** One rule of the pack. */
export type Rule = ResourceRule | StackRule;

/** A rule as it is written. Most rules have no settings. */
type Definition<R, S> = Omit<R, "scope" | "settings"> & { readonly settings?: S };

/** Defines a rule about single resources, with typed settings. */
export function resourceRule<S extends Settings>(rule: Definition<ResourceRule<S>, S>): ResourceRule<S> & WorkloadText {
    return { scope: "resource", settings: {} as S, consequence: riskOf(rule), ...rule };
}

/** Defines a rule about a whole stack, with typed settings. */
export function stackRule<S extends Settings>(rule: Definition<StackRule<S>, S>): StackRule<S> & WorkloadText {
    return { scope: "stack", settings: {} as S, consequence: riskOf(rule), ...rule };
}

/** What one rule says about a stack. */
export interface Evaluation {
    readonly findings: readonly Finding[];
    readonly exempted: readonly Finding[];
    /** At most one for each resource, and none for an exempt one. */
    readonly skipped: readonly Skip[];
}

/** Runs a rule on a stack, with defaults for the settings that are not configured. */
export function evaluate(rule: Check, resources: readonly GraphResource[], options: RuleOptions = {}): Evaluation {
    const settings = Object.fromEntries(
        Object.entries(rule.settings).map(([name, setting]) => [name, Number(options[name] ?? setting.default)]),
    );
    const concerned = resources.filter((resource) => rule.concerns(resource));
    const verdicts =
        rule.scope === "stack"
            ? rule.check(concerned, settings)
            : concerned.flatMap((resource) => rule.check(resource, settings));
    const isExempt = exemptionTest(rule.name, options.exempt ?? []);
    const found = Map.groupBy(
        verdicts.filter((each) => "message" in each),
        ({ resource }) => isExempt(resource),
    );
    const skips = [
        ...concerned
            .filter((each) => hasUnknown(rule.reads?.(each)))
            .map((resource) => ({ resource, why: UNKNOWN_VALUES })),
        ...verdicts.filter((each) => "why" in each),
    ].filter(({ resource }) => !resource.isUnread && !isExempt(resource));
    return {
        findings: found.get(false) ?? [],
        exempted: found.get(true) ?? [],
        skipped: [...new Map(skips.map((skip) => [skip.resource, skip])).values()],
    };
}

function riskOf({ wants }: RuleText): Consequence {
    return { effect: "risk", heading: wants.replace(/\.$/, "") };
}
