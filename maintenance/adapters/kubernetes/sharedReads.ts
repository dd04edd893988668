import type { Pod } from "./pod";
import type { ClusterReads, MetadataOnly, Resources, Where } from "./clusterReads";
import { Duration } from "../../../model/duration";
import { groupBy } from "../../../model/groupBy";
import type { Clock } from "../../base/clock";

/** One list answers all that is asked within this time after it came, or in twice the time that it took if that is longer. */
const SHARED = Duration.seconds(5);

/** Old ReplicaSets are many, and hardly anybody asks for one as a whole. */
const ASKED_BY_NAME: readonly (keyof Resources)[] = ["apps/v1/replicasets"];
/** There is one or more for each Service, and only those of the nodes' own pods are asked for, which few namespaces have. */
const SHARED_BY_NAMESPACE: readonly (keyof Resources)[] = ["discovery.k8s.io/v1/endpointslices"];

interface Listed {
    readonly all: readonly MetadataOnly[];
    /** By what they are asked for; made at the first such question. */
    readonly indexes: Map<Key, ReadonlyMap<string, MetadataOnly[]>>;
}

/**
 * For questions about hundreds of hosts at once, as a plan has them: each resource is listed once, nearly always as a whole, and what
 * is asked of it is up to 5 s old. Not for what must be true now.
 */
export function sharedReads(fresh: ClusterReads, clock: Clock): ClusterReads {
    const lists = new Map<string, { until: number; readonly listed: Promise<Listed> }>();
    /** @param form tells lists of whole objects from those of metadata */
    const listed = (form: string, read: () => Promise<readonly MetadataOnly[]>): Promise<Listed> => {
        const known = lists.get(form);
        if (known !== undefined && clock.monotonic() <= known.until) return known.listed;
        const begun = clock.monotonic();
        const share = () => {
            const now = clock.monotonic();
            asked.until = now + Math.max(SHARED.milliseconds, 2 * (now - begun));
        };
        const asked = { until: Infinity, listed: read().then((all) => ({ all, indexes: new Map() })) };
        lists.set(form, asked);
        asked.listed.then(share, () => lists.delete(form));
        return asked.listed;
    };
    const whole = (resource: keyof Resources) => listed(resource, () => fresh.list(resource));
    return {
        async list<R extends keyof Resources>(resource: R, where: Where = {}) {
            const { namespace } = where;
            const isWhole = namespace === undefined || !SHARED_BY_NAMESPACE.includes(resource);
            const list = isWhole
                ? whole(resource)
                : listed(`${resource} in ${namespace}`, () => fresh.list(resource, { namespace }));
            return chosen(await list, where) as readonly Resources[R][];
        },
        listMetadata: async (resource, where = {}) =>
            chosen(await listed(`${resource} metadata`, () => fresh.listMetadata(resource)), where),
        async read<R extends keyof Resources>(resource: R, name: string, namespace?: string) {
            if (ASKED_BY_NAME.includes(resource)) return fresh.read(resource, name, namespace);
            return chosen(await whole(resource), { name, namespace })[0] as Resources[R] | undefined;
        },
    };
}

/** What each part of a {@link Where} is compared with. */
const VALUES = {
    name: ({ metadata }: MetadataOnly) => metadata?.name,
    node: (pod: MetadataOnly) => (pod as Pod).spec?.nodeName,
    namespace: ({ metadata }: MetadataOnly) => metadata?.namespace,
} as const;
type Key = keyof typeof VALUES;

function chosen({ all, indexes }: Listed, where: Where): readonly MetadataOnly[] {
    const keys = (Object.keys(VALUES) as Key[]).filter((key) => where[key] !== undefined);
    const [first, ...others] = keys;
    if (first === undefined) return all;
    const index = indexes.get(first) ?? groupBy(all, (one) => VALUES[first](one) ?? "");
    indexes.set(first, index);
    const found = index.get(where[first] ?? "") ?? [];
    return found.filter((one) => others.every((key) => VALUES[key](one) === where[key]));
}
