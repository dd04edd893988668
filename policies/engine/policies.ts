import type {
    PolicyConfigSchema,
    ReportViolation,
    ResourceValidationPolicy,
    StackValidationPolicy,
} from "@pulumi/policy";
import type { Finding } from "../rules/finding";
import { ADVICE, DRAINERS, DRAINS, type Drainer, isMereAdvice } from "../rules/gate";
import {
    type Change,
    type Check,
    type Evaluation,
    type ResourceRule,
    type Rule,
    type Settings,
    type StackRule,
    evaluate,
} from "../rules/rule";
import { type SkippedRule, notCheckedPolicy } from "./notChecked";
import { plainProperties } from "./plainProperties";
import { PreviewResources } from "./previewResources";

/** What the policies of one preview share. */
interface Shared {
    readonly resources: PreviewResources;
    readonly skips: SkippedRule[];
    readonly advice: Pick<Finding, "resource" | "message">[];
    drainer?: Drainer | undefined;
}

/** The pack sees no cluster file, and no other stack. */
const CONSENT = " (the pack does not read `disposable`, so also exempt the object from this rule)";

/** Adapts the rules to the policy SDK, with policies for what they share. The SDK runs policies in their order. */
export function policiesOf(rules: readonly Rule[]): (ResourceValidationPolicy | StackValidationPolicy)[] {
    const shared: Shared = { resources: new PreviewResources(), skips: [], advice: [] };
    return [
        drainsPolicy(shared),
        ...rules.map((rule) => (rule.scope === "resource" ? resourcePolicy(rule, shared) : stackPolicy(rule, shared))),
        advicePolicy(shared),
        notCheckedPolicy(shared.skips),
    ];
}

/**
 * A rule that needs a running cluster, and so checks nothing in a preview. Pulumi rejects a configuration that names a
 * policy which the pack lacks, and `quorate doctor` reads the same file.
 */
export function configuredOnly({ name, settings }: Check): StackValidationPolicy {
    return {
        name,
        description: "Only `quorate doctor` can check this, on a running cluster.",
        enforcementLevel: "disabled",
        configSchema: configSchema(settings),
        validateStack() {},
    };
}

/** Pulumi gives a policy only its own settings, so this one passes its setting on. */
function drainsPolicy(shared: Shared): ResourceValidationPolicy {
    return {
        name: DRAINS,
        description: "Says who drains the cluster's nodes. With quorate, what a run handles is only advice.",
        enforcementLevel: "advisory",
        configSchema: { properties: { by: { type: "string", enum: [...DRAINERS], default: DRAINERS[0] } } },
        validateResource(args) {
            shared.drainer = args.getConfig<{ by?: Drainer }>().by;
        },
    };
}

function advicePolicy({ advice }: Shared): StackValidationPolicy {
    return {
        name: ADVICE,
        description: "Findings of mandatory rules that would hurt nobody in this cluster.",
        enforcementLevel: "advisory",
        severity: "low",
        validateStack(_, report) {
            for (const { resource, message } of advice.splice(0)) report(message, resource.urn);
        },
    };
}

/** Reports a rule's findings, and keeps mere advice and skipped checks for their own policies. */
function record(rule: Rule, { findings, skipped }: Evaluation, shared: Shared, report: ReportViolation): void {
    for (const finding of findings) {
        const { resource, message, handled } = finding;
        if (isMereAdvice(rule, finding, shared.drainer)) {
            const why = handled === undefined ? "" : `. Handled by quorate: ${handled}`;
            shared.advice.push({ resource, message: `${message}${why} (${rule.name})` });
        } else report(message + (rule.consequence?.effect.startsWith("loses-") ? CONSENT : ""), resource.urn);
    }
    for (const skip of skipped) shared.skips.push({ ...skip, rule: rule.name });
}

function resourcePolicy(rule: ResourceRule, shared: Shared): ResourceValidationPolicy {
    const [{ remedy }, { resources }] = [rule, shared];
    return {
        ...description(rule),
        async validateResource(args, report) {
            resources.remember(args);
            if (!rule.concerns(args)) return;
            record(rule, evaluate(rule, [await resources.read(args)], args.getConfig()), shared, report);
        },
        ...(remedy && {
            async remediateResource(args) {
                if (!rule.concerns(args)) return undefined;
                const changes = remedy(await plainProperties(args.props));
                for (const change of changes) write(args.props, change);
                return changes.length === 0 ? undefined : args.props;
            },
        }),
    };
}

function stackPolicy(rule: StackRule, shared: Shared): StackValidationPolicy {
    return {
        ...description(rule),
        async validateStack(args, report) {
            // Sorted, because the engine's order differs from run to run.
            const sorted = args.resources
                .filter((resource) => rule.concerns(resource))
                .toSorted((one, other) => (one.urn < other.urn ? -1 : 1));
            const all = await Promise.all(sorted.map((resource) => shared.resources.read(resource)));
            record(rule, evaluate(rule, all, args.getConfig()), shared, report);
        },
    };
}

function description(rule: Rule) {
    return {
        name: rule.name,
        description: rule.wants,
        enforcementLevel: rule.level,
        severity: rule.severity,
        remediationSteps: rule.advice,
        url: rule.source.url,
        configSchema: configSchema(rule.settings),
    };
}

function configSchema(settings: Settings): PolicyConfigSchema {
    const thresholds = Object.entries(settings).map(
        ([name, { default: byDefault, minimum, means }]) =>
            [name, { type: "integer", default: byDefault, minimum, description: means }] as const,
    );
    return { properties: { ...Object.fromEntries(thresholds), exempt: { type: "array", items: { type: "string" } } } };
}

/** Writes through the SDK's proxies, which keep secrets secret and unknown values as they are. */
function write(properties: object, { path, value }: Change): void {
    const parent = path.slice(0, -1).reduce<object>((inner, key) => Reflect.get(inner, key) as object, properties);
    Reflect.set(parent, path.at(-1) ?? "", value);
}
