import { CANARY_OBJECTS } from "./canary";

/** The data of one or more of the prober's objects. */
export type State = Readonly<Record<string, string>>;

/** A write that the API has acknowledged. Times in milliseconds since 1970. */
export interface KeptWrite {
    readonly sequence: number;
    readonly sent: number;
    readonly acknowledged: number;
}

/** Detects lost writes, by comparing what is read back with what was acknowledged. */
export interface KeptWrites {
    acknowledge(write: KeptWrite): void;
    /** Whether a state contains this write, or a later one that may have overwritten it. */
    shows(state: State, write: KeptWrite): boolean;
    /**
     * A write that was acknowledged before `readAt`, but is missing from the state.
     * @param belongs whether a write went to the object that was read; by default, all did
     */
    missing(state: State, readAt: number, belongs?: (sequence: number) => boolean): KeptWrite | undefined;
}

/** Writes rotate over this many keys. With more writes in flight, one could hide the loss of another. */
const SLOTS = 8 * CANARY_OBJECTS;

/** A key's writes are forgotten once they are too old for any request in flight to refer to, except for the last few. */
const REMEMBERED = { milliseconds: 300_000, writes: 4 };

/** The data of a write: its sequence number, also under a key that the next writes do not overwrite. */
export function writtenData(sequence: number): State {
    return { sequence: String(sequence), [slotOf(sequence)]: String(sequence) };
}

/**
 * Uses its own sequence numbers, because resource versions cannot show a loss: a restore with `--bump-revision` raises
 * them, and the next write hides that earlier ones are gone.
 */
export function keptWrites(): KeptWrites {
    const slots = new Map<string, KeptWrite[]>();
    /** By key, the highest sequence number that was forgotten. Those up to it were acknowledged, unless listed below. */
    const forgotten = new Map<string, number>();
    const unacknowledged = new Set<number>();
    const forget = ({ sequence }: KeptWrite): void => {
        const last = forgotten.get(slotOf(sequence)) ?? 0;
        for (let skipped = sequence - SLOTS; skipped > last; skipped -= SLOTS) unacknowledged.add(skipped);
        unacknowledged.delete(sequence);
        forgotten.set(slotOf(sequence), Math.max(last, sequence));
    };
    const shows = (state: State, write: KeptWrite) => {
        const slot = slotOf(write.sequence);
        const found = state[slot];
        if (found === undefined) return false;
        if (Number(found) === write.sequence) return true;
        const other = slots.get(slot)?.findLast(({ sequence }) => sequence === Number(found));
        if (other !== undefined) return other.acknowledged >= write.sent;
        // A write that was never acknowledged may have been applied at any later time.
        return Number(found) > (forgotten.get(slot) ?? 0) || unacknowledged.has(Number(found));
    };
    return {
        acknowledge(write) {
            const slot = slotOf(write.sequence);
            const writes = [...(slots.get(slot) ?? []), write];
            const isOld = ({ acknowledged }: KeptWrite, index: number) =>
                index < writes.length - REMEMBERED.writes && acknowledged < write.sent - REMEMBERED.milliseconds;
            writes.filter(isOld).forEach(forget);
            slots.set(
                slot,
                writes.filter((each, index) => !isOld(each, index)),
            );
        },
        shows,
        missing(state, readAt, belongs = () => true) {
            return [...slots.values()]
                .map((writes) => writes.findLast(({ acknowledged }) => acknowledged < readAt))
                .find((write) => write !== undefined && belongs(write.sequence) && !shows(state, write));
        },
    };
}

function slotOf(sequence: number): string {
    return `write-${sequence % SLOTS}`;
}
