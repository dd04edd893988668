import type { RequestCounts } from "../probe/requestCounts";

/** `quorate probe`, running concurrently with a run. */
export interface Prober {
    /** Stops it and waits for its report. */
    stop(): Promise<ProberResult>;
    /** How the error budget is exceeded by now; empty if it is not. @throws Error if the prober does not respond */
    exceededSoFar?(): Promise<string>;
    /** Calls the listener once a second, and before each response to {@link exceededSoFar}. */
    onCounts?(listener: (counts: RequestCounts) => void): void;
}

/** The prober's result. */
export interface ProberResult {
    /** Its exit status: 0 within the error budget, 1 over it, anything else is inconclusive. */
    readonly code: number;
    readonly summary: string;
    /** How the error budget is exceeded, also in an inconclusive measurement. */
    readonly exceeded?: string;
    /** No application was measured. */
    readonly isApiOnly?: boolean;
    /** Why its samples or its report could not be saved. */
    readonly unsaved?: string | undefined;
    /** Path of the report page. */
    readonly report: string;
}
