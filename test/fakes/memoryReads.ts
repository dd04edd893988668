import { labelTest } from "../../maintenance/drain/objects/labelSelector";
import type { ClusterReads, ListFilter, Resources } from "../../maintenance/ports/clusterReads";

/** A resource's objects, or a function that returns them at each read. If it throws, the read fails. */
type Objects = readonly object[] | ((where: ListFilter) => readonly object[]);

/** Serves these objects, filtered as by an API server. Every other resource has none. */
export function memoryReads(lists: Partial<Record<keyof Resources, Objects>> = {}): ClusterReads {
    const reads = {
        async list(resource, where = {}) {
            const objects = lists[resource] ?? [];
            return select(typeof objects === "function" ? objects(where) : objects, where);
        },
        listMetadata: (resource, where) => reads.list(resource, where),
        read: async (resource, name, namespace) => (await reads.list(resource, { name, namespace }))[0],
    };
    return reads;
}

/** From now on, `reads` serves what `change` makes of a resource's objects. If it throws, the read fails. */
export function changeObjects(
    reads: ClusterReads,
    resource: keyof Resources,
    change: (objects: readonly object[], where: ListFilter) => readonly object[] | Promise<readonly object[]>,
): void {
    const before = { ...reads };
    const changed = async (where = {}) => select(await change(await before.list(resource, where), where), where);
    reads.list = (asked, where) => (asked === resource ? changed(where) : before.list(asked, where));
    reads.listMetadata = (asked, where) => (asked === resource ? changed(where) : before.listMetadata(asked, where));
    reads.read = async (asked, name, namespace) =>
        asked === resource ? (await changed({ name, namespace }))[0] : before.read(asked, name, namespace);
}

/** From now on, `reads` also serves these objects. */
export function addObjects(reads: ClusterReads, resource: keyof Resources, objects: readonly object[]): void {
    changeObjects(reads, resource, (others) => [...others, ...objects]);
}

/** From now on, each pod's `metadata`, `spec` and `status` get the fields that `patchOf` returns for it. */
export function patchPods(reads: ClusterReads, patchOf: (pod: object) => object | false): void {
    const patched = (pod) => Object.entries(patchOf(pod)).map(([part, fields]) => [part, { ...pod[part], ...fields }]);
    changeObjects(reads, "v1/pods", (pods) => pods.map((pod) => ({ ...pod, ...Object.fromEntries(patched(pod)) })));
}

function select(objects: readonly object[], { name, namespace, node, labels, fields = {} }: ListFilter): object[] {
    return objects.filter(
        (one) =>
            (name === undefined || one.metadata.name === name) &&
            (namespace === undefined || one.metadata.namespace === namespace) &&
            (node === undefined || (one.spec.nodeName ?? "") === node) &&
            (labels === undefined || labelTest(labels)(one.metadata.labels ?? {})) &&
            Object.entries(fields).every(([field, value]) => one[field] === value),
    );
}
