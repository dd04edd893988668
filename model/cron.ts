import { Cron } from "croner";
import { Duration } from "./duration";

/** The next moment at which something is due, later than another one; undefined when there is none. */
export type NextDue = (after: Date) => Date | undefined;

const EVERY = "@every ";

/**
 * Reads a schedule as Velero and cron take it, by UTC: `0 1 * * *`, `30 2 * * mon-fri`, `@daily`, `@every 6h`.
 * @throws RangeError naming the text and the notation
 */
export function parseSchedule(text: string): NextDue {
    if (text.startsWith(EVERY)) {
        const interval = Duration.parse(text.slice(EVERY.length));
        return (after) => new Date(after.getTime() + interval.milliseconds);
    }
    try {
        const schedule = new Cron(text, { mode: "5-part", timezone: "UTC", paused: true, sloppyRanges: true });
        return (after) => schedule.nextRun(after) ?? undefined;
    } catch (error) {
        throw new RangeError(
            `${JSON.stringify(text)} is not a cron schedule; write minute, hour, day, month and weekday, for ` +
                'example "0 1 * * *"',
            { cause: error },
        );
    }
}

/** The schedule for Velero, which reads intervals with Go's units only. */
export function scheduleForVelero(text: string): string {
    if (!text.startsWith(EVERY) || /^@every (\d+(ms|s|m|h))+$/.test(text)) return text;
    return `${EVERY}${Duration.parse(text.slice(EVERY.length))}`;
}
