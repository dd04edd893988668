import type { LiveFacts } from "./graph/live";
import type { GraphResource } from "./graph/resource";
import { type Value, at, text } from "./graph/value";
import type { RuleConfiguration } from "./rules/configuration";
import { findingsOf } from "./rules/rule";
import { RULES } from "./rules/rules";

/** What `kubectl drain` does to a workload, worst first. `risk`: no drain is known to fail because of it. */
export const EFFECTS = [
    "blocks-drain",
    "not-replaced",
    "loses-data",
    "loses-work",
    "down",
    "fails-requests",
    "degraded",
    "unknown",
    "risk",
] as const;

/** One of {@link EFFECTS}. */
export type Effect = (typeof EFFECTS)[number];

/** A Kubernetes object's identity in a result. */
export interface ObjectName {
    /** Empty for a Node. */
    readonly namespace: string;
    /** `Kind/name`. */
    readonly workload: string;
}

/** One violation of one rule by one object. */
export interface WorkloadFinding extends ObjectName {
    readonly rule: string;
    /** The kind of problem, which several rules may share: `single-pods` for the rule `replicas`. */
    readonly check: string;
    readonly level: "mandatory" | "advisory";
    readonly effect: Effect;
    /** The effect in a few words, without a full stop. */
    readonly heading: string;
    /** Empty without live facts. */
    readonly pods: readonly { readonly name: string; readonly node: string }[];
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

/** The result of all workload rules. */
export interface WorkloadResult {
    /** Worst first. */
    readonly findings: readonly WorkloadFinding[];
    readonly exempted: readonly WorkloadFinding[];
    readonly notChecked: readonly SkippedCheck[];
}

/** What a source knows besides the objects. */
export interface WorkloadOptions {
    readonly live?: LiveFacts | undefined;
    readonly configuration?: RuleConfiguration | undefined;
    /** Kinds that the source could not list, such as `PodDisruptionBudget`. Rules that need them are not checked. */
    readonly unreadKinds?: readonly string[] | undefined;
}

/**
 * Evaluates the workload rules. Pure, and loads no Pulumi package.
 * @param objects Kubernetes objects of any kinds, each with `apiVersion` and `kind`
 */
export function checkWorkloads(objects: readonly object[], _options: WorkloadOptions = {}): WorkloadResult {
    const resources = objects.map(resourceOf);
    const findings = RULES.flatMap((rule) =>
        findingsOf(rule, resources).map(({ resource, message }): WorkloadFinding => {
            const [, detail = message, fix = rule.advice] = /^\S+ \S+ (.*); (.*)$/.exec(message) ?? [];
            return {
                ...{ rule: rule.name, check: rule.name, level: rule.level, effect: "risk", heading: rule.wants },
                namespace: text(at(resource.properties, "metadata", "namespace")) ?? "default",
                workload: `${resource.type.split(":").at(-1)}/${resource.name}`,
                ...{ pods: [], detail, fix },
            };
        }),
    );
    return { findings, exempted: [], notChecked: [] };
}

function resourceOf(object: object, index: number): GraphResource {
    const properties = object as Value;
    const version = text(at(properties, "apiVersion")) ?? "";
    const type = `kubernetes:${version.includes("/") ? "" : "core/"}${version}:${text(at(properties, "kind"))}`;
    const name = text(at(properties, "metadata", "name")) ?? "";
    return { urn: String(index), type, name, properties, protect: false, deleteBeforeReplace: false };
}
