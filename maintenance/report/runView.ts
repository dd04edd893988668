import type { RunEvent } from "../base/runReporter";

/** One host's row in the live table. */
export interface HostRow {
    readonly host: string;
    readonly role: string;
    /** Equal for the hosts of one batch. */
    readonly step?: number;
    readonly state: "waiting" | "working" | "done" | "put-back" | "skipped" | "failed";
    readonly phase: string;
    /** The distinct phases that it has finished. */
    readonly finished: readonly string[];
    /** The start events of the phases in progress, which may be concurrent or nested. The last is shown. */
    readonly open: readonly RunEvent[];
    readonly phases: number;
    /** When the host's first phase and its current phase started, in milliseconds since 1970. */
    readonly since?: number;
    readonly phaseSince?: number;
    readonly until?: number;
    readonly deadlineMs?: number | undefined;
    /** The latest observation, or the reason for the host's final state. */
    readonly note: string;
}

export type RunView = ReadonlyMap<string, HostRow>;

/** The view before the run starts. @param hosts in the order of the plan, each with its number of phases */
export function emptyView(hosts: readonly Pick<HostRow, "host" | "role" | "step" | "phases">[]): RunView {
    const waiting = { state: "waiting", phase: "", note: "", finished: [], open: [] } as const;
    return new Map(hosts.map((host) => [host.host, { ...host, ...waiting }]));
}

/** The view after an event. Pure. */
export function withEvent(view: RunView, event: RunEvent): RunView {
    const { host, phase, state } = event;
    return change(view, host, (row) => {
        const others = row.open.filter((begun) => begun.phase !== phase);
        if (state === "started") {
            const since = row.since ?? Date.parse(event.time);
            return { ...row, ...showing([...others, event]), state: "working", since, note: "" };
        }
        if (state === "failed") return { ...row, open: others, note: event.detail };
        const before = row.finished.filter((name) => name !== phase && `undo-${name}` !== phase);
        const finished = phase.startsWith("undo-") ? before : [...before, phase];
        return { ...row, ...showing(others), finished, note: "" };
    });
}

/** Between two phases, the previous one stays on display. */
function showing(open: readonly RunEvent[]): Partial<HostRow> {
    const last = open.at(-1);
    if (last === undefined) return { open };
    return { open, phase: last.phase, phaseSince: Date.parse(last.time), deadlineMs: last.deadlineMs };
}

/** The view after an observation. Pure. */
export function withNote(view: RunView, host: string, note: string): RunView {
    return change(view, host, (row) => ({ ...row, note }));
}

/** The view after a host has reached its final state. Pure. */
export function withEnd(view: RunView, host: string, state: HostRow["state"], note: string, time: number): RunView {
    return change(view, host, (row) => ({ ...row, state, note, until: time }));
}

function change(view: RunView, host: string, next: (row: HostRow) => HostRow): RunView {
    const row = view.get(host);
    return row === undefined ? view : new Map([...view, [host, next(row)]]);
}
