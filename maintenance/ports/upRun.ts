const PREFIX = "leave-";

/** The run ID that `pulumi up` uses to check that load balancers and control planes may be changed. */
export const CHANGE_RUN = "change";

/**
 * The ID of the run that removes this host. It is the same in every `pulumi up`, so a retry takes over the lock and the
 * cordon of an interrupted attempt.
 */
export function departureRun(host: string): string {
    return `${PREFIX}${host}`;
}

/**
 * Whether a run is part of a `pulumi up`. Such a run needs no resume, and other runs may start once its process is
 * dead.
 */
export function isUpRun(runId: string): boolean {
    return runId === CHANGE_RUN || runId.startsWith(PREFIX);
}
