import { isDeepStrictEqual } from "node:util";
import { Duration } from "../../model/duration";
import type { Action } from "../engine/action";
import type { RunPlan } from "../engine/plan";
import { planText } from "../engine/planText";
import type { Clock } from "../base/clock";
import { InterruptedError } from "../base/interruptedError";
import { ageOf, readClock, type ClockReading } from "../base/clockReading";
import { dataFormat } from "./commonOptions";
import { saysYes, type Io } from "../base/io";
import type { NewRunOptions } from "./runOptions";

/** From then on the cluster may have changed so much that the plan is made again. */
const FRESH = Duration.seconds(60);

/** A plan that a person has agreed to. */
export interface Agreement {
    readonly plan: RunPlan;
    /** When the plan was begun to be made. */
    readonly asked: ClockReading;
}

/** What a person is asked. */
export interface Question {
    make(): Promise<RunPlan>;
    readonly action: Action;
    readonly ask: NonNullable<Io["ask"]>;
    readonly clock: Clock;
}

/**
 * Makes a plan, shows it and asks whether to begin. Nobody else is kept from the cluster meanwhile. A plan without hosts needs no
 * answer.
 * @throws InterruptedError for every answer but yes
 */
export async function agree({ make, action, ask, clock }: Question): Promise<Agreement> {
    const asked = readClock(clock);
    const plan = await make();
    if (plan.steps.length === 0) return { plan, asked };
    await askToBegin(planText(plan, action), ask);
    return { plan, asked };
}

/** Shows what would be done, and asks. @throws InterruptedError for every answer but yes */
export async function askToBegin(text: string, ask: Question["ask"]): Promise<void> {
    if (saysYes(await ask(`${text}\nBegin? Only "yes" begins: `))) return;
    throw new InterruptedError("the plan was not agreed to; nothing was changed");
}

/** Programs read events and ask for `-o json`; they answer no question. */
export function mustAsk(options: NewRunOptions): boolean {
    return options.yes !== true && dataFormat(options) === undefined;
}

/** The plan while it is fresh, else one that is made again. */
export function renewed({ plan, asked }: Agreement, make: () => Promise<RunPlan>, clock: Clock): Promise<RunPlan> {
    return ageOf(asked, clock) < FRESH.milliseconds ? Promise.resolve(plan) : make();
}

/** Whether a plan does what was agreed to. */
export function isAgreed({ plan }: Agreement, other: RunPlan): boolean {
    return isDeepStrictEqual(plan.steps, other.steps);
}
