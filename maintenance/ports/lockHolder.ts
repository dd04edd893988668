/** Who holds the lock. */
export interface LockHolder {
    readonly user: string;
    readonly machine: string;
    readonly pid: number;
    readonly runId: string;
}

const PLANNING = " planning";
const NOTATION = new RegExp(`^(\\S+)@(\\S+) pid (\\d+) run (\\S+?)(?:${PLANNING})?$`);

/** The holder's identity in the Lease, for example `ann@bastion pid 4711 run 20261121-220000-9f3a`. */
export function holderText({ user, machine, pid, runId }: LockHolder): string {
    return `${user}@${machine} pid ${pid} run ${runId}`;
}

/**
 * The holder's identity while the run has changed nothing yet. If such a run is killed, it needs no resume or abort.
 */
export function planningText(holder: LockHolder): string {
    return `${holderText(holder)}${PLANNING}`;
}

/** Whether a holder identity is that of a run that had changed nothing yet. */
export function isPlanning(text: string): boolean {
    return parseHolder(text) !== undefined && text.endsWith(PLANNING);
}

/** Parses a holder identity; undefined if quorate did not write it. */
export function parseHolder(text: string): LockHolder | undefined {
    const [, user, machine, pid, runId] = NOTATION.exec(text) ?? [];
    if (user === undefined || machine === undefined || runId === undefined) return undefined;
    return { user, machine, pid: Number(pid), runId };
}
