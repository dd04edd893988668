import type { LiveState } from "./live";
import { type Value, at, items, text } from "./value";

/** One resource of a stack, component or not, as rules read it. */
export interface GraphResource {
    readonly urn: string;
    /** Pulumi's type token, for example `kubernetes:apps/v1:Deployment`. */
    readonly type: string;
    /** The name in the program. */
    readonly name: string;
    readonly properties: Value;
    readonly protect: boolean;
    readonly deleteBeforeReplace: boolean;
    /** Only from a running cluster. */
    readonly live?: LiveState | undefined;
    /** The labels of each of its running pods. */
    readonly podLabels?: readonly Value[] | undefined;
    /** It stands for all objects of its kind, which could not be listed. */
    readonly isUnread?: true;
}

/** A resource of which only the type is needed. */
export type Typed = Pick<GraphResource, "type">;

/** A resource's name in findings: kind, namespace and name for Kubernetes objects, and otherwise its Pulumi name. */
export function nameOf(resource: GraphResource): string {
    const kind = kindOf(resource);
    if (!resource.type.startsWith("kubernetes:")) return `${kind} ${resource.name}`;
    const namespace = text(at(resource.properties, "metadata", "namespace"));
    const name = text(at(resource.properties, "metadata", "name")) ?? resource.name;
    return `${kind} ${namespace === undefined ? "" : `${namespace}/`}${name}`;
}

/** The last part of the type, such as `Deployment`. */
export function kindOf({ type }: Typed): string {
    return type.slice(type.lastIndexOf(":") + 1);
}

/** The owner reference of an object's controller. */
export function controllerOf(properties: Value): Value {
    return items(at(properties, "metadata", "ownerReferences")).find((owner) => at(owner, "controller") === true);
}

/** Why a check that depends on this resource is skipped. */
export function unknownIn(resource: GraphResource): string {
    if (resource.isUnread) return `${kindOf(resource)} objects could not be listed`;
    return `${nameOf(resource)} has values that are not known yet`;
}

/**
 * Returns a function that computes its result once for the same resources, however many rules ask for it.
 * @param reads which resources the computation is given
 */
export function sharedByRules<T>(
    reads: (resource: Typed) => boolean,
    compute: (resources: readonly GraphResource[]) => T,
): (resources: readonly GraphResource[]) => T {
    const known = new WeakMap<GraphResource, { readonly given: readonly GraphResource[]; readonly result: T }>();
    return (resources) => {
        const given = resources.filter(reads);
        const [first] = given;
        const last = first && known.get(first);
        if (last?.given.length === given.length && last.given.every((each, index) => each === given[index]))
            return last.result;
        const result = compute(given);
        if (first !== undefined) known.set(first, { given, result });
        return result;
    };
}
