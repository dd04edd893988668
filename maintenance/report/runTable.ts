import { cutTo } from "../base/cutTo";
import { printable } from "../base/printable";
import type { Paint } from "./paint";
import type { HostRow, RunView } from "./runView";

export interface TableSize {
    readonly columns: number;
    /** The maximum number of rows, including header and summary. Waiting and finished hosts are dropped first. */
    readonly rows: number;
}

const BAR = 12;

/**
 * The live table: one line per host, with progress bar, phase, time and the latest observation. Lines stop before the
 * last column, where some terminals wrap. A narrow window has no bar, and only the phase's time. Pure.
 */
export function runTable(view: RunView, now: number, paint: Paint, size: TableSize): string[] {
    const rows = [...view.values()];
    const shown = choose(rows, size.rows - 2);
    const room = size.columns - 1;
    const wide = cells(shown, now, true);
    const table = wide.every((line) => line.length <= room) ? wide : cells(shown, now, false);
    const [head = "", ...lines] = table.map((line) => cutTo(line, room));
    const body = shown.map((row, index) => {
        const line = lines[index] ?? "";
        const left = room - line.length - 2;
        const note = left > 10 && row.note !== "" ? cutTo(printable(row.note).replaceAll("\n", " "), left) : "";
        return `${colour(row, paint)(line)}${note === "" ? "" : `  ${paint.faint(note)}`}`;
    });
    return [paint.faint(head), ...body, cutTo(summary(rows) + estimate(timeLeft(rows, now)), room)];
}

/** The header and a line for each host, in columns. */
function cells(rows: readonly HostRow[], now: number, wide: boolean): string[] {
    const table = [
        ["host", ...(wide ? ["".padEnd(BAR)] : []), "phase", "time"],
        ...rows.map((row) => [row.host, ...(wide ? [bar(row)] : []), row.phase, times(row, now, wide)]),
    ];
    const widths = table[0]?.map((_, column) => Math.max(...table.map((cell) => cell[column]?.length ?? 0))) ?? [];
    return table.map((cell) =>
        `  ${cell.map((text, column) => text.padEnd(widths[column] ?? 0)).join("  ")}`.trimEnd(),
    );
}

/** The rows that fit, preferring active and failed hosts. Keeps the order of the plan. */
function choose(rows: readonly HostRow[], room: number): HostRow[] {
    const weight = ({ state }: HostRow) =>
        ["failed", "working", "put-back", "skipped", "done", "waiting"].indexOf(state);
    const chosen = rows.toSorted((left, right) => weight(left) - weight(right)).slice(0, Math.max(1, room));
    return rows.filter((row) => chosen.includes(row));
}

function bar({ finished, phases, state }: HostRow): string {
    const share = state === "done" ? 1 : Math.min(1, finished.length / Math.max(1, phases));
    const full = Math.round(share * BAR);
    return "#".repeat(full) + ".".repeat(BAR - full);
}

function times({ state, since, phaseSince, until, deadlineMs }: HostRow, now: number, wide: boolean): string {
    if (since === undefined) return state;
    if (state !== "working") return `${seconds((until ?? now) - since)} ${state}`;
    if (!wide) return seconds(now - (phaseSince ?? now));
    const limit = deadlineMs === undefined ? "" : ` of ${seconds(deadlineMs)}`;
    return `${seconds(now - (phaseSince ?? now))}${limit}, ${seconds(now - since)} in all`;
}

function summary(rows: readonly HostRow[]): string {
    const states = ["done", "working", "waiting", "skipped", "put-back", "failed"] as const;
    const counts = states.map((state) => [state, rows.filter((row) => row.state === state).length] as const);
    return `  ${counts
        .filter(([, count]) => count > 0)
        .map(([state, count]) => `${count} ${state}`)
        .join(", ")}`;
}

function estimate(milliseconds: number | undefined): string {
    if (milliseconds === undefined) return "";
    const minutes = Math.max(1, Math.round(milliseconds / 60_000));
    return `; about ${minutes < 60 ? "" : `${Math.floor(minutes / 60)} h `}${minutes % 60} min left`;
}

function colour({ state }: HostRow, paint: Paint): (text: string) => string {
    if (state === "done") return paint.good;
    if (state === "failed") return paint.bad;
    if (state === "put-back" || state === "skipped") return paint.warn;
    return state === "waiting" ? paint.faint : (text) => text;
}

function seconds(milliseconds: number): string {
    return `${Math.max(0, Math.round(milliseconds / 1000))} s`;
}

/**
 * Estimates the milliseconds until a run ends, from the steps that this process has finished: those of the same role,
 * or else all. Undefined before the first has finished, and if no step is left or a host has failed. Pure.
 */
function timeLeft(rows: readonly HostRow[], now: number): number | undefined {
    const planned = [...Map.groupBy(rows, (row) => row.step ?? row).values()];
    // A resumed run has finished the steps before its first one earlier.
    const steps = planned.slice(planned.findIndex((step) => startOf(step) < Infinity));
    const isOver = (step: readonly HostRow[]) => step.every(({ state }) => state === "done" || state === "skipped");
    const finished = steps.filter((step) => isOver(step) && step.some(({ state }) => state === "done"));
    const open = steps.filter((step) => !isOver(step));
    if (finished.length === 0 || open.length === 0 || rows.some(({ state }) => state === "failed")) return undefined;
    const byRole = Map.groupBy(finished, ([row]) => row?.role);
    const means = new Map([...byRole].map(([role, same]) => [role, meanTime(same)]));
    const overall = meanTime(finished);
    const left = open.map((step) => {
        const spent = Math.max(0, now - startOf(step.filter(({ state }) => state === "working")));
        return Math.max(0, (means.get(step[0]?.role) ?? overall) - spent);
    });
    return left.reduce((sum, each) => sum + each, 0);
}

/** Infinity if no host has started. */
function startOf(step: readonly HostRow[]): number {
    return Math.min(...step.map(({ since = Infinity }) => since));
}

function meanTime(steps: readonly (readonly HostRow[])[]): number {
    const times = steps.map((step) => Math.max(...step.map(({ until = 0 }) => until)) - startOf(step));
    return times.reduce((sum, each) => sum + Math.max(0, each), 0) / times.length;
}
