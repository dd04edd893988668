import type { Purpose } from "./phase";

/** The start or end of a phase on a host. The prober reads these from `--events`. */
export interface RunEvent {
    /** ISO 8601. */
    readonly time: string;
    readonly host: string;
    readonly phase: string;
    readonly purpose: Purpose;
    readonly state: "started" | "finished" | "failed";
    /** For `failed`, the reason. For `started`, the phase's description. */
    readonly detail: string;
    /** The phase's timeout. */
    readonly deadlineMs?: number;
    /** With `--accept-downtime`: whose requests are expected to fail, `api` or `ingress`. */
    readonly downtime?: readonly string[];
}

/** Receives a run's progress. Its methods must neither throw nor block. */
export interface RunReporter {
    event(event: RunEvent): void;
    /** The latest observation of a phase that is waiting. */
    observed(host: string, line: string): void;
    /** The run is finished with a host. `put-back` means that the host was rolled back. */
    hostEnded(host: string, how: "done" | "put-back" | "skipped" | "failed", why: string): void;
    line(text: string): void;
    warn(text: string): void;
}

/** A reporter that forwards to several reporters. */
export function combineReporters(reporters: readonly RunReporter[]): RunReporter {
    return {
        event: (event) => reporters.forEach((reporter) => reporter.event(event)),
        observed: (host, line) => reporters.forEach((reporter) => reporter.observed(host, line)),
        hostEnded: (host, how, why) => reporters.forEach((reporter) => reporter.hostEnded(host, how, why)),
        line: (text) => reporters.forEach((reporter) => reporter.line(text)),
        warn: (text) => reporters.forEach((reporter) => reporter.warn(text)),
    };
}
