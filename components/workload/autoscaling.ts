import type { types } from "@pulumi/kubernetes";
import type { Input, Unwrap } from "@pulumi/pulumi";
import { z } from "zod";
import { problemIf } from "../../model/rules";
import { wholeNumber } from "./fields";

type MetricSpec = types.input.autoscaling.v2.MetricSpec;
type HorizontalPodAutoscalerBehavior = types.input.autoscaling.v2.HorizontalPodAutoscalerBehavior;

const DEFAULT_CPU_PERCENT = 70;

/** The key that describes each type of metric. */
const SOURCES = {
    Resource: "resource",
    ContainerResource: "containerResource",
    Pods: "pods",
    Object: "object",
    External: "external",
} as const;

// These schemas spell out autoscaling/v2, because an Output inside an argument needs a schema to stay unknown or secret.
// The API server validates the values.
const text = z.string();
const target = z.strictObject({
    type: z.enum(["Utilization", "Value", "AverageValue"]),
    averageUtilization: wholeNumber(1).optional(),
    averageValue: text.optional(),
    value: text.optional(),
});
const selector = z.strictObject({
    matchLabels: z.record(text, text).optional(),
    matchExpressions: z
        .array(z.strictObject({ key: text, operator: text, values: z.array(text).optional() }))
        .optional(),
});
const metric = z.strictObject({ name: text, selector: selector.optional() });
const describedObject = z.strictObject({ apiVersion: text.optional(), kind: text, name: text });
const metricSchema = z.strictObject({
    type: z.enum(Object.keys(SOURCES)),
    resource: z.strictObject({ name: text, target }).optional(),
    containerResource: z.strictObject({ name: text, container: text, target }).optional(),
    pods: z.strictObject({ metric, target }).optional(),
    object: z.strictObject({ describedObject, metric, target }).optional(),
    external: z.strictObject({ metric, target }).optional(),
}) as z.ZodType as z.ZodType<Unwrap<MetricSpec>, MetricSpec>;

const scalingRules = z.strictObject({
    policies: z
        .array(
            z.strictObject({ type: z.enum(["Pods", "Percent"]), value: wholeNumber(1), periodSeconds: wholeNumber(1) }),
        )
        .optional(),
    selectPolicy: z.enum(["Max", "Min", "Disabled"]).optional(),
    stabilizationWindowSeconds: wholeNumber(0).optional(),
    tolerance: text.optional(),
});
const behaviorSchema = z.strictObject({
    scaleUp: scalingRules.optional(),
    scaleDown: scalingRules.optional(),
}) as z.ZodType as z.ZodType<Unwrap<HorizontalPodAutoscalerBehavior>, HorizontalPodAutoscalerBehavior>;

/** The argument `autoscaling` of a workload. */
export const autoscalingSchema = z
    .strictObject({
        /** Minimum number of replicas. The PodDisruptionBudget is validated against it. */
        min: wholeNumber(1),
        /** Maximum number of replicas; at least `min`. */
        max: wholeNumber(1),
        /** Target average CPU utilization, as a percentage of the CPU request. With `metrics`, it has no default. */
        cpuPercent: wholeNumber(1).optional(),
        /** The HorizontalPodAutoscaler's `spec.metrics`, such as memory or custom metrics. They are added to `cpuPercent`, if you set that. */
        metrics: z
            .array(metricSchema)
            .min(1, { error: "is empty; list a metric, or leave it out to scale on CPU" })
            .optional(),
        /** The HorizontalPodAutoscaler's `spec.behavior`, a `HorizontalPodAutoscalerBehavior`: how fast it scales up and down. */
        behavior: behaviorSchema.optional(),
    })
    .transform((given) => ({
        ...given,
        cpuPercent: given.cpuPercent ?? (given.metrics ? undefined : DEFAULT_CPU_PERCENT),
    }));

type Autoscaling = z.output<typeof autoscalingSchema>;

/** The argument `autoscaling`, with Outputs allowed. */
export interface AutoscalingArgs {
    min: Input<number>;
    max: Input<number>;
    cpuPercent?: Input<number | undefined>;
    metrics?: Input<Input<MetricSpec>[] | undefined>;
    behavior?: Input<HorizontalPodAutoscalerBehavior | undefined>;
}

/** Every metric that the autoscaler uses. */
export function metricsOf({ cpuPercent, metrics = [] }: Autoscaling): Unwrap<MetricSpec>[] {
    if (cpuPercent === undefined) return metrics;
    const resource = { name: "cpu", target: { type: "Utilization", averageUtilization: cpuPercent } };
    return [{ type: "Resource", resource }, ...metrics];
}

/** Whether a target is a percentage of the pods' requests. */
export function needsRequests(autoscaling: Autoscaling): boolean {
    return metricsOf(autoscaling).some(
        (each) => (each.resource ?? each.containerResource)?.target.type === "Utilization",
    );
}

/** A rule: each metric has the key that its type names. */
export function metricsHaveSources({ autoscaling }: { readonly autoscaling?: Autoscaling | undefined }) {
    return (autoscaling?.metrics ?? []).flatMap((each, index) => {
        const key = SOURCES[each.type as keyof typeof SOURCES];
        return problemIf(
            each[key] === undefined,
            `autoscaling.metrics[${index}].${key}`,
            `is missing; the type ${each.type} needs it`,
        );
    });
}
