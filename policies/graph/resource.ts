import { type Value, at, text } from "./value";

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
}

/** A resource of which only the type is needed. */
export type Typed = Pick<GraphResource, "type">;

/** A resource's name in findings: kind, namespace and name for Kubernetes objects, and otherwise its Pulumi name. */
export function nameOf(resource: GraphResource): string {
    const kind = resource.type.split(":").at(-1) ?? resource.type;
    if (!resource.type.startsWith("kubernetes:")) return `${kind} ${resource.name}`;
    const namespace = text(at(resource.properties, "metadata", "namespace"));
    const name = text(at(resource.properties, "metadata", "name")) ?? resource.name;
    return `${kind} ${namespace === undefined ? "" : `${namespace}/`}${name}`;
}
