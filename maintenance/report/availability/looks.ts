import type { PhaseSpan } from "../../probe/spans";
import type { Purpose } from "../../base/phase";

interface Style {
    readonly words: string;
    /** The CSS class for its colour. */
    readonly colour: string;
}

/**
 * Phases are coloured by purpose, because there are more phases than distinct colours. Red is reserved for failures.
 * The main change, such as the reboot, is labelled with its own name.
 */
const STYLES: Readonly<Record<Exclude<Purpose, "change">, Style>> = {
    check: { words: "checks before", colour: "plain" },
    traffic: { words: "traffic moved", colour: "c6" },
    pods: { words: "pods moved", colour: "c3" },
    "control-plane": { words: "etcd leader and API server", colour: "c1" },
    fault: { words: "fault", colour: "c0" },
    proof: { words: "checks after", colour: "c4" },
};
/** Colours for the main change and for other programs' phases, starting with those that are otherwise unused. */
const OTHER_COLOURS = ["c0", "c2", "c5", "c7", "c4", "c1", "c3", "c6"] as const;
const UNDO = /^undo-/;

/** A phase's purpose. Another program's phase is its own purpose. */
export function purposeOf({ phase, purpose = "" }: Pick<PhaseSpan, "phase" | "purpose">): string {
    return purpose in STYLES ? STYLES[purpose as keyof typeof STYLES].words : phase.replace(UNDO, "");
}

/**
 * The purposes of these phases with their CSS classes: quorate's in the order of maintenance, then others as they
 * occur.
 */
export function purposes(phases: readonly PhaseSpan[]): ReadonlyMap<string, string> {
    const occurring = new Set(phases.map(purposeOf));
    const ours = Object.values(STYLES).filter(({ words }) => occurring.has(words));
    const others = [...occurring].filter((purpose) => !ours.some(({ words }) => words === purpose));
    return new Map([
        ...ours.map(({ words, colour }) => [words, colour] as const),
        ...others.map((purpose, index) => [purpose, OTHER_COLOURS[index % OTHER_COLOURS.length] ?? ""] as const),
    ]);
}

/**
 * How a state is drawn: `off` is out of service, `held` is deliberately out of rotation, and `silent` is unreachable.
 */
export type StateStyle = "on" | "off" | "held" | "silent";

/** The first match applies, so a node that is both cordoned and not ready shows as not ready. */
const STATES: readonly (readonly [StateStyle, RegExp])[] = [
    ["silent", /^no answer/i],
    ["off", /^(down|not ?ready|unknown|absent|nobody|none|lost)/i],
    ["held", /^(maint|drain)|cordoned|schedulingdisabled/i],
];

/** The style for a lane's value, which may come from another program. */
export function stateStyle(value: string): StateStyle {
    return STATES.find(([, pattern]) => pattern.test(value))?.[0] ?? "on";
}

/** In the order of the legend. */
export const STATE_WORDS: Readonly<Record<Exclude<StateStyle, "on">, string>> = {
    held: "set aside: maint, drain, cordoned",
    off: "out of service",
    silent: "no answer",
};
