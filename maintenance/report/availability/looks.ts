import type { PhaseSpan } from "../../probe/spans";
import type { Purpose } from "../../base/phase";

interface Look {
    readonly words: string;
    /** Class for its colour. */
    readonly colour: string;
}

/**
 * Phases of one purpose have one colour: there are more of them than colours that can be told apart. Red is left to failures. What
 * all is for goes by its own name.
 */
const LOOKS: Readonly<Record<Exclude<Purpose, "change">, Look>> = {
    check: { words: "checks before", colour: "plain" },
    traffic: { words: "traffic moved", colour: "c6" },
    pods: { words: "pods moved", colour: "c3" },
    "control-plane": { words: "etcd leader and API server", colour: "c1" },
    fault: { words: "fault", colour: "c0" },
    proof: { words: "checks after", colour: "c4" },
};
/** Of the change itself, and of phases that are not ours, those first that ours do not use. */
const OTHER_COLOURS = ["c0", "c2", "c5", "c7", "c4", "c1", "c3", "c6"] as const;
const UNDO = /^undo-/;

/** What a phase is for; a phase that is not ours is for itself. */
export function purposeOf({ phase, purpose = "" }: Pick<PhaseSpan, "phase" | "purpose">): string {
    return purpose in LOOKS ? LOOKS[purpose as keyof typeof LOOKS].words : phase.replace(UNDO, "");
}

/** Purposes of these phases, each with the class for its colour: ours in the order of a host's turn, then others as they occur. */
export function purposes(phases: readonly PhaseSpan[]): ReadonlyMap<string, string> {
    const occurring = new Set(phases.map(purposeOf));
    const ours = Object.values(LOOKS).filter(({ words }) => occurring.has(words));
    const others = [...occurring].filter((purpose) => !ours.some(({ words }) => words === purpose));
    return new Map([
        ...ours.map(({ words, colour }) => [words, colour] as const),
        ...others.map((purpose, index) => [purpose, OTHER_COLOURS[index % OTHER_COLOURS.length] ?? ""] as const),
    ]);
}

/** How a state looks: `off` is out of service, `held` was set aside on purpose, `silent` gives no answer. */
export type StateStyle = "on" | "off" | "held" | "silent";

/** What is out of service comes before what was set aside: a cordoned node that is not ready is not ready. */
const STATES: readonly (readonly [StateStyle, RegExp])[] = [
    ["silent", /^no answer/i],
    ["off", /^(down|not ?ready|unknown|absent|nobody|none|lost)/i],
    ["held", /^(maint|drain)|cordoned|schedulingdisabled/i],
];

/** The look of a lane's value, whoever has written it. */
export function stateStyle(value: string): StateStyle {
    return STATES.find(([, pattern]) => pattern.test(value))?.[0] ?? "on";
}

/** In the order of the legend. */
export const STATE_WORDS: Readonly<Record<Exclude<StateStyle, "on">, string>> = {
    held: "set aside: maint, drain, cordoned",
    off: "out of service",
    silent: "no answer",
};
