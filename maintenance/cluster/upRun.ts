const PREFIX = "leave-";

/** The run in which `pulumi up` sees to it that balancers and control planes may be changed. */
export const CHANGE_RUN = "change";

/**
 * The run that takes this host out of its cluster. Its id is the same whenever `pulumi up` begins it anew, so it takes the lock and
 * the cordon over from an earlier attempt that broke off.
 */
export function departureRun(host: string): string {
    return `${PREFIX}${host}`;
}

/** Whether a run is part of a `pulumi up`: nobody has to resume it, and others may go on when its process is dead. */
export function isUpRun(runId: string): boolean {
    return runId === CHANGE_RUN || runId.startsWith(PREFIX);
}
