import type { HostRow } from "./runView";

/**
 * Estimates the milliseconds until a run ends, from the steps that this process has finished: those of the same role,
 * or else all. Undefined before the first has finished, and if no step is left or a host has failed. Pure.
 */
export function timeLeft(rows: readonly HostRow[], now: number): number | undefined {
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
