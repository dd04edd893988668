import type { types } from "@pulumi/kubernetes";
import type { Input, Unwrap } from "@pulumi/pulumi";
import { z } from "zod";
import { httpPathSchema, servedNameSchema } from "../../model/fields";
import { spreadSchema } from "../../model/spread";
import { problemIf } from "../../model/rules";
import type { ArgsReader, ArgsWithInputs } from "./argsWithInputs";
import { type AutoscalingArgs, autoscalingSchema, metricsHaveSources, needsRequests } from "./autoscaling";
import { annotationsSchema, requiredBecause, objectName, otherObject, portName, type WithoutName } from "./fields";
import { type KubernetesArgs, misplacedKeyAdvice } from "./kubernetesFields";
import { replicatedFields } from "./replicated";
import { REPLICATED_RULES, volumeProblems } from "./replicatedRules";

type Strategy = types.input.apps.v1.DeploymentStrategy;

const strategySchema = z.strictObject({
    type: z.enum(["RollingUpdate", "Recreate"]).optional(),
    rollingUpdate: z.unknown().optional(),
}) as z.ZodType as z.ZodType<Unwrap<Strategy>, Strategy>;

const ingressSchema = z.strictObject({
    /** Host name, or a wildcard: `*.` and a domain. */
    host: z
        .string({
            error: requiredBecause("set the host name; without one, the Ingress would match all hosts"),
        })
        .pipe(servedNameSchema),
    /** More host names, with the same route and certificate. */
    aliases: z.array(servedNameSchema).default([]),
    /** Path prefix that is routed to this workload. */
    path: httpPathSchema.default("/"),
    /** The IngressClass; defaults to the cluster's default class. */
    className: otherObject.optional(),
    /** Name of the port; defaults to the first of `ports`. */
    port: portName.optional(),
    /** Name of the Secret with the TLS certificate. */
    tlsSecret: otherObject.optional(),
    /** Annotations of the Ingress only. They override the workload's annotations. */
    annotations: annotationsSchema,
    /**
     * Makes `pulumi up` wait until the Ingress shows the address of a load balancer. Off by default: on your own
     * hosts most ingress controllers never set one, and the wait would time out after ten minutes.
     */
    awaitAddress: z.boolean().default(false),
});

const fields = z.strictObject({
    name: objectName(),
    ...replicatedFields,
    /** How replicas are spread across nodes and zones; `nodes` defaults to `required`. */
    spread: spreadSchema("required"),
    /**
     * A HorizontalPodAutoscaler, instead of `replicas`. A running workload drops to one replica for a few seconds when
     * you switch from `replicas`, so switch while one replica can handle the load.
     */
    autoscaling: autoscalingSchema.optional(),
    /**
     * The Deployment's `strategy`. By default, new pods start before old ones stop; a worker with one replica has
     * `Recreate`. With `Recreate`, drains start no replacement first either.
     */
    strategy: strategySchema.optional(),
    /** An Ingress that routes to the Service; none if omitted. */
    ingress: ingressSchema.optional(),
});

/** The validated arguments of a workload, with defaults. */
export type ParsedWorkloadArgs = z.output<typeof fields>;

/** The arguments of {@link HaWorkload} without Outputs. */
export interface PlainWorkloadArgs extends WithoutName<z.input<typeof fields>> {
    /** Name of the objects; defaults to the component's name. */
    readonly name?: string;
}

const PLAIN = ["autoscaling", "ingress", "pod", "priorityClass", "service"] as const;

/** The arguments of {@link HaWorkload}. Each may be an Output, unless it decides which resources are created. */
export type HaWorkloadArgs = ArgsWithInputs<
    Omit<PlainWorkloadArgs, "autoscaling" | "strategy" | keyof KubernetesArgs>,
    (typeof PLAIN)[number]
> &
    KubernetesArgs & {
        autoscaling?: AutoscalingArgs | undefined;
        strategy?: Input<Strategy | undefined>;
    };

/** How {@link HaWorkload} reads its arguments. */
export const WORKLOAD_READER: ArgsReader<ParsedWorkloadArgs> = {
    component: "HaWorkload",
    fields,
    rules: [
        ...REPLICATED_RULES,
        replicasOrAutoscaling,
        autoscalerCanWork,
        metricsHaveSources,
        ingressPortExists,
        (args) => volumeProblems(args, () => []),
    ],
    plain: PLAIN,
    advice: misplacedKeyAdvice,
};

function replicasOrAutoscaling({ replicas, autoscaling }: ParsedWorkloadArgs) {
    return problemIf(
        replicas !== undefined && autoscaling !== undefined,
        "replicas",
        `${replicas} conflicts with autoscaling, which sets the number of replicas; remove one of them`,
    );
}

function autoscalerCanWork({ autoscaling, resources }: ParsedWorkloadArgs) {
    if (autoscaling === undefined) return [];
    const { min, max } = autoscaling;
    return [
        ...problemIf(max < min, "autoscaling.max", `${max} is less than the minimum ${min}; write at least ${min}`),
        ...problemIf(
            resources.qos === "bestEffort" && needsRequests(autoscaling),
            "resources.qos",
            "bestEffort has no CPU request or memory request, which the autoscaler needs for its target percentage; use " +
                "burstable or guaranteed",
        ),
    ];
}

function ingressPortExists({ ingress, ports }: ParsedWorkloadArgs) {
    if (ports === undefined)
        return problemIf(ingress !== undefined, "ports", "is missing; write the port that the Ingress routes to");
    const names = ports.map(({ name }) => name);
    return problemIf(
        ingress?.port !== undefined && !names.includes(ingress.port),
        "ingress.port",
        `"${ingress?.port}" is not one of the ports; write one of ${names.join(", ")}`,
    );
}
