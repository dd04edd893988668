import { randomUUID } from "node:crypto";
import { Duration } from "../../../model/duration";
import { followCommand, forgetCommand, type DetachedRun } from "../../../steps/detached/detachedScripts";
import { ageOf, type Clock, readClock, systemClock } from "../../base/clock";
import {
    BrokenConnectionError,
    execOk,
    HostKeyError,
    RemoteError,
    tail,
    UnreachableError,
    type ExecResult,
    type Remote,
    type RemoteHost,
} from "./remote";

/** A long-running change to a host. It runs as a systemd unit, so that it survives a lost SSH connection. */
export interface DetachedStep {
    /** The name of its systemd unit, the same for every execution, for example `quorate-stop-api-server`. */
    readonly unit: string;
    /** A bash script without secrets. It must be safe to rerun after an interruption at any point. */
    readonly script: string;
    /** What it does, for errors, as in "stopping the API server". */
    readonly what: string;
    /** How long quorate waits for it, including reconnects. The step is not stopped at the deadline. */
    readonly deadline: Duration;
}

/** Options for waiting for a step. */
export interface StepWatch {
    readonly clock?: Clock | undefined;
    /** Receives a line while the host is unreachable, whenever the reason changes. */
    readonly report?: ((line: string) => void) | undefined;
}

/**
 * A step starts within this time of the request, or never. The cluster lock is verified just before the request, and
 * may have been lost by a later start.
 */
const START_WITHIN = Duration.seconds(10);
const REDIAL_PAUSE_MILLISECONDS = 250;
/** Extra time to start the step on a busy host, and to receive the response. */
const MARGIN = Duration.seconds(15);
/** The host is queried once more after the deadline, because this process may have been suspended until then. */
const LAST_WAIT = Duration.seconds(1);
const SHORT = Duration.seconds(5);
/** An exit status from this value up means that a signal killed the shell. */
const SIGNAL_EXIT_BASE = 128;

/**
 * Runs a step as a systemd unit on the host, and returns its standard output. If the connection breaks, it reconnects
 * until the deadline and reattaches to the same execution, so the script runs only once. If a unit with the same name
 * is already running, for example from a killed quorate process, this waits for that one.
 * @throws RemoteError like `execOk`; also if the host reboots during the step, and at the deadline, with the unit's
 * name
 * @throws UnreachableError if the host is unreachable at the start
 */
export async function runDetached(
    remote: Remote,
    host: RemoteHost,
    step: DetachedStep,
    watch: StepWatch = {},
): Promise<string> {
    const { unit, script } = step;
    const run: DetachedRun = { unit, attempt: randomUUID(), bootId: await bootId(remote, host), script };
    const result = await follow(remote, host, step, run, watch);
    const stdout = conclude(host, step, result);
    await remote.exec(host, forgetCommand(run), { timeout: SHORT }).catch(() => undefined);
    return stdout;
}

/** Nothing has started yet, so a stale pooled connection is retried once, and an unreachable host is an error. */
async function bootId(remote: Remote, host: RemoteHost): Promise<string> {
    const command = "cat /proc/sys/kernel/random/boot_id";
    const read = () => execOk(remote, host, command, { timeout: SHORT, what: "reading the boot ID" });
    const text = await read().catch((error: unknown) => {
        if (error instanceof BrokenConnectionError) return read();
        throw error;
    });
    return text.trim();
}

/** Starts or reattaches to the step, and returns the host's first complete response about it. */
async function follow(
    remote: Remote,
    host: RemoteHost,
    step: DetachedStep,
    run: DetachedRun,
    { clock = systemClock, report }: StepWatch,
): Promise<ExecResult> {
    const ordered = readClock(clock);
    let lastFailure = "";
    for (;;) {
        const left = step.deadline.milliseconds - (clock.monotonic() - ordered.monotonic);
        const wait = Duration.milliseconds(Math.max(left, LAST_WAIT.milliseconds));
        const mayBegin = ageOf(ordered, clock) < START_WITHIN.milliseconds;
        const before = lastFailure;
        try {
            const command = followCommand(run, { mayBegin, wait });
            const result = await remote.exec(host, command, { timeout: wait.plus(MARGIN) });
            if (result.code < SIGNAL_EXIT_BASE) return result;
            lastFailure = "the shell that waits for it was killed";
        } catch (error) {
            if (error instanceof HostKeyError || !(error instanceof RemoteError)) throw error;
            if (!(error instanceof BrokenConnectionError || error instanceof UnreachableError))
                throw unfinished(host, step, error.what);
            lastFailure = error.what;
        }
        if (left <= 0) throw unfinished(host, step, `timed out after ${step.deadline}; last seen: ${lastFailure}`);
        if (lastFailure !== before) report?.(`${step.what}: ${lastFailure}; retrying`);
        await clock.pause(REDIAL_PAUSE_MILLISECONDS);
    }
}

function unfinished(host: RemoteHost, { what, unit }: DetachedStep, why: string): RemoteError {
    const advice = `it may still be running on the host; check there with: systemctl status ${unit}`;
    return new RemoteError(host.name, `${what}: ${why}; ${advice}`);
}

const INTERRUPTED: Readonly<Record<Exclude<RunState["kind"], "ended" | "running">, (what: string) => string>> = {
    killed: (what) => `${what} left no exit status: its unit was stopped or killed; run again`,
    stopping: (what) => `the host started to shut down while ${what}; run again when it is back`,
    rebooted: (what) => `the host rebooted while ${what}; run again`,
    "not begun": (what) =>
        `${what} was not started: the connection was lost and not restored within ${START_WITHIN}; run again`,
};

function conclude(host: RemoteHost, step: DetachedStep, { code, stdout, stderr }: ExecResult): string {
    const state = parseFollowed(stdout);
    if (state === undefined) {
        const what = `${step.what} as unit ${step.unit} failed with exit status ${code}`;
        throw new RemoteError(host.name, what, code, tail(stderr || stdout));
    }
    if (state.kind === "running") throw unfinished(host, step, `timed out after ${step.deadline}`);
    if (state.kind !== "ended") throw new RemoteError(host.name, INTERRUPTED[state.kind](step.what));
    if (state.status === 0) return state.stdout;
    const what = `${step.what} failed with exit status ${state.status}`;
    throw new RemoteError(host.name, what, state.status, tail(stderr || state.stdout));
}
/**
 * The state of one execution of a detached step, as its host reports it:
 * - `running`: it is still running after the wait.
 * - `killed`: it left no exit status.
 * - `stopping`: it left no exit status, and the host is shutting down, so systemd may no longer respond.
 * - `rebooted`: the host has another boot ID.
 * - `not begun`: it does not exist, and it is too late to start it.
 */
export type RunState =
    | { readonly kind: "ended"; readonly status: number; readonly stdout: string }
    | { readonly kind: "running" | "killed" | "stopping" | "rebooted" | "not begun" };

const OTHER_STATES = ["running", "killed", "stopping", "rebooted", "not begun"] as const;

/** Parses the output of `followCommand`; undefined for any other text. */
export function parseFollowed(stdout: string): RunState | undefined {
    const end = stdout.indexOf("\n");
    const first = stdout.slice(0, end);
    const status = /^ended (\d+)$/.exec(first)?.[1];
    if (status !== undefined) return { kind: "ended", status: Number(status), stdout: stdout.slice(end + 1) };
    const kind = OTHER_STATES.find((state) => state === first);
    return kind === undefined ? undefined : { kind };
}
