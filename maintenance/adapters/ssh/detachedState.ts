/**
 * What a host says of a run of a detached step. `running`: still, after the wait. `killed`: it left no exit status. `stopping`: the
 * same, on a host that shuts down, at whose end systemd answers no more. `rebooted`: the host has another boot id. `not begun`: it is
 * not there, and may not be begun.
 */
export type RunState =
    | { readonly kind: "ended"; readonly status: number; readonly stdout: string }
    | { readonly kind: "running" | "killed" | "stopping" | "rebooted" | "not begun" };

const OTHER_STATES = ["running", "killed", "stopping", "rebooted", "not begun"] as const;

/** Reads the answer to `followCommand`; undefined when it is none. */
export function parseFollowed(stdout: string): RunState | undefined {
    const end = stdout.indexOf("\n");
    const first = stdout.slice(0, end);
    const status = /^ended (\d+)$/.exec(first)?.[1];
    if (status !== undefined) return { kind: "ended", status: Number(status), stdout: stdout.slice(end + 1) };
    const kind = OTHER_STATES.find((state) => state === first);
    return kind === undefined ? undefined : { kind };
}
