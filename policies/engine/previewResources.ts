import type { ResourceValidationArgs } from "@pulumi/policy";
import type { GraphResource } from "../graph/resource";
import { UNKNOWN, type Value } from "../graph/value";
import { plainProperties } from "./plainProperties";

/** A resource as the policy SDK gives it to both kinds of policy. */
export type PolicyArgs = Pick<ResourceValidationArgs, "urn" | "type" | "name" | "props" | "opts">;

/**
 * Turns the resources of one preview into what rules read. A stack policy gets a resource's outputs, which for a
 * Kubernetes object are empty while its provider's kubeconfig is unknown, and otherwise include what the cluster added.
 * The outputs of a new CopyToRemote hide its source. So it reads the inputs that the resource policies got.
 */
export class PreviewResources {
    private readonly inputs = new Map<string, object>();
    /** Every rule reads the same inputs. */
    private readonly converted = new WeakMap<object, Promise<Value>>();

    /** Keeps the inputs of a resource that a resource policy got. */
    remember({ urn, type, props }: PolicyArgs): void {
        if ((isObject(type) || type.endsWith(":CopyToRemote")) && !this.inputs.has(urn)) this.inputs.set(urn, props);
    }

    /** The resource, with its inputs if they were kept. */
    async read({ urn, type, name, props, opts }: PolicyArgs): Promise<GraphResource> {
        const known = this.inputs.get(urn) ?? props;
        const isUnknown = isObject(type) && Object.keys(known).length === 0;
        const properties = isUnknown ? UNKNOWN : await this.converted.getOrInsertComputed(known, plainProperties);
        const deleteBeforeReplace = opts.deleteBeforeReplace === true;
        return { urn, type, name, properties, protect: opts.protect, deleteBeforeReplace };
    }
}

function isObject(type: string): boolean {
    return type.startsWith("kubernetes:") && !rendersObjects(type);
}

/** Whether resources of the type are no Kubernetes objects, but create some: charts, manifests and kustomizations. */
export function rendersObjects(type: string): boolean {
    return /^kubernetes:(helm\.sh|yaml|kustomize)[/:]/.test(type);
}
