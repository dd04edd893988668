import { seeded } from "./seeded";
import { setTimeout as sleep } from "node:timers/promises";
import type { Dispatch } from "./measurement";
import { preciseNow } from "./preciseClock";

/** When the requests of one target are to be sent. */
export interface Schedule {
    readonly seed: number;
    /** The target's name, so that each target gets different jitter. */
    readonly stream: string;
    /** Average requests per second. */
    readonly rate: number;
}

/**
 * The largest shift of a request in either direction, as a share of the interval. A fixed rhythm can lock onto one
 * backend of a round-robin load balancer, and see all of its failures or none.
 */
export const JITTER = 0.4;

/**
 * Milliseconds from the start to the request with this index, counted from 0. Each request stays within its own
 * interval, so order and rate are exact however long the run is.
 */
export function plannedAt({ seed, stream, rate }: Schedule, index: number): number {
    const interval = 1000 / rate;
    return (index + 0.5 + JITTER * (2 * seeded(seed, stream, index) - 1)) * interval;
}

/** The sender of one target's requests. */
export interface Lane {
    readonly name: string;
    readonly rate: number;
    readonly channels: number;
    /** Its requests are so few that one may be sent as late as the timeout allows. */
    readonly isSparse?: boolean;
    /** Whether it sends no further request. */
    isOver?(): boolean;
    /** Sends a request, and resolves when its outcome is recorded. */
    send(request: PlannedRequest): Promise<void>;
}

/** A scheduled request: its keep-alive connection, the time at which it is due, and its timeout. */
export interface PlannedRequest {
    readonly channel: number;
    /** Milliseconds since 1970. */
    readonly planned: number;
    readonly timeoutMs: number;
}

/** The settings of {@link openLoop}. Durations are in milliseconds, and times in milliseconds since 1970. */
export interface OpenLoop {
    readonly lanes: readonly Lane[];
    readonly seed: number;
    readonly start: number;
    /** Infinity to run until stopped. */
    readonly end: number;
    readonly timeoutMs: number;
    /** How late a request may still be sent. A later one would say nothing about its planned time. */
    readonly latest: number;
    /** Requests beyond this limit are counted as not sent, which makes the run invalid. */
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
 * Sends each request at its planned time, without waiting for earlier ones, and finally waits for those in flight.
 * Overdue requests, as after a suspend, are dropped, because sending them all at once would be a load spike.
 * @returns the counts of planned and unsent requests for each lane
 */
export async function openLoop(loop: OpenLoop): Promise<Map<string, Dispatch>> {
    const inFlight = new Set<Promise<void>>();
    const cursors = loop.lanes.map((lane): Cursor => {
        return { lane, index: 0, crowded: 0, missed: 0, next: timeOf(loop, lane, 0) };
    });
    while (!loop.stop.aborted && cursors.length > 0) {
        const next = Math.min(...cursors.map((cursor) => cursor.next));
        if (next >= loop.end) break;
        await wait(next - preciseNow(), loop.stop);
        // After a stall, let the event loop notice closed connections before sending on them.
        if (preciseNow() - next > STALL_MS) await new Promise(setImmediate);
        if (!loop.stop.aborted) sendDue(loop, cursors, inFlight);
    }
    await wait(loop.end - preciseNow(), loop.stop);
    await Promise.all(inFlight);
    return new Map(cursors.map(({ lane, index, crowded, missed }) => [lane.name, { planned: index, crowded, missed }]));
}

function sendDue(loop: OpenLoop, cursors: readonly Cursor[], inFlight: Set<Promise<void>>): void {
    const now = preciseNow();
    for (const cursor of cursors) {
        if (cursor.lane.isOver?.()) cursor.next = Infinity;
        for (; cursor.next <= now && cursor.next < loop.end && !loop.stop.aborted; advance(loop, cursor)) {
            if (now - cursor.next > (cursor.lane.isSparse ? loop.timeoutMs : loop.latest)) {
                cursor.missed += 1;
                continue;
            }
            if (inFlight.size >= loop.maxInFlight) {
                cursor.crowded += 1;
                continue;
            }
            const channel = cursor.index % cursor.lane.channels;
            const sent = cursor.lane.send({ channel, planned: cursor.next, timeoutMs: loop.timeoutMs });
            inFlight.add(sent);
            void sent.finally(() => inFlight.delete(sent));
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

/** A loop that is further behind schedule than this has stalled, and was not merely busy. */
const STALL_MS = 100;

/** The longest timer of Node.js. The caller's loop splits a longer wait. */
const LONGEST_TIMER = 2 ** 31 - 1;

/** Resolves after this time, or when stopped. */
export async function wait(milliseconds: number, stop: AbortSignal): Promise<void> {
    if (milliseconds <= 0) return;
    await sleep(Math.min(milliseconds, LONGEST_TIMER), undefined, { signal: stop }).catch(() => undefined);
}
