import { isRecord } from "../../model/records";
import { withGroup } from "../adapters/kubernetes/client/apiResources";

/** A set of fields in the `FieldsV1` format of managedFields. */
export interface FieldSet {
    readonly [key: string]: FieldSet;
}

/** An entry of managedFields: who wrote which fields, and through which subresource. */
export interface FieldWriter {
    readonly manager?: string;
    readonly operation?: string;
    readonly subresource?: string;
    readonly fieldsV1?: FieldSet;
}

/** A Kubernetes object of any kind, from the API or from a file. */
export interface ApiObject {
    readonly apiVersion: string;
    readonly kind: string;
    readonly metadata: {
        readonly name: string;
        readonly namespace?: string;
        readonly labels?: Readonly<Record<string, string>>;
        readonly annotations?: Readonly<Record<string, string>>;
        readonly ownerReferences?: readonly { readonly controller?: boolean }[];
        readonly deletionTimestamp?: string;
        readonly managedFields?: readonly FieldWriter[];
    };
    readonly [member: string]: unknown;
}

/** The spec of a CustomResourceDefinition. */
interface Definition {
    readonly group: string;
    readonly scope: string;
    readonly names: { readonly kind: string };
    readonly versions: readonly { readonly name: string; readonly served: boolean }[];
}

/** The specs of the CustomResourceDefinitions among these objects, which nothing has validated yet. */
export function definitionsIn(objects: readonly ApiObject[]): readonly Partial<Definition>[] {
    return objects
        .filter((object) => groupKind(object) === "CustomResourceDefinition.apiextensions.k8s.io")
        .map(({ spec }) => (spec ?? {}) as Partial<Definition>);
}

/** An own property of a JSON object; undefined for any other value. */
export function memberOf(value: unknown, key: string): unknown {
    return isRecord(value) && Object.hasOwn(value, key) ? value[key] : undefined;
}

/** An object's kind with its API group, such as `Deployment.apps`. Kinds alone are not unique. */
export function groupKind({ kind, apiVersion }: Pick<ApiObject, "kind" | "apiVersion">): string {
    return withGroup(kind, apiVersion);
}

/** Identifies an object in a cluster, in any API version: `Deployment.apps shop/web`, `Namespace /shop`. */
export function objectKey(object: ApiObject): string {
    return `${groupKind(object)} ${object.metadata.namespace ?? ""}/${object.metadata.name}`;
}

/** For messages: `Deployment shop/web`. */
export function objectLabel({ kind, metadata: { namespace, name } }: ApiObject): string {
    return `${kind} ${namespace === undefined ? "" : `${namespace}/`}${name}`;
}
