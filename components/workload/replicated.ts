import type { types } from "@pulumi/kubernetes";
import { z } from "zod";
import { type Spread, spreadRules } from "../../model/spread";
import { CONTAINER_RULES } from "./containerRules";
import { defined, podContainers } from "./containers";
import { budgetBelowReplicas, maxUnavailableSchema, moreThanOneReplica, type ReplicaCount } from "./disruptionBudget";
import { drainSchema, graceOutlastsDrain, gracePeriod } from "./drain";
import { namespaceSchema, secondsWithDefault, wholeNumber } from "./fields";
import { kubernetesFields } from "./kubernetesFields";
import { type Identity, selectorOf } from "./labels";
import { podBasics, podFields, podMetadata, serviceAccount } from "./podTemplate";
import { portsDiffer, portsSchema } from "./ports";
import { priorityFields, priorityClassIsAllowed } from "./priority";
import { livenessOutlastsReadiness, probesSchema } from "./probes";
import { burstableExceedsRequests } from "./resources";
import type { Rule } from "./rules";
import { rootMatchesUser } from "./security";

/** The arguments of workloads with several replicas. */
export const replicatedFields = {
    /** Namespace of the objects. It must exist: the component does not create it. */
    namespace: namespaceSchema,
    ...podFields,
    ...priorityFields,
    ...kubernetesFields,
    /**
     * Ports that the Service exposes. A sidecar serves a port if it declares the same name. Omit `ports` for a worker,
     * which gets no Service and no preStop delay.
     */
    ports: portsSchema.optional(),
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

/** Without `ports` there is no Service, and without `pod.serviceAccountName` there is a ServiceAccount. */
export const PLAIN_IF_OMITTED: readonly string[] = ["ports", "pod.serviceAccountName"];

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
    ...CONTAINER_RULES,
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
    const { containers: _, initContainers: _initContainers, affinity, securityContext, ...rest } = args.pod ?? {};
    const basics = podBasics(args, { token: args.apiToken });
    const spread = spreadRules(args.spread, selectorOf(args.name), revisionLabels);
    const preferred = "preferredDuringSchedulingIgnoredDuringExecution";
    const apart = [...spread.affinity.podAntiAffinity[preferred], ...(affinity?.podAntiAffinity?.[preferred] ?? [])];
    return {
        metadata: podMetadata(args, labels),
        spec: {
            ...basics,
            ...spread,
            ...defined(rest),
            securityContext: { ...basics.securityContext, ...defined(securityContext) },
            affinity: {
                ...defined(affinity),
                podAntiAffinity: { ...defined(affinity?.podAntiAffinity), [preferred]: apart },
            },
            terminationGracePeriodSeconds: gracePeriod(args.drain).wholeSeconds,
            ...podContainers(args, volumeMounts),
        } as types.input.core.v1.PodSpec,
    } satisfies types.input.core.v1.PodTemplateSpec;
}

/** The workload's ServiceAccount; undefined if its pods use another. */
export function ownServiceAccount(args: Replicated) {
    return args.pod?.serviceAccountName === undefined ? serviceAccount(args, { token: args.apiToken }) : undefined;
}
