import type { V1Pod } from "@kubernetes/client-node";
import type { ClusterReads, MetadataOnly, Resources, ListFilter } from "../../../ports/clusterReads";
import { Duration } from "../../../../model/duration";
import type { Clock } from "../../../base/clock";

/** How long a list is cached after it arrives. If reading it took long, it is cached for twice that time instead. */
const CACHE_TTL = Duration.seconds(5);

/**
 * Single objects of these resources bypass the cache: there are many old ReplicaSets, and few are ever read in full.
 */
const READ_UNCACHED: readonly (keyof Resources)[] = ["apps/v1/replicasets"];
/**
 * Every Service has at least one, but only those of DaemonSet and static pods are read, which are in few namespaces.
 */
const CACHED_BY_NAMESPACE: readonly (keyof Resources)[] = ["discovery.k8s.io/v1/endpointslices"];
/** Read once, or in few namespaces by credentials that often may not list them in all. */
const NEVER_CACHED = /^(v1\/(configmaps|secrets|serviceaccounts)$|admissionregistration\.|ceph\.rook\.io\/)/;

interface CachedList {
    readonly all: readonly MetadataOnly[];
    /** Indexes by name, node or namespace, each built at its first use. */
    readonly indexes: Map<Key, ReadonlyMap<string, MetadataOnly[]>>;
}

/**
 * Cached reads, for queries about hundreds of hosts at once, as in a plan. Each resource is listed once, nearly always
 * for the whole cluster, and results may be 5 s old. Do not use it where the current state matters.
 */
export function sharedReads(fresh: ClusterReads, clock: Clock): ClusterReads {
    const lists = new Map<string, { until: number; readonly listed: Promise<CachedList> }>();
    /** @param form the cache key, which distinguishes full lists from metadata-only lists */
    const listed = (form: string, read: () => Promise<readonly MetadataOnly[]>): Promise<CachedList> => {
        const cached = lists.get(form);
        if (cached !== undefined && clock.monotonic() <= cached.until) return cached.listed;
        const started = clock.monotonic();
        const startTtl = () => {
            const now = clock.monotonic();
            entry.until = now + Math.max(CACHE_TTL.milliseconds, 2 * (now - started));
        };
        const entry = { until: Infinity, listed: read().then((all) => ({ all, indexes: new Map() })) };
        lists.set(form, entry);
        entry.listed.then(startTtl, () => lists.delete(form));
        return entry.listed;
    };
    const whole = (resource: keyof Resources) => listed(resource, () => fresh.list(resource));
    return {
        async list<R extends keyof Resources>(resource: R, where: ListFilter = {}) {
            if (isUncached(resource, where)) return fresh.list(resource, where);
            const { namespace } = where;
            const isWhole = namespace === undefined || !CACHED_BY_NAMESPACE.includes(resource);
            const list = isWhole
                ? whole(resource)
                : listed(`${resource} in ${namespace}`, () => fresh.list(resource, { namespace }));
            return select(await list, where) as readonly Resources[R][];
        },
        listMetadata: async (resource, where = {}) =>
            isUncached(resource, where)
                ? fresh.listMetadata(resource, where)
                : select(await listed(`${resource} metadata`, () => fresh.listMetadata(resource)), where),
        async read<R extends keyof Resources>(resource: R, name: string, namespace?: string) {
            if (READ_UNCACHED.includes(resource)) return fresh.read(resource, name, namespace);
            return select(await whole(resource), { name, namespace })[0] as Resources[R] | undefined;
        },
    };
}

function isUncached(resource: keyof Resources, { labels, fields }: ListFilter): boolean {
    return NEVER_CACHED.test(resource) || labels !== undefined || fields !== undefined;
}

/** The field that each key of a {@link ListFilter} is compared with. */
const VALUES = {
    name: ({ metadata }: MetadataOnly) => metadata?.name,
    node: (pod: MetadataOnly) => (pod as V1Pod).spec?.nodeName,
    namespace: ({ metadata }: MetadataOnly) => metadata?.namespace,
} as const;
type Key = keyof typeof VALUES;

function select({ all, indexes }: CachedList, where: ListFilter): readonly MetadataOnly[] {
    const keys = (Object.keys(VALUES) as Key[]).filter((key) => where[key] !== undefined);
    const [first, ...others] = keys;
    if (first === undefined) return all;
    const index = indexes.getOrInsertComputed(first, () => Map.groupBy(all, (one) => VALUES[first](one) ?? ""));
    const found = index.get(where[first] ?? "") ?? [];
    return found.filter((one) => others.every((key) => VALUES[key](one) === where[key]));
}
