import type { PolicyConfigSchema, ResourceValidationPolicy, StackValidationPolicy } from "@pulumi/policy";
import {
    type Change,
    type Check,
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
}

/** Adapts the rules to the policy SDK, and adds the policy that reports what they could not check. */
export function policiesOf(rules: readonly Rule[]): (ResourceValidationPolicy | StackValidationPolicy)[] {
    const shared: Shared = { resources: new PreviewResources(), skips: [] };
    return [
        ...rules.map((rule) => (rule.scope === "resource" ? resourcePolicy(rule, shared) : stackPolicy(rule, shared))),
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

function resourcePolicy(rule: ResourceRule, { resources, skips }: Shared): ResourceValidationPolicy {
    const { remedy } = rule;
    return {
        ...description(rule),
        async validateResource(args, report) {
            resources.remember(args);
            if (!rule.concerns(args)) return;
            const { findings, skipped } = evaluate(rule, [await resources.read(args)], args.getConfig());
            for (const { message } of findings) report(message);
            for (const skip of skipped) skips.push({ ...skip, rule: rule.name });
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

function stackPolicy(rule: StackRule, { resources, skips }: Shared): StackValidationPolicy {
    return {
        ...description(rule),
        async validateStack(args, report) {
            // Sorted, because the engine's order differs from run to run.
            const sorted = args.resources
                .filter((resource) => rule.concerns(resource))
                .toSorted((one, other) => (one.urn < other.urn ? -1 : 1));
            const all = await Promise.all(sorted.map((resource) => resources.read(resource)));
            const { findings, skipped } = evaluate(rule, all, args.getConfig());
            for (const { resource, message } of findings) report(message, resource.urn);
            for (const skip of skipped) skips.push({ ...skip, rule: rule.name });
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
