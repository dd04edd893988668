import type { Phase } from "../base/phase";
import type { Sequence, Sequences } from "../engine/action";
import { handOverAddress, mayHaveAddress, moveVip } from "../phases/address/moveAddresses";
import type { HostScope } from "../phases/hostScope";

/** By phase name, replacements for the rollbacks that act only on what a journal has noted. */
const UNDO: Readonly<Record<string, NonNullable<Phase<HostScope>["undo"]>>> = {
    [handOverAddress.name]: mayHaveAddress,
    [moveVip.name]: mayHaveAddress,
};

/**
 * The sequences for steps in mode `undo`, which roll back whatever a run without a journal may have changed.
 * @param others further replacements, by phase name
 */
export function withoutJournal(sequences: Sequences, others: typeof UNDO = {}): Sequences {
    const replaced = (phase: Phase<HostScope>): Phase<HostScope> => {
        const undo = others[phase.name] ?? UNDO[phase.name];
        return undo ? { ...phase, undo } : phase;
    };
    const entries = Object.entries(sequences).map(([name, sequence]): [string, Sequence] => [
        name,
        sequence.lockstep ? sequence : { ...sequence, away: sequence.away.map((group) => group.map(replaced)) },
    ]);
    return Object.fromEntries(entries);
}
