import type { Moment } from "./stallTracker";

/** A write that the API has acknowledged. */
export interface AcknowledgedWrite {
    readonly sequence: number;
    readonly sent: Moment;
    readonly acknowledged: Moment;
}

/** What became of it: its event came in time, or it is given up. */
export interface SettledWrite extends AcknowledgedWrite {
    readonly seen: boolean;
    readonly settled: Moment;
}

/** Joins writes with the events that tell of them. */
export interface WriteLedger {
    acknowledge(write: AcknowledgedWrite): void;
    /** The watch has told of a write; it may come before the acknowledgement. */
    see(sequence: number, at: Moment): void;
    /**
     * A watch begun anew has shown the present state instead of each change. It stands for the writes that it shows, also
     * for those sent before it and acknowledged later. What it does not show may come yet, or is lost.
     */
    catchUp(shows: (write: AcknowledgedWrite) => boolean, at: Moment): void;
    /** Gives up on writes whose deadline is over. */
    expire(now: Moment): void;
    /** Writes whose event is still awaited. */
    readonly awaited: number;
}

/**
 * @param deadline milliseconds from the acknowledgement to the event, in which this process was awake
 * @param settle called once for each acknowledged write
 */
export function writeLedger(deadline: number, settle: (write: SettledWrite) => void): WriteLedger {
    const awaited = new Map<number, AcknowledgedWrite>();
    const early = new Map<number, Moment>();
    let present: { readonly shows: (write: AcknowledgedWrite) => boolean; readonly at: Moment } | undefined;
    const end = (write: AcknowledgedWrite, at: Moment, seen: boolean) => {
        awaited.delete(write.sequence);
        const settled = at.at < write.acknowledged.at ? write.acknowledged : at;
        settle({ ...write, settled, seen: seen && settled.awake - write.acknowledged.awake <= deadline });
    };
    const shownBefore = (write: AcknowledgedWrite) =>
        present !== undefined && write.sent.at <= present.at.at && present.shows(write) ? present.at : undefined;
    return {
        acknowledge(write) {
            const seen = early.get(write.sequence) ?? shownBefore(write);
            if (seen === undefined) awaited.set(write.sequence, write);
            else end(write, seen, true);
            early.delete(write.sequence);
        },
        see(sequence, at) {
            const write = awaited.get(sequence);
            if (write === undefined) early.set(sequence, at);
            else end(write, at, true);
        },
        catchUp(shows, at) {
            present = { shows, at };
            for (const write of [...awaited.values()].filter(shows)) end(write, at, true);
        },
        expire(now) {
            for (const write of awaited.values()) {
                if (now.awake - write.acknowledged.awake > deadline) end(write, now, false);
            }
        },
        get awaited() {
            return awaited.size;
        },
    };
}
