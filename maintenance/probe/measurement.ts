import type { MaintenanceEvents } from "./maintenanceEvents";
import type { Pause, ProbeReport, SessionCounts } from "./reportShape";
import type { ServicesReport } from "./services/outages";
import type { Tally } from "./tally";
import type { Target } from "./target";

/** How many requests were planned for a target, and how many of them the prober did not send. */
export interface Dispatch {
    readonly planned: number;
    /** Not sent because too many were in flight. */
    readonly crowded: number;
    /** Not sent because the prober was too late. */
    readonly missed: number;
    /** Only for WebSockets. */
    readonly sessions?: SessionCounts;
}

/** The raw results of a run, before they are compared with the error budget. */
export interface Measurement {
    readonly cluster: string;
    readonly seed: number;
    /** Milliseconds since 1970. */
    readonly start: number;
    readonly end: number;
    readonly targets: readonly Target[];
    /** By target. */
    readonly dispatch: ReadonlyMap<string, Dispatch>;
    readonly tally: Tally;
    readonly stalls: readonly Pause[];
    readonly watch: { readonly opened: number; readonly gaps: readonly Pause[] } | null;
    readonly cost: ProbeReport["cost"];
    readonly events: MaintenanceEvents;
    readonly services?: ServicesReport | undefined;
}
