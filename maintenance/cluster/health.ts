import type { ResourceCheck } from "../../model/resourceChecks";

/** The result of one health check for one object. */
export interface HealthResult {
    readonly check: ResourceCheck;
    /** For example `Cluster shop/db`; only the kind if no object could be read. */
    readonly object: string;
    /** Completes a sentence about the object; undefined if it is healthy. */
    readonly failure: string | undefined;
    /** The value of the check's `updateField`. */
    readonly updated?: string | undefined;
}

/** The cluster's health checks. */
export interface HealthReadings {
    /** Evaluates all of them. One whose objects cannot be read fails. @throws when no API server responds */
    results(): Promise<readonly HealthResult[]>;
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
            if (check.updateField === undefined || updated !== first.get(key)) return result;
            return { ...result, failure: failure ?? `has not updated ${check.updateField} since the node's return` };
        });
}
