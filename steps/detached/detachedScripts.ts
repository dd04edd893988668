import type { Duration } from "../../model/duration";
import { loadScript, renderSettings } from "../hostScript";
import { CLEAN_ENVIRONMENT } from "../remoteCommand";

/**
 * Shell commands that start a step on a host and follow it until it exits, even if the connection breaks. A run's state
 * is in /run, so a reboot clears it.
 */

/** One run of a step. */
export interface DetachedRun {
    /** Name of its systemd unit. */
    readonly unit: string;
    /** Distinguishes this run from earlier ones of the same name. */
    readonly attempt: string;
    /** The ID of the boot in which it was requested. */
    readonly bootId: string;
    readonly script: string;
}

export interface FollowOptions {
    /** Whether to start the run if it does not exist. */
    readonly mayBegin: boolean;
    /** How long the host waits for it to finish. */
    readonly wait: Duration;
}

const FOLDER = "/run/quorate/steps";
const load = (name: string) => loadScript(__dirname, name);
const FOLLOW = load("follow.sh");
const MAIN = load("main.sh");
const FORGET = load("forget.sh");

/**
 * Starts the run if necessary, and waits for it. The script runs only once, even if this command is repeated or sent
 * concurrently. It is a single SSH request, so it cannot arrive in part. Exits 1 if the run cannot be started.
 */
export function followCommand(run: DetachedRun, { mayBegin, wait }: FollowOptions): string {
    const settings = {
        folder: FOLDER,
        unit: run.unit,
        attempt: run.attempt,
        boot_id: run.bootId,
        mode: mayBegin ? "begin" : "follow",
        seconds: wait.wholeSeconds,
        script: run.script,
        environment: CLEAN_ENVIRONMENT.split(" "),
        main: MAIN,
    };
    return [`# unit ${run.unit}`, ...renderSettings(settings), FOLLOW].join("\n");
}

/** Removes a run's state, once its result is known. */
export function forgetCommand({ unit, attempt }: DetachedRun): string {
    return [`# end of unit ${unit}`, ...renderSettings({ folder: FOLDER, unit, attempt }), FORGET].join("\n");
}
