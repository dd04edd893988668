import { type GraphResource, type Typed, nameOf } from "./resource";
import { type Match, hidesPods, refersTo, selects } from "./selectors";
import { type Value, at, count, isAbsent } from "./value";
import { type Workload, isReplicated, namespaceOf, workloadsOf } from "./workloads";

const AUTOSCALER = /^kubernetes:autoscaling\/v\d\w*:HorizontalPodAutoscaler$/;
const KEDA = /^kubernetes:keda\.sh\/\w+:ScaledObject$/;

/** The fields in which autoscalers and canary controllers name the workload whose replicas they control. */
const REFERENCES = ["scaleTargetRef", "targetRef", "workloadRef"];

/** A workload's minimum number of replicas, and where that comes from. */
export interface Replicas {
    /** Undefined while unknown. */
    readonly least: number | undefined;
    /** The resource that overrides the workload's own `replicas`. */
    readonly scaler: GraphResource | undefined;
}

export function isAutoscaler({ type }: Typed): boolean {
    return AUTOSCALER.test(type);
}

/** Whether the resource may decide how many replicas a workload has: an autoscaler, or an object that an operator reads. */
export function mayScale(resource: Typed): boolean {
    return isAutoscaler(resource) || hidesPods(resource);
}

/** An autoscaler's `minReplicas`, which defaults to 1. */
export function autoscalerMinimum(autoscaler: GraphResource): number | undefined {
    return count(at(autoscaler.properties, "spec", "minReplicas"), 1);
}

/** A workload's minimum replicas: its scaler's minimum, or else its own `replicas`, which defaults to 1. */
export function replicasOf(workload: Workload, resources: readonly GraphResource[]): Replicas {
    const scalers = resources.filter(mayScale).map((scaler) => ({ scaler, match: scalesWorkload(scaler, workload) }));
    const decides = scalers.find(({ match }) => match === "yes")?.scaler;
    if (decides !== undefined) return { least: minimumOf(decides), scaler: decides };
    const undecided = scalers.some(({ match }) => match === "maybe");
    const own = count(at(workload.resource.properties, "spec", "replicas"), 1);
    return { least: undecided ? undefined : own, scaler: undefined };
}

/** A workload with its replicas. Workloads with the same name must be in different clusters. */
export interface WorkloadReplicas {
    readonly workload: Workload;
    /** Its name in findings. */
    readonly name: string;
    /** Undefined while unknown. */
    readonly least: number | undefined;
}

/** The workloads of a stack that have replicas. */
export function countedOf(resources: readonly GraphResource[]): readonly WorkloadReplicas[] {
    return workloadsOf(resources.filter(isReplicated)).map((workload) => ({
        workload,
        name: nameOf(workload.resource),
        least: replicasOf(workload, resources).least,
    }));
}

/** The workloads that one Service or PDB selects, such as a stable one and its canary. */
export interface SelectedWorkloads {
    /** The workloads that have replicas, sorted by name. */
    readonly workloads: readonly Workload[];
    /** Their total minimum replicas; undefined while unknown. */
    readonly least: number | undefined;
}

/**
 * The workloads that a Service or PDB selects, or may select, in one cluster. Among workloads with the same name the
 * largest counts, so that too few replicas are reported only if that is certain.
 * @param here a workload that is known to be in that cluster, which rules out others of its name
 */
export function selectedBy(
    selector: GraphResource,
    stack: readonly WorkloadReplicas[],
    here?: WorkloadReplicas,
): SelectedWorkloads {
    const largest = new Map<string, WorkloadReplicas>();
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

function scalesWorkload(scaler: GraphResource, workload: Workload): Match {
    const spec = at(scaler.properties, "spec");
    const references: readonly Value[] = REFERENCES.map((place) => at(spec, place)).filter((value) => !isAbsent(value));
    const matches = references.map((reference) => refersTo(reference, namespaceOf(scaler), workload));
    return matches.find((match) => match === "yes") ?? matches.find((match) => match === "maybe") ?? "no";
}

/** Undefined for unknown kinds of scaler. KEDA scales to zero by default. */
function minimumOf(scaler: GraphResource): number | undefined {
    if (isAutoscaler(scaler)) return autoscalerMinimum(scaler);
    return KEDA.test(scaler.type) ? count(at(scaler.properties, "spec", "minReplicaCount"), 0) : undefined;
}
