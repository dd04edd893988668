import type { RequestCounts } from "../probe/requestCounts";
import { elapsed } from "./availability/words";

/** The minimum time between two lines, in milliseconds: while requests fail, and while they do not. */
const LINE_EVERY = { failing: 10_000, otherwise: 60_000 };

/** Whether more requests have failed than `--budget-failed` allows. */
export function isOverBudget({ failed, accepted, allowed }: RequestCounts): boolean {
    return failed - accepted > allowed;
}

/** `0:42 elapsed, 188 of 208 requests failed: over the error budget of 0` */
export function countsText(milliseconds: number, counts: RequestCounts | undefined): string {
    const time = `${elapsed(milliseconds)} elapsed`;
    if (counts === undefined) return time;
    const { requests, failed, accepted, allowed } = counts;
    const excused = accepted === 0 ? "" : ` (${accepted} in accepted downtime)`;
    const budget =
        failed === accepted ? "" : `: ${isOverBudget(counts) ? "over" : "within"} the error budget of ${allowed}`;
    return `${time}, ${failed} of ${requests} requests failed${excused}${budget}`;
}

/**
 * Returns a function that takes each new count, with the time since the start, and prints few of them. The first failure and the one that
 * exceeds the error budget are printed at once.
 */
export function countLines(print: (line: string) => void): (milliseconds: number, counts: RequestCounts) => void {
    let last = { milliseconds: 0, failed: 0, isOver: false };
    return (milliseconds, counts) => {
        const [{ failed }, isOver] = [counts, isOverBudget(counts)];
        const isNews = (failed > 0 && last.failed === 0) || isOver !== last.isOver;
        const interval = failed > last.failed ? LINE_EVERY.failing : LINE_EVERY.otherwise;
        if (!isNews && milliseconds - last.milliseconds < interval) return;
        last = { milliseconds, failed, isOver };
        print(countsText(milliseconds, counts));
    };
}
