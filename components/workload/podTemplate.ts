import type { types } from "@pulumi/kubernetes";
import { z } from "zod";
import { argumentSchema } from "../../model/fields";
import { imageSchema } from "../../model/image";
import { environmentSchema, environmentVariables } from "./environment";
import { annotationsSchema, labelsSchema, requiredBecause } from "./fields";
import { type Identity, metadataOf } from "./labels";
import { type Priority, priorityName } from "./priority";
import { resourceRequirements, resourcesSchema } from "./resources";
import { containerSecurity, podSecurity, securitySchema } from "./security";

/** The pod arguments that all workloads share. */
export const podFields = {
    /** Labels of the workload's objects and pods, in addition to the labels that the component sets. */
    labels: labelsSchema,
    /** Annotations of the workload's objects and pods. */
    annotations: annotationsSchema,
    /** The container's image, with a digest or a tag other than `latest`. */
    image: z.string({ error: requiredBecause("write the image with a tag or a digest") }).pipe(imageSchema),
    /** Replaces the image's entrypoint. */
    command: z.array(argumentSchema).default([]),
    /** Arguments to the entrypoint. If both `args` and `command` are omitted, the image's arguments apply. */
    args: z.array(argumentSchema).default([]),
    /** Environment variables by name: a string, a key of a Secret or ConfigMap, or a field of the pod. */
    env: environmentSchema,
    /** The container's CPU and memory requests and limits, by QoS class; quantities such as `100m` and `128Mi`. */
    resources: resourcesSchema,
    /** The container's security context; by default non-root and without capabilities. */
    security: securitySchema,
};

/** The validated pod arguments. */
export type PodArgs = Identity & z.output<z.ZodObject<typeof podFields>>;

/** The parts of a container that follow from the arguments alone; ports, probes and hooks are the caller's. */
export function container(args: PodArgs) {
    return {
        name: args.name,
        image: args.image,
        ...commandLine(args),
        ...(Object.keys(args.env).length > 0 && { env: environmentVariables(args.env) }),
        resources: resourceRequirements(args.resources),
        securityContext: containerSecurity(args.security),
    } satisfies types.input.core.v1.Container;
}

/** `command` and `args`, omitted if empty so that the image's own apply. */
export function commandLine({ command, args }: { readonly command: string[]; readonly args: string[] }) {
    return { ...(command.length > 0 && { command }), ...(args.length > 0 && { args }) };
}

/** The parts of a pod that do not depend on what kind of workload it belongs to. */
export function podBasics(args: PodArgs & Priority, { token }: { readonly token: boolean }) {
    const priorityClassName = priorityName(args);
    return {
        serviceAccountName: args.name,
        automountServiceAccountToken: token,
        enableServiceLinks: false,
        ...(priorityClassName !== undefined && { priorityClassName }),
        securityContext: podSecurity(args.security),
    } satisfies Partial<types.input.core.v1.PodSpec>;
}

/** Labels and annotations of the pods; more labels may be given, which no selector uses. */
export function podMetadata(args: Identity, more: Readonly<Record<string, string>> = {}) {
    const { labels, annotations } = metadataOf(args);
    return { labels: { ...labels, ...more }, annotations };
}

/** The pods' ServiceAccount. Its token is mounted only on request. */
export function serviceAccount(args: Identity, { token }: { readonly token: boolean }) {
    return {
        metadata: metadataOf(args),
        automountServiceAccountToken: token,
    } satisfies types.input.core.v1.ServiceAccount;
}
