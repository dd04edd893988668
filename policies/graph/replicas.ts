import { type GraphResource, type Typed, nameOf } from "./resource";
import { type Match, hidesPods, refersTo, selects } from "./selectors";
import { type Value, at, count, isAbsent } from "./value";
import { type Workload, isReplicated, namespaceOf, workloadsOf } from "./workloads";

const AUTOSCALER = /^kubernetes:autoscaling\/v\d\w*:HorizontalPodAutoscaler$/;
const KEDA = /^kubernetes:keda\.sh\/\w+:ScaledObject$/;

/** Where objects name the workload whose replicas they decide: autoscalers, and canaries that take its pods over. */
const REFERENCES = ["scaleTargetRef", "targetRef", "workloadRef"];

/** The fewest replicas that a workload has, and who says so. */
export interface Replicas {
    /** Undefined while unknown. */
    readonly least: number | undefined;
    /** What decides in place of the workload's own number. */
    readonly scaler: GraphResource | undefined;
}

/** A HorizontalPodAutoscaler. */
export function isAutoscaler({ type }: Typed): boolean {
    return AUTOSCALER.test(type);
}

/** Whether the resource may decide how many replicas a workload has: an autoscaler, or an object that an operator reads. */
export function mayScale(resource: Typed): boolean {
    return isAutoscaler(resource) || hidesPods(resource);
}

/** The fewest that an autoscaler keeps; Kubernetes takes 1 where nothing is said. */
export function autoscalerMinimum(autoscaler: GraphResource): number | undefined {
    return count(at(autoscaler.properties, "spec", "minReplicas"), 1);
}

/** What a workload has at least: what its scaler keeps, else its own number; 1 where nothing is said. */
export function replicasOf(workload: Workload, resources: readonly GraphResource[]): Replicas {
    const scalers = resources.filter(mayScale).map((scaler) => ({ scaler, match: decidesOn(scaler, workload) }));
    const decides = scalers.find(({ match }) => match === "yes")?.scaler;
    if (decides !== undefined) return { least: minimumOf(decides), scaler: decides };
    const undecided = scalers.some(({ match }) => match === "maybe");
    const own = count(at(workload.resource.properties, "spec", "replicas"), 1);
    return { least: undecided ? undefined : own, scaler: undefined };
}

/** A workload with its replicas. Those of one name are in different clusters; nothing tells what else is in which. */
export interface Counted {
    readonly workload: Workload;
    /** As findings call it. */
    readonly name: string;
    /** Undefined while unknown. */
    readonly least: number | undefined;
}

/** The workloads of a stack that have replicas. */
export function countedOf(resources: readonly GraphResource[]): readonly Counted[] {
    return workloadsOf(resources.filter(isReplicated)).map((workload) => ({
        workload,
        name: nameOf(workload.resource),
        least: replicasOf(workload, resources).least,
    }));
}

/** The pods of several workloads that one Service or budget takes, such as a stable one and its canary. */
export interface Selected {
    /** Those with replicas, in the order of their names. */
    readonly workloads: readonly Workload[];
    /** Of all together; undefined while unknown. */
    readonly least: number | undefined;
}

/**
 * What a Service or budget takes, or may take, in one cluster. Of several workloads with one name the largest counts: it may be the
 * one that is there, so what is too few then is too few for sure.
 * @param here one that is known to be in that cluster; others of its name are not
 */
export function selectedBy(selector: GraphResource, stack: readonly Counted[], here?: Counted): Selected {
    const largest = new Map<string, Counted>();
    for (const one of stack) {
        if (one.name === here?.name && one !== here) continue;
        const match = selects(selector, one.workload);
        if (match === "no") continue;
        const least = match === "yes" ? one.least : undefined;
        const before = largest.get(one.name);
        if (before === undefined || (least ?? Infinity) > (before.least ?? Infinity))
            largest.set(one.name, { ...one, least });
    }
    const counted = [...largest.values()].toSorted((one, other) => one.name.localeCompare(other.name));
    const counts = counted.flatMap(({ least }) => least ?? []);
    return {
        workloads: counted.filter(({ least }) => least !== 0).map(({ workload }) => workload),
        least: counts.length < counted.length ? undefined : counts.reduce((sum, one) => sum + one, 0),
    };
}

function decidesOn(scaler: GraphResource, workload: Workload): Match {
    const spec = at(scaler.properties, "spec");
    const references: readonly Value[] = REFERENCES.map((place) => at(spec, place)).filter((value) => !isAbsent(value));
    const matches = references.map((reference) => refersTo(reference, namespaceOf(scaler), workload));
    return matches.find((match) => match === "yes") ?? matches.find((match) => match === "maybe") ?? "no";
}

/** Undefined for scalers whose fields nobody here knows; KEDA goes down to none unless told otherwise. */
function minimumOf(scaler: GraphResource): number | undefined {
    if (isAutoscaler(scaler)) return autoscalerMinimum(scaler);
    return KEDA.test(scaler.type) ? count(at(scaler.properties, "spec", "minReplicaCount"), 0) : undefined;
}
