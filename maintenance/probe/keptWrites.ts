import { CANARY_OBJECTS } from "./canary";

/** The data of one or more of the prober's objects. */
export type State = Readonly<Record<string, string>>;

/** A write that the API has acknowledged. Times in milliseconds since 1970. */
export interface KeptWrite {
    readonly sequence: number;
    readonly sent: number;
    readonly acknowledged: number;
}

/** Holds what is read back against what was acknowledged. */
export interface KeptWrites {
    acknowledge(write: KeptWrite): void;
    /** Whether a state may have come after a write: it shows the write, or one that may have taken its place. */
    shows(state: State, write: KeptWrite): boolean;
    /**
     * An acknowledged write that a state does not show although it was asked for later; undefined when none is missing.
     * @param belongs whether the write of this number went to what was read; all did when it is left out
     */
    missing(state: State, asked: number, belongs?: (sequence: number) => boolean): KeptWrite | undefined;
}

/** So many writes are told apart, each place in one object; at most as many may be under way without blurring it. */
const PLACES = 8 * CANARY_OBJECTS;

/** The change that a write makes: its number, and the same in a place that later writes leave alone for a while. */
export function writtenData(sequence: number): State {
    return { sequence: String(sequence), [placeOf(sequence)]: String(sequence) };
}

/**
 * Numbers of our own, because resource versions alone would not do: a restore with `--bump-revision` raises them, and the
 * next write hides that those before it are gone.
 */
export function keptWrites(): KeptWrites {
    const places = new Map<string, KeptWrite[]>();
    const shows = (state: State, write: KeptWrite) => {
        const place = placeOf(write.sequence);
        const found = state[place];
        if (found === undefined) return false;
        if (Number(found) === write.sequence) return true;
        const other = places.get(place)?.findLast(({ sequence }) => sequence === Number(found));
        // One that was never acknowledged may have been carried out at any time since.
        return other === undefined || other.acknowledged >= write.sent;
    };
    return {
        acknowledge(write) {
            const place = placeOf(write.sequence);
            const writes = places.get(place);
            if (writes === undefined) places.set(place, [write]);
            else writes.push(write);
        },
        shows,
        missing(state, asked, belongs = () => true) {
            return [...places.values()]
                .map((writes) => writes.findLast(({ acknowledged }) => acknowledged < asked))
                .find((write) => write !== undefined && belongs(write.sequence) && !shows(state, write));
        },
    };
}

function placeOf(sequence: number): string {
    return `write-${sequence % PLACES}`;
}
