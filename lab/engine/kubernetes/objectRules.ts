import { randomBytes } from "node:crypto";
import { PropertyMap } from "../protocol/values";
import { normalized } from "./checkpoint";
import { ApiError, UnknownKindError } from "./clusterApi";
import { KubernetesObject, annotation, annotations, withMetadata } from "./kubernetesObject";

/** @throws for types that are not API objects: charts, manifests as resources, patches, lists. */
export function refuseSpecialTypes(type: string): void {
    const [, group = "", kind = ""] = type.split(":");
    const special = /^(helm\.sh|yaml|kustomize)\b/.test(group) || kind.endsWith("Patch") || kind.endsWith("List");
    if (!special) return;
    throw new Error(`the lab's stand-in for the kubernetes plugin does not manage ${type}; use the real plugin for it`);
}

/** The field manager of an object: the annotated one, the recorded one, or a new one. */
export function fieldManagerOf(object: KubernetesObject, recorded: string | undefined): string {
    const own = annotation(object, annotations.patchFieldManager);
    return own ?? recorded ?? `pulumi-kubernetes-${randomBytes(4).toString("hex")}`;
}

/** The object without its status, which a dry run cannot predict. */
export function withoutStatus({ status, ...object }: KubernetesObject): KubernetesObject {
    void status;
    return object as KubernetesObject;
}

/** Whether the error means that the object, or its kind, does not exist. */
export function isGone(error: unknown): boolean {
    return error instanceof UnknownKindError || (error instanceof ApiError && error.status === 404);
}

/**
 * Whether a preview must tolerate this error: a namespace or kind that the update itself creates, or missing
 * permissions.
 */
export function isPreviewGap(error: unknown): boolean {
    return isGone(error) || (error instanceof ApiError && (error.status === 403 || error.reason === "AlreadyExists"));
}

/** The inputs of an imported object: everything except what the API server writes. */
export function importedInputs(live: KubernetesObject): PropertyMap {
    const { status, ...object } = withMetadata(normalized(live));
    void status;
    return object;
}
