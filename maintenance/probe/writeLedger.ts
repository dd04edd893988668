import type { Moment } from "./stallWatch";

/** A write that the API has acknowledged. */
export interface AcknowledgedWrite {
    readonly sequence: number;
    readonly sent: Moment;
    readonly acknowledged: Moment;
}

/** A write whose watch event has arrived, or has timed out. */
export interface SettledWrite extends AcknowledgedWrite {
    readonly seen: boolean;
    readonly settled: Moment;
}

/** Matches acknowledged writes with their watch events. */
export interface WriteLedger {
    acknowledge(write: AcknowledgedWrite): void;
    /** Records a write's event, which may arrive before the acknowledgement. */
    see(sequence: number, at: Moment): void;
    /**
     * Records the current state that a restarted watch delivers instead of single changes. It settles the writes that
     * it contains, including those sent before it and acknowledged later. Other writes are still awaited.
     */
    catchUp(shows: (write: AcknowledgedWrite) => boolean, at: Moment): void;
    /** Fails the writes whose deadline has passed. */
    expire(now: Moment): void;
    /** Writes whose event is still awaited. */
    readonly awaited: number;
}

/**
 * @param deadline milliseconds from the acknowledgement to the event, not counting stalls of this process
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
