import type { ClusterReads } from "../../../../../maintenance/ports/clusterReads";
import type { Request } from "./simPorts";
import type { SimStore } from "./simStore";

/** The field that each key of a filter is compared with, the most selective first. */
const FIELDS = {
    name: ({ metadata }) => metadata.name,
    node: ({ spec }) => spec.nodeName,
    namespace: ({ metadata }) => metadata.namespace,
};
const KEYS = Object.keys(FIELDS);

/** By list and key of a filter, the objects with each value. */
const indexes = new WeakMap<readonly object[], Record<string, Map<string, object[]>>>();

/** Serves the simulated cluster's objects. A resource that it does not simulate has none. */
export function simReads(store: SimStore, request: Request): ClusterReads {
    const list = (resource: string, where = {}) => select(store.list(resource), where);
    return {
        list: request(list),
        read: request((resource, name, namespace) => list(resource, { name, namespace })[0]),
        listMetadata: request((resource, where) => list(resource, where).map(({ metadata }) => ({ metadata }))),
    };
}

function select(all: readonly object[], where): readonly object[] {
    const [first, ...others] = KEYS.filter((key) => where[key] !== undefined);
    const found = first === undefined ? all : (indexOf(all, first).get(where[first]) ?? []);
    return found.filter(
        (one) =>
            others.every((key) => FIELDS[key](one) === where[key]) && (!where.labels || isSelected(where.labels, one)),
    );
}

function indexOf(all: readonly object[], key: string): Map<string, object[]> {
    if (!indexes.has(all)) indexes.set(all, {});
    return (indexes.get(all)![key] ??= Map.groupBy(all, FIELDS[key]));
}

/** Whether a selector matches an object. The only operator of an expression is `Exists`. */
export function isSelected({ matchLabels = {}, matchExpressions = [] }, { metadata }): boolean {
    for (const key in matchLabels) if (metadata.labels?.[key] !== matchLabels[key]) return false;
    return matchExpressions.every(({ key }) => metadata.labels?.[key] !== undefined);
}
