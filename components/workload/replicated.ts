import type { types } from "@pulumi/kubernetes";
import { z } from "zod";
import { type Spread, spreadRules } from "../../model/spread";
import { budgetBelowReplicas, maxUnavailableSchema, moreThanOneReplica, type ReplicaCount } from "./disruptionBudget";
import { drainSchema, graceOutlastsDrain, gracePeriod, pauseBeforeStop } from "./drain";
import { namespaceSchema, secondsWithDefault, wholeNumber } from "./fields";
import { type Identity, selectorOf } from "./labels";
import { container, podBasics, podFields, podMetadata } from "./podTemplate";
import { containerPorts, portsDiffer, portsSchema } from "./ports";
import { priorityFields, priorityClassIsAllowed } from "./priority";
import { containerProbes, livenessOutlastsReadiness, probedPortsExist, probesSchema } from "./probes";
import { burstableExceedsRequests } from "./resources";
import type { Rule } from "./rules";
import { rootMatchesUser } from "./security";

/** The arguments of workloads whose replicas serve behind a Service. */
export const replicatedFields = {
    /** Namespace of the objects. It must exist: the component does not create it. */
    namespace: namespaceSchema,
    ...podFields,
    ...priorityFields,
    /** TCP ports that the application serves, at least one. The Service exposes all of them. */
    ports: portsSchema,
    /** The container's probes. Durations are whole seconds, such as `10s`. */
    probes: probesSchema,
    /**
     * Graceful termination: a pod keeps serving while it is removed from endpoints, then receives SIGTERM, then is
     * killed.
     */
    drain: drainSchema,
    /** Number of replicas, at least 2; defaults to 3. */
    replicas: wholeNumber(1).optional(),
    /** How many replicas drains can evict at the same time. */
    maxUnavailable: maxUnavailableSchema,
    /**
     * How long a new pod must be ready before a rollout counts it as available and continues. This covers the 2 to 4 s
     * that its endpoint takes to propagate, and lets pods that crash right after starting stop the rollout.
     */
    minReady: secondsWithDefault("5s"),
    /** Mounts the workload's service account token. Enable it only for workloads that use the Kubernetes API. */
    apiToken: z.boolean().default(false),
};

/** The validated arguments, with defaults. */
export type Replicated = Identity &
    z.output<z.ZodObject<typeof replicatedFields>> &
    ReplicaCount & { readonly spread: Spread };

/** The cross-field rules of those arguments. */
export const REPLICATED_RULES: readonly Rule<Replicated>[] = [
    moreThanOneReplica,
    budgetBelowReplicas,
    graceOutlastsDrain,
    livenessOutlastsReadiness,
    portsDiffer,
    probedPortsExist,
    burstableExceedsRequests,
    rootMatchesUser,
    priorityClassIsAllowed,
];

/** What distinguishes the pods of one kind of workload. */
export interface PodKind {
    /** The pod labels that identify a revision; see {@link spreadRules}. */
    readonly revisionLabels: readonly string[];
    readonly labels?: Readonly<Record<string, string>>;
    readonly volumeMounts?: readonly { readonly name: string; readonly mountPath: string }[];
}

/** The pod template: spread across nodes, with three probes and graceful termination. */
export function replicatedPod(args: Replicated, { revisionLabels, labels = {}, volumeMounts = [] }: PodKind) {
    const [firstPort] = args.ports;
    return {
        metadata: podMetadata(args, labels),
        spec: {
            ...podBasics(args, { token: args.apiToken }),
            ...spreadRules(args.spread, selectorOf(args.name), revisionLabels),
            terminationGracePeriodSeconds: gracePeriod(args.drain).wholeSeconds,
            containers: [
                {
                    ...container(args),
                    ports: containerPorts(args.ports),
                    ...containerProbes(args.probes, firstPort?.name ?? ""),
                    lifecycle: pauseBeforeStop(args.drain),
                    ...(volumeMounts.length > 0 && { volumeMounts: [...volumeMounts] }),
                },
            ],
        },
    } satisfies types.input.core.v1.PodTemplateSpec;
}
