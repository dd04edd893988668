import type { Dispatch } from "./measurement";
import { preciseNow } from "./preciseClock";
import { plannedAt } from "./schedule";

/** A target as the loop sees it. */
export interface Lane {
    readonly name: string;
    readonly rate: number;
    readonly channels: number;
    /** Sends a request and ends when its outcome is recorded. */
    send(request: PlannedRequest): Promise<void>;
}

/** One request of the plan. */
export interface PlannedRequest {
    readonly channel: number;
    /** Milliseconds since 1970. */
    readonly planned: number;
    /** How long an answer may take, in milliseconds. */
    readonly patience: number;
}

/** How the loop runs. Lengths in milliseconds, times in milliseconds since 1970. */
export interface OpenLoop {
    readonly lanes: readonly Lane[];
    readonly seed: number;
    readonly start: number;
    /** Infinity to go on until stopped. */
    readonly end: number;
    readonly patience: number;
    /** How far behind its plan a request is still sent: later it would not tell of the time it was planned for. */
    readonly latest: number;
    /** Requests under way at most; beyond, a request is counted as not sent, and the run is invalid. */
    readonly maxInFlight: number;
    readonly stop: AbortSignal;
}

interface Cursor {
    readonly lane: Lane;
    index: number;
    next: number;
    crowded: number;
    missed: number;
}

/**
 * Sends each request at its planned time, whatever became of the earlier ones, until the end or until stopped, and waits
 * for those under way. What the prober comes too late for, as after a suspension, is not sent: all of it at once would be a
 * load of its own. @returns what was planned and not sent, by lane
 */
export async function openLoop(loop: OpenLoop): Promise<Map<string, Dispatch>> {
    const underWay = new Set<Promise<void>>();
    const cursors = loop.lanes.map((lane): Cursor => {
        return { lane, index: 0, crowded: 0, missed: 0, next: timeOf(loop, lane, 0) };
    });
    while (!loop.stop.aborted && cursors.length > 0) {
        const next = Math.min(...cursors.map((cursor) => cursor.next));
        if (next >= loop.end) break;
        await wait(next - preciseNow(), loop.stop);
        // After a standstill, connections that were closed meanwhile are found before anything is sent on them.
        if (preciseNow() - next > STANDSTILL) await new Promise(setImmediate);
        if (!loop.stop.aborted) sendDue(loop, cursors, underWay);
    }
    await wait(loop.end - preciseNow(), loop.stop);
    await Promise.all(underWay);
    return new Map(cursors.map(({ lane, index, crowded, missed }) => [lane.name, { planned: index, crowded, missed }]));
}

function sendDue(loop: OpenLoop, cursors: readonly Cursor[], underWay: Set<Promise<void>>): void {
    const now = preciseNow();
    for (const cursor of cursors) {
        for (; cursor.next <= now && cursor.next < loop.end && !loop.stop.aborted; advance(loop, cursor)) {
            if (now - cursor.next > loop.latest) {
                cursor.missed += 1;
                continue;
            }
            if (underWay.size >= loop.maxInFlight) {
                cursor.crowded += 1;
                continue;
            }
            const channel = cursor.index % cursor.lane.channels;
            const sent = cursor.lane.send({ channel, planned: cursor.next, patience: loop.patience });
            underWay.add(sent);
            void sent.finally(() => underWay.delete(sent));
        }
    }
}

function advance(loop: OpenLoop, cursor: Cursor): void {
    cursor.index += 1;
    cursor.next = timeOf(loop, cursor.lane, cursor.index);
}

function timeOf({ seed, start }: OpenLoop, { name, rate }: Lane, index: number): number {
    return Math.round((start + plannedAt({ seed, stream: name, rate }, index)) * 10) / 10;
}

/** Further behind its plan than this, in milliseconds, the loop has not merely been busy. */
const STANDSTILL = 100;

/** Node's longest timer; a longer wait is cut into several by the caller's loop. */
const LONGEST_TIMER = 2 ** 31 - 1;

/** Ends after so long, or when stopped. */
export function wait(milliseconds: number, stop: AbortSignal): Promise<void> {
    if (milliseconds <= 0 || stop.aborted) return Promise.resolve();
    return new Promise((resolve) => {
        const done = () => {
            clearTimeout(timer);
            stop.removeEventListener("abort", done);
            resolve();
        };
        const timer = setTimeout(done, Math.min(milliseconds, LONGEST_TIMER));
        stop.addEventListener("abort", done);
    });
}
