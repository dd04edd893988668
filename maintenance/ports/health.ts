import type { GateSource } from "../../model/gates";
import type { ResourceCheck } from "../../model/resourceChecks";

/** The result of one health check for one object. */
export interface HealthResult {
    readonly check: ResourceCheck;
    /** For example `Cluster shop/db`; only the kind if there is none, or none could be read. */
    readonly object: string;
    /** Completes a sentence about the object; undefined if it is healthy. */
    readonly failure: string | undefined;
    readonly warnings?: readonly string[] | undefined;
    /** The value of the check's `updateField`. */
    readonly updated?: string | undefined;
}

/** The labels of a series or an alert. */
export type Labels = Readonly<Record<string, string>>;

/** An alert, series or pod that keeps a gate from passing. */
export interface Blocker {
    /** For example `alert DiskFull`. */
    readonly name: string;
    readonly labels?: Labels;
    /** Only for a pod. */
    readonly node?: string;
}

/** The cluster's health checks. */
export interface HealthReadings {
    /**
     * Evaluates the checks on objects. A check whose objects cannot be read fails.
     * @throws if no API server responds
     */
    results(): Promise<readonly HealthResult[]>;
    /** Evaluates one gate. @throws Error, without credentials, if that is not possible */
    blockers(gate: GateSource): Promise<readonly Blocker[]>;
}

/** A line for each failure. */
export function healthFailures(results: readonly HealthResult[]): string[] {
    return results.flatMap(({ check, object, failure }) =>
        failure === undefined ? [] : [`health check ${check.name}: ${object} ${failure}`],
    );
}

/** Returns a function that fails each result until its `updateField` differs from the first one seen. No clocks are compared. */
export function requireUpdates(): (results: readonly HealthResult[]) => HealthResult[] {
    const first = new Map<string, string | undefined>();
    return (results) =>
        results.map((result) => {
            const { check, object, failure, updated } = result;
            const key = `${check.name} ${object}`;
            if (!first.has(key)) first.set(key, updated);
            if (check.updateField === undefined || !hasObject(result) || updated !== first.get(key)) return result;
            return { ...result, failure: failure ?? `has not updated ${check.updateField} since the node's return` };
        });
}

/** Every warning as `CHECK OBJECT: WARNING`. Journals and the record of faults store these. */
export function healthWarnings(results: readonly HealthResult[]): string[] {
    return results.flatMap((result) => (result.warnings ?? []).map((warning) => warningKey(result, warning)));
}

/** A line for each new warning. @param isNew takes an entry of {@link healthWarnings} */
export function newWarnings(results: readonly HealthResult[], isNew: (key: string) => boolean): string[] {
    return results.flatMap((result) =>
        (result.warnings ?? [])
            .filter((warning) => isNew(warningKey(result, warning)))
            .map((warning) => `health check ${result.check.name}: ${result.object} has a new warning: ${warning}`),
    );
}

/** One check, as `quorate status` and a plan list it. */
export interface HealthSummary {
    readonly name: string;
    readonly kind: string;
    /** How many objects it has evaluated. */
    readonly objects: number;
    readonly passes: boolean;
    readonly warnings: readonly string[];
}

/** An entry for each check that applies to the cluster. */
export function healthSummaries(results: readonly HealthResult[]): HealthSummary[] {
    return [...Map.groupBy(results, ({ check }) => check.name)].map(([name, own]) => ({
        name,
        kind: own[0]?.check.kind ?? "",
        objects: own.filter(hasObject).length,
        passes: healthFailures(own).length === 0,
        warnings: [...new Set(own.flatMap(({ warnings = [] }) => warnings))],
    }));
}

function warningKey({ check, object }: HealthResult, warning: string): string {
    return `${check.name} ${object}: ${warning}`;
}

function hasObject({ check, object }: HealthResult): boolean {
    return object !== check.kind;
}
