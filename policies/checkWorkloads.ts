import type { LiveFacts } from "./graph/live";
import { type ObjectName, liveResource, objectNameOf, resourcesOf } from "./graph/objects";
import { type GraphResource, controllerOf, kindOf } from "./graph/resource";
import { at, text } from "./graph/value";
import { isOperated } from "./graph/workloads";
import { type RuleConfiguration, drainerOf, entryOf } from "./rules/configuration";
import { EFFECTS, type Effect, type Finding } from "./rules/finding";
import { ADVICE, isMereAdvice } from "./rules/gate";
import { volumesOf, whyHarmless } from "./rules/localData";
import { type Check, type WorkloadText, evaluate } from "./rules/rule";
import { LIVE_RULES, PLAN_RULES, WORKLOAD_RULES } from "./rules/workloadRules";

export type { ObjectName } from "./graph/objects";

/** One violation of one rule by one object. */
export interface WorkloadFinding extends ObjectName {
    readonly rule: string;
    /** The rule, or the live rule that it supersedes, so that a plan and `doctor` give one problem one name. */
    readonly check: string;
    readonly level: "mandatory" | "advisory";
    readonly effect: Effect;
    /** The effect in a few words, without a full stop. */
    readonly heading: string;
    /** It is less likely than others with this effect. */
    readonly isGuess?: true;
    /** Empty without live facts. */
    readonly pods: readonly { readonly name: string; readonly node: string }[];
    /** The local volume that it concerns, as in an entry of `disposable`. */
    readonly volume?: string;
    readonly detail: string;
    readonly fix: string;
    /** What a quorate run does about it by itself; missing if a run has the same effect as `kubectl drain`. */
    readonly handled?: string;
}

/** A rule that could not be evaluated for an object. */
export interface SkippedCheck extends ObjectName {
    readonly rule: string;
    readonly why: string;
}

/** A local volume that holds no data, or that an annotation gives up. */
export interface ScratchVolume extends ObjectName {
    /** For example `emptyDir tmp at /tmp`. */
    readonly volume: string;
    readonly why: string;
}

/** The result of all workload rules. */
export interface WorkloadResult {
    /** Worst first. */
    readonly findings: readonly WorkloadFinding[];
    readonly exempted: readonly WorkloadFinding[];
    readonly notChecked: readonly SkippedCheck[];
    readonly scratch: readonly ScratchVolume[];
}

/** What a source knows besides the objects. */
export interface WorkloadOptions {
    readonly live?: LiveFacts | undefined;
    readonly configuration?: RuleConfiguration | undefined;
    /** Kinds that the source could not list, such as `PodDisruptionBudget`. Rules that need them are not checked. */
    readonly unreadKinds?: readonly string[] | undefined;
}

type WorkloadRule = Check & WorkloadText;

/**
 * Evaluates the workload rules. Pure, and loads no Pulumi package.
 * @param objects Kubernetes objects of any kinds, each with `apiVersion` and `kind`
 */
export function checkWorkloads(objects: readonly object[], options: WorkloadOptions = {}): WorkloadResult {
    const { live, configuration = {}, unreadKinds } = options;
    const resources = resourcesOf(objects, live, unreadKinds);
    const explained = new Map<string, Set<GraphResource>>();
    const results = [...WORKLOAD_RULES, ...(live === undefined ? [] : LIVE_RULES)].flatMap((rule) => {
        const entry = entryOf(rule.name, configuration);
        const { findings, exempted, skipped } = evaluate(rule, resources, entry);
        // Also if the rule is disabled or the object exempt: a live rule must not report the same problem instead.
        if (rule.supersedes !== undefined) explain(explained, rule.supersedes, [...findings, ...exempted]);
        if (entry.enforcementLevel === "disabled") return [];
        const describe = (all: readonly Finding[]): WorkloadFinding[] =>
            merged(
                rule,
                all
                    .filter(({ resource }) => !explained.get(rule.name)?.has(resource))
                    .map((each) => (live?.isUnmaintained ? { ...each, handled: undefined } : each)),
                configuration,
            );
        const notChecked = skipped.map(({ resource, why }) => ({ rule: rule.name, ...objectNameOf(resource), why }));
        return { findings: describe(findings), exempted: describe(exempted), notChecked };
    });
    return {
        findings: worstFirst(results.flatMap(({ findings }) => findings)),
        exempted: worstFirst(results.flatMap(({ exempted }) => exempted)),
        notChecked: results.flatMap(({ notChecked }) => notChecked),
        scratch: resources.flatMap(scratchOf),
    };
}

function scratchOf(resource: GraphResource): ScratchVolume[] {
    const reasons = new Map(volumesOf(resource).map((each) => [each.text, whyHarmless(each)]));
    return [...reasons].flatMap(([volume, why]) => (why ? { ...objectNameOf(resource), volume, why } : []));
}

/**
 * What a quorate run does to these pods, by rule and then in the order of the workloads. Exemptions do not apply,
 * because a plan must announce every loss and outage. Pure.
 */
export function checkPlannedDrain({ workloads }: LiveFacts): WorkloadFinding[] {
    const resources = workloads.map((workload) => liveResource(workload));
    return PLAN_RULES.flatMap((rule) => merged(rule, evaluate(rule, resources).findings));
}

function explain(explained: Map<string, Set<GraphResource>>, check: string, findings: readonly Finding[]): void {
    const known = explained.getOrInsert(check, new Set());
    // Many PDBs can share one list.
    for (const list of new Set(findings.map(({ resource, explains }) => explains ?? [resource])))
        for (const resource of list) known.add(resource);
}

/** One finding for each object, volume and fix. */
function merged(
    rule: WorkloadRule,
    findings: readonly Finding[],
    configuration?: RuleConfiguration,
): WorkloadFinding[] {
    const isAboutSpec = !LIVE_RULES.includes(rule);
    const alike = [...Map.groupBy(findings, ({ resource }) => resource).values()].flatMap((own) => [
        ...Map.groupBy(own, ({ fix, volume }) => `${volume} ${fix}`).values(),
    ]);
    return alike.flatMap((same) =>
        same.slice(0, 1).flatMap((first) => {
            const { resource, consequence = rule.consequence, fix = "", handled, volume } = first;
            const level = isMereAdvice(rule, first, drainerOf(configuration))
                ? (entryOf(ADVICE, configuration).enforcementLevel ?? "advisory")
                : (entryOf(rule.name, configuration).enforcementLevel ?? rule.level);
            if (level === "disabled") return [];
            const pods = new Set(same.flatMap((each) => each.pods ?? resource.live?.pods ?? []));
            const { namespace, workload } = objectNameOf(resource);
            return {
                rule: rule.name,
                check: rule.supersedes ?? rule.name,
                level: level === "advisory" ? level : "mandatory",
                effect: consequence.effect,
                heading: consequence.heading,
                namespace,
                workload,
                pods: [...pods].map(({ name, node }) => ({ name, node })),
                ...(volume !== undefined && { volume }),
                detail: [...new Set(same.map(({ detail }) => detail))].join("; "),
                fix: isAboutSpec ? throughOwner(resource, fix) : fix,
                ...(consequence.isGuess && { isGuess: true }),
                ...(handled !== undefined && { handled }),
            };
        }),
    );
}

/** An operator reverts a change to an object that it owns. */
function throughOwner(resource: GraphResource, fix: string): string {
    const owner = text(at(controllerOf(resource.properties), "kind"));
    const hasOwner = owner !== undefined && owner !== "CronJob";
    const kind = isOperated(resource) && at(resource.properties, "spec", "replicas") ? kindOf(resource) : undefined;
    return hasOwner || kind ? `${fix} (in the ${kind ?? owner} that manages it)` : fix;
}

/** Within one effect, first what is certain, what a run does not handle, what is mandatory, and what has state. */
function worstFirst(findings: readonly WorkloadFinding[]): WorkloadFinding[] {
    const rank = ({ effect, handled, level, workload, isGuess }: WorkloadFinding): number =>
        EFFECTS.indexOf(effect) * 16 +
        (isGuess ? 8 : 0) +
        (handled === undefined ? 0 : 4) +
        (level === "mandatory" ? 0 : 2) +
        (/^(?:Deployment|ReplicaSet|Job)\//.test(workload) ? 1 : 0);
    return findings.toSorted((one, other) => rank(one) - rank(other));
}
