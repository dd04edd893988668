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
