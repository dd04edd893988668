import type { MaintenanceEvents } from "./maintenanceEvents";
import type { Pause, SessionCounts } from "./reportShape";
import type { Sample } from "./sample";
import type { Target } from "./target";

/** Requests of one target that the plan had, and those that were not sent for the prober's own reasons. */
export interface Dispatch {
    readonly planned: number;
    /** Too many were under way. */
    readonly crowded: number;
    /** The prober came too late for them. */
    readonly missed: number;
    /** Only for WebSockets. */
    readonly sessions?: SessionCounts;
}

/** Everything that a run has measured, before it is judged. */
export interface Measurement {
    readonly cluster: string;
    readonly seed: number;
    /** Milliseconds since 1970. */
    readonly start: number;
    readonly end: number;
    readonly targets: readonly Target[];
    /** By target. */
    readonly dispatch: ReadonlyMap<string, Dispatch>;
    readonly samples: readonly Sample[];
    readonly stalls: readonly Pause[];
    readonly watch: { readonly opened: number; readonly gaps: readonly Pause[] } | null;
    readonly cost: {
        readonly cpuSeconds: number;
        readonly peakMemoryMiB: number;
        readonly waitedSeconds: number | null;
    };
    readonly events: MaintenanceEvents;
}
