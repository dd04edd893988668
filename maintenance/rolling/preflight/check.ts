import type { Duration } from "../../../model/duration";
import type { Finding } from "../../base/check";
import type { Report } from "../../ports/report";
import type { Action } from "../../engine/action";
import type { Plan } from "../../engine/plan";
import type { DisruptionFacts } from "../../ports/disruptionFacts";
import type { RollingContext } from "../../phases/hostScope";
import type { RunSettings } from "../../phases/runSettings";

/** A safeguard that is evaluated before a run starts. It makes its own queries, and changes nothing. */
export interface PreflightCheck<Run = PlannedRun> {
    /** The subject of "could not be checked", which is the finding if `evaluate` throws. */
    readonly name: string;
    /** A `problem` refuses the run, and a `warning` does not. Each finding says what to do, including any option that overrides it. */
    evaluate(run: Run): Promise<readonly Finding[]> | readonly Finding[];
}

/** What a planner returns. It always has its steps, so that every check can run. */
export interface Planned<P extends Plan = Plan> {
    readonly plan: P;
    /** About the change itself, such as a version that the cluster cannot be upgraded to. */
    readonly findings: readonly Finding[];
}

/** A host whose services restart during a run, or before it returns to service. */
export interface Restart {
    readonly host: string;
    /** Whether the run may reboot it. */
    readonly boots: boolean;
    /** The planner has evaluated the state of its packages, which the run may repair. */
    readonly managesPackages?: true;
}

/** A rolling run that has not started. */
export interface PlannedRun extends RollingContext, Planned {
    readonly runId: string;
    readonly action: Action;
    readonly settings: RunSettings;
    /** The cluster as it is declared, including workers that the run skips only because they are down. */
    readonly declared: Omit<RollingContext, "settings">;
    /** What the plan was made from. */
    readonly facts: DisruptionFacts;
    /** Whether the action drains its hosts. If not, its planner evaluates the cluster's health itself. */
    readonly drains: boolean;
    readonly restarts: readonly Restart[];
    /** The runs that `--accept-faults` names. */
    readonly acceptedFaults: readonly string[];
    readonly isUnattended: boolean;
    /** Prints what a check is waiting for. */
    readonly report: Report;
    /**
     * How much is left of a timeout that started when planning did. All checks count from that moment, so that their
     * waits do not add up.
     */
    remaining(timeout: Duration): Duration;
}
