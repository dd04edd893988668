import { KIND, type Matches, NAME, NAMESPACE, type Relation, equals, relate } from "./matching";
import { type GraphResource, type Typed, kindOf, nameOf, sharedByRules } from "./resource";
import { UNKNOWN, type Value, at, count, isAbsent, text } from "./value";
import { type PodSource, namespaceOf, replacesPods, workloadsOf } from "./workloads";

const AUTOSCALER = /^kubernetes:autoscaling\/v\d\w*:HorizontalPodAutoscaler$/;
const KEDA = /^kubernetes:keda\.sh\/\w+:ScaledObject$/;
/** Custom resources, except a VerticalPodAutoscaler: it has a `targetRef`, but changes only requests. */
const CUSTOM = /^kubernetes:(?![\w.]*\.k8s\.io\/|helm\.sh\/)[\w-]+\.[\w.-]+\//;
/** The kinds that are expected to name a workload, even while all their fields are unknown. */
const SCALERS = ["HorizontalPodAutoscaler", "ScaledObject", "Canary", "Rollout"];

/** The fields in which autoscalers and canary controllers name the workload whose replicas they control. */
const REFERENCES = ["scaleTargetRef", "targetRef", "workloadRef"];

/** A workload with the range of its replicas. */
export interface Counted extends PodSource {
    /** The fewest replicas that it may have; undefined while unknown. */
    readonly least: number | undefined;
    readonly most: number | undefined;
    /** The resource that overrides, or may override, the workload's own `replicas`. */
    readonly scaler: GraphResource | undefined;
}

/** Whether it is a HorizontalPodAutoscaler. */
export function isAutoscaler({ type }: Typed): boolean {
    return AUTOSCALER.test(type);
}

/** Whether the resource may decide how many replicas a workload has: an autoscaler, or an object that an operator reads. */
export function mayScale(resource: Typed): boolean {
    return isAutoscaler(resource) || CUSTOM.test(resource.type);
}

/** An autoscaler's `minReplicas`, which defaults to 1. */
export function autoscalerMinimum(autoscaler: GraphResource): number | undefined {
    return count(at(autoscaler.properties, "spec", "minReplicas"), 1);
}

/** The workloads that a drain moves, each with its scaler's range, or else its own `replicas`, which defaults to 1. */
export const countedOf = sharedByRules((resource) => replacesPods(resource) || mayScale(resource), withReplicas);

function withReplicas(resources: readonly GraphResource[]): readonly Counted[] {
    const workloads = workloadsOf(resources.filter(replacesPods)).filter(({ podSpec }) => !isAbsent(podSpec));
    const scaling = referencesOf(resources.filter(mayScale), workloads);
    return workloads.map((workload) => {
        const own = at(workload.resource.properties, "spec", "replicas");
        const { sure, maybe } = scaling.selectorsOf(workload);
        const [scaler] = sure;
        if (scaler !== undefined) return { ...workload, ...rangeOf(scaler), scaler };
        // A scaler of an unknown target must not hide every workload: one that it scales leaves `replicas` out.
        if (maybe !== undefined && (isAbsent(own) || text(at(referenceOf(maybe), "name")) !== undefined))
            return { ...workload, least: undefined, most: undefined, scaler: maybe };
        return { ...workload, least: count(own, 1), most: count(own, 1), scaler: undefined };
    });
}

/** Which of these autoscalers, of any kind, name which workloads. */
export function referencesOf(
    scalers: readonly GraphResource[],
    workloads: readonly PodSource[],
): Relation<GraphResource, PodSource> {
    return relate(
        scalers.flatMap((scaler) => {
            const reference = referenceOf(scaler);
            if (isAbsent(reference)) return [];
            const kind = at(reference, "kind");
            const named = [equals(NAMESPACE, namespaceOf(scaler)), equals(NAME, at(reference, "name"))];
            return [[scaler, isAbsent(kind) ? named : [...named, equals(KIND, kind)]]];
        }),
        workloads.map((each) => {
            const fixed = { [NAMESPACE]: each.namespace, [KIND]: kindOf(each.resource), [NAME]: each.name };
            return [each, { labels: undefined, fixed }];
        }),
    );
}

/** The workloads that one Service or PDB selects, such as a stable one and its canary. */
export interface Selected {
    /** Those that have replicas, sorted by name. Workloads of one name are in different clusters; this is the largest. */
    readonly workloads: readonly Counted[];
    /** The copies of each workload, by its name in findings. */
    readonly copies: ReadonlyMap<string, readonly Counted[]>;
    /** The total of the minimum replicas, in the cluster that has this copy; undefined while unknown. */
    least(here?: Counted): number | undefined;
}

/** Returns a function that adds up the replicas of a selector's matches, once for equal selectors. */
export function replicaTotals(): (matches: Matches<Counted>) => Selected {
    const known = new Map<Matches<Counted>, Selected>();
    return (matches) => known.getOrInsertComputed(matches, ({ sure }) => selectedOf(sure));
}

function selectedOf(all: Iterable<Counted>): Selected {
    const copies = Map.groupBy(all, ({ resource }) => nameOf(resource));
    const size = ({ least = Infinity }: Counted): number => least;
    const largest = new Map(
        [...copies].map(([name, same]) => [name, same.reduce((one, other) => (size(other) > size(one) ? other : one))]),
    );
    const unknown = [...largest.values()].filter(({ least }) => least === undefined);
    const total = [...largest.values()].reduce((sum, { least = 0 }) => sum + least, 0);
    return {
        workloads: [...largest.keys()]
            .sort()
            .flatMap((name) => largest.get(name) ?? [])
            .filter(size),
        copies,
        least(here) {
            const replaced = here && largest.get(nameOf(here.resource));
            if (unknown.some((each) => each !== replaced) || (here && here.least === undefined)) return undefined;
            return total - (replaced?.least ?? 0) + (here?.least ?? 0);
        },
    };
}

function referenceOf(scaler: GraphResource): Value {
    const spec = at(scaler.properties, "spec");
    if (spec === UNKNOWN && !SCALERS.includes(kindOf(scaler))) return undefined;
    return REFERENCES.map((place) => at(spec, place)).find((reference) => !isAbsent(reference));
}

/** Unknown for other kinds of scaler. KEDA scales between 0 and 100 by default. */
function rangeOf(scaler: GraphResource): Pick<Counted, "least" | "most"> {
    const spec = at(scaler.properties, "spec");
    if (isAutoscaler(scaler)) return { least: autoscalerMinimum(scaler), most: count(at(spec, "maxReplicas")) };
    if (!KEDA.test(scaler.type)) return { least: undefined, most: undefined };
    return { least: count(at(spec, "minReplicaCount"), 0), most: count(at(spec, "maxReplicaCount"), 100) };
}
