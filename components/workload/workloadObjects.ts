import type { types } from "@pulumi/kubernetes";
import { defined } from "../../model/records";
import { metricsOf } from "./autoscaling";
import { DEFAULT_REPLICAS, disruptionBudget, mostReplicas } from "./disruptionBudget";
import { metadataOf, selectorOf } from "./labels";
import { clientService } from "./ports";
import { ownPriorityClass } from "./priority";
import { ownServiceAccount, replicatedPod } from "./replicatedPod";
import { rolloutMetadata, startDeadline } from "./slowStart";
import type { ParsedWorkloadArgs } from "./workloadArgs";

/** The label that Kubernetes sets to tell the pods of ReplicaSets apart. */
const REVISION_LABEL = "pod-template-hash";

/** The steps of a rollout with a surge of 25%. */
const SURGE_STEPS = 4;

/** The Kubernetes manifests of a workload. Optional ones are undefined unless requested. */
export function workloadObjects(args: ParsedWorkloadArgs) {
    return {
        serviceAccount: ownServiceAccount(args),
        priorityClass: ownPriorityClass(args),
        budget: disruptionBudget(args),
        deployment: deployment(args),
        service: clientService(args),
        autoscaler: autoscaler(args),
        ingress: ingress(args),
    };
}

/** With an autoscaler, `replicas` is omitted. */
function deployment(args: ParsedWorkloadArgs) {
    return {
        metadata: rolloutMetadata(args, Math.min(mostReplicas(args), args.strategy ? Infinity : SURGE_STEPS)),
        spec: {
            ...(args.autoscaling === undefined && { replicas: args.replicas ?? DEFAULT_REPLICAS }),
            minReadySeconds: args.minReady.wholeSeconds,
            progressDeadlineSeconds: startDeadline(args) as number,
            strategy: args.strategy ?? defaultStrategy(args),
            selector: { matchLabels: selectorOf(args.name) },
            template: replicatedPod(args, { revisionLabels: [REVISION_LABEL] }),
        },
    } satisfies types.input.apps.v1.Deployment;
}

/** A rollout never goes below the desired replicas, except for a single worker: it may be a scheduler. */
function defaultStrategy(args: ParsedWorkloadArgs) {
    if (args.ports === undefined && mostReplicas(args) < 2) return { type: "Recreate" };
    return { type: "RollingUpdate", rollingUpdate: { maxUnavailable: 0, maxSurge: "25%" } };
}

function autoscaler(args: ParsedWorkloadArgs) {
    if (args.autoscaling === undefined) return undefined;
    const { min, max, behavior } = args.autoscaling;
    return {
        metadata: metadataOf(args),
        spec: {
            scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: args.name },
            minReplicas: min,
            maxReplicas: max,
            metrics: withoutUndefined(metricsOf(args.autoscaling)),
            ...(behavior !== undefined && { behavior: withoutUndefined(behavior) }),
        },
    } satisfies types.input.autoscaling.v2.HorizontalPodAutoscaler;
}

/** A preview would show a key without a value as unknown, although the update leaves it out. */
function withoutUndefined<T extends object>(value: T): T {
    return JSON.parse(JSON.stringify(value)) as T;
}

function ingress(args: ParsedWorkloadArgs) {
    if (args.ingress === undefined) return undefined;
    const { host, aliases, path, className, port, tlsSecret, annotations, awaitAddress } = args.ingress;
    const hosts = [host, ...aliases];
    const backend = { service: { name: args.name, port: { name: port ?? args.ports?.[0]?.name ?? "" } } };
    return {
        metadata: metadataOf(args, { ...annotations, ...(!awaitAddress && { "pulumi.com/skipAwait": "true" }) }),
        spec: {
            ...defined({ ingressClassName: className }),
            ...(tlsSecret !== undefined && { tls: [{ hosts, secretName: tlsSecret }] }),
            rules: hosts.map((name) => ({ host: name, http: { paths: [{ path, pathType: "Prefix", backend }] } })),
        },
    } satisfies types.input.networking.v1.Ingress;
}
