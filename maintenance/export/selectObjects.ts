import { withGroup, type ApiResource } from "../adapters/kubernetes/client/apiResources";
import { definitionsIn, groupKind, objectKey, objectLabel, type ApiObject } from "./apiObject";

/** How the namespaces of an import are chosen. */
export interface Selection {
    /** From `--namespace`. */
    readonly namespaces: readonly string[];
    /** The namespace of the kubeconfig's context. */
    readonly defaultNamespace: string;
    /** As with `kubectl apply -f`: keeps cluster-scoped objects if all the other objects are in `namespaces`. */
    readonly likeKubectl: boolean;
}

/**
 * The objects to import, each once and in its namespace. Like kubectl, it defaults a missing namespace, ignores the namespace of a
 * cluster-scoped object, and lets the last definition of an object win.
 */
export function selectObjects(
    objects: readonly ApiObject[],
    resources: readonly ApiResource[],
    { namespaces, defaultNamespace, likeKubectl }: Selection,
    warn: (message: string) => void,
): readonly ApiObject[] {
    const namespacedByKind = scopes(objects, resources);
    const fallback = (new Set(namespaces).size === 1 ? namespaces[0] : undefined) ?? defaultNamespace;
    const unique = new Map<string, ApiObject>();
    for (const given of objects) {
        const { namespace = fallback, ...withoutNamespace } = given.metadata;
        const isNamespaced = namespacedByKind.get(groupKind(given));
        const metadata = isNamespaced ? { ...withoutNamespace, namespace } : withoutNamespace;
        const object = isNamespaced === undefined ? given : { ...given, metadata }; // An unknown kind stays as given.
        const key = objectKey(object);
        if (unique.has(key)) warn(`${objectLabel(object)} is defined more than once; the last definition is used`);
        unique.set(key, object);
    }
    const all = [...unique.values()];
    const isChosen = (namespace: string | undefined) => namespace !== undefined && namespaces.includes(namespace);
    const keepsClusterScoped = likeKubectl && all.map(namespaceOf).every((ns) => ns === undefined || isChosen(ns));
    if (namespaces.length === 0 || keepsClusterScoped) return all;
    const chosen = all.filter((object) => isChosen(namespaceOf(object)));
    if (chosen.length < all.length)
        warn(`skipped ${all.length - chosen.length} of ${all.length} objects: not in ${namespaces.join(" or ")}`);
    return chosen;
}

function namespaceOf(object: ApiObject): string | undefined {
    return groupKind(object) === "Namespace" ? object.metadata.name : object.metadata.namespace;
}

/** Whether a kind is namespaced, including the kinds that the import defines. */
function scopes(objects: readonly ApiObject[], resources: readonly ApiResource[]): ReadonlyMap<string, boolean> {
    const defined = definitionsIn(objects).map(
        ({ group, names, scope }) => [`${names?.kind}.${group}`, scope !== "Cluster"] as const,
    );
    const served = resources.map(
        ({ kind, apiVersion, namespaced }) => [withGroup(kind, apiVersion), namespaced] as const,
    );
    return new Map([...defined, ...served]);
}
