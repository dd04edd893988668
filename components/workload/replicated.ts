import { z } from "zod";
import type { Spread } from "../../model/spread";
import { maxUnavailableSchema, type ReplicaCount } from "./disruptionBudget";
import { drainSchema } from "./drain";
import { namespaceSchema, wholeNumber, secondsSchema } from "./fields";
import { kubernetesFields } from "./kubernetesFields";
import type { Identity } from "./labels";
import { podFields } from "./podTemplate";
import { portsSchema } from "./ports";
import { priorityFields } from "./priority";
import { probesSchema } from "./probes";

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
    /** Number of replicas; defaults to 3. With 0 or 1 there is no PodDisruptionBudget, so an Output must be 2 or more. */
    replicas: wholeNumber(0).optional(),
    /** How many replicas drains can evict at the same time, or a percentage such as `25%`, which is rounded up. */
    maxUnavailable: maxUnavailableSchema,
    /**
     * How long a new pod must be ready before a rollout counts it as available and continues. This covers the 2 to 4 s
     * that its endpoint takes to propagate, and lets pods that crash right after starting stop the rollout.
     */
    minReady: secondsSchema.prefault("5s"),
    /** Mounts the workload's service account token. Enable it only for workloads that use the Kubernetes API. */
    apiToken: z.boolean().default(false),
};

/** The validated arguments, with defaults. */
export type Replicated = Identity &
    z.output<z.ZodObject<typeof replicatedFields>> &
    ReplicaCount & { readonly spread: Spread };
