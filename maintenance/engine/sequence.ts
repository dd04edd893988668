import type { InventoryHost } from "../../model/inventory";
import type { HostScope } from "../phases/hostScope";
import type { Phase } from "../base/phase";

/** Phases in order; those of one list within it go side by side: each waits for something of its own. */
export type Steps = readonly (readonly Phase<HostScope>[])[];

/** What an action does with one host. */
export interface Sequence {
    /** Takes the host out of use. Can be put back, the last first. */
    readonly away: Steps;
    /** What it is all for. From here on only forward. */
    readonly change: Phase<HostScope>;
    /** Brings the host back into use. */
    readonly back: Steps;
}

/** By the role of a host. An action that has nothing to do on hosts of a role has no sequence for them. */
export type Sequences = Readonly<Partial<Record<InventoryHost["role"], Sequence>>>;

/** @throws Error for a role that the action has no sequence for: no plan may name such hosts */
export function sequenceFor(sequences: Sequences, role: InventoryHost["role"]): Sequence {
    const sequence = sequences[role];
    if (sequence === undefined) throw new Error(`nothing is done on a ${role} here; expected a plan without one`);
    return sequence;
}

/** The steps of a host, in order. */
export function allSteps({ away, change, back }: Sequence): Steps {
    return [...away, [change], ...back];
}

/** Every phase of a host, in order. */
export function allPhases(sequence: Sequence): readonly Phase<HostScope>[] {
    return allSteps(sequence).flat();
}
