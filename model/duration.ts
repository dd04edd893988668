import { z } from "zod";
import { parsedWith } from "./refinements";

/** Milliseconds by the names of a unit. Lower case only, because other tools read `M` as a month. */
const UNITS: readonly (readonly [names: string, milliseconds: number])[] = [
    ["ms", 1],
    ["seconds?|secs?|s", 1000],
    ["minutes?|mins?|m", 60_000],
    ["hours?|hrs?|h", 3_600_000],
    ["days?|d", 86_400_000],
    ["weeks?|w", 604_800_000],
];
const PART = String.raw`(\d+(?:\.\d+)?) ?(${UNITS.map(([names]) => names).join("|")})`;
const NOTATION = new RegExp(`^ *(?:${PART} *)+$`);
const EXAMPLES = "for example 500ms, 10s, 1m30s, 1h or 7d";

/** A length of time, kept in whole milliseconds. */
export class Duration {
    private constructor(readonly milliseconds: number) {}

    static milliseconds(value: number): Duration {
        if (!Number.isSafeInteger(value) || value < 0) {
            throw new RangeError(`duration: ${value} ms; expected a whole number of milliseconds, 0 or more`);
        }
        return new Duration(value);
    }

    static seconds(value: number): Duration {
        return Duration.milliseconds(Math.round(value * 1000));
    }

    static days(value: number): Duration {
        return Duration.seconds(value * 24 * 60 * 60);
    }

    /**
     * Reads Go's notation, with days and weeks and with units spelled out: `500ms`, `1m30s`, `1.5h`, `7d`, `2 weeks`.
     * @throws RangeError naming the text and the notation
     */
    static parse(text: string): Duration {
        const parts = NOTATION.test(text) ? [...text.matchAll(new RegExp(PART, "g"))] : [];
        const sum = parts.reduce((total, [, count, unit = ""]) => total + Number(count) * millisecondsOf(unit), 0);
        const isWhole = Math.abs(sum - Math.round(sum)) < 0.001;
        if (parts.length === 0 || !isWhole) throw new RangeError(`"${text}" is not a duration; write ${EXAMPLES}`);
        return Duration.milliseconds(Math.round(sum));
    }

    /** Whole seconds, rounded up, for settings that have no smaller unit. */
    get wholeSeconds(): number {
        return Math.ceil(this.milliseconds / 1000);
    }

    isLongerThan(other: Duration): boolean {
        return this.milliseconds > other.milliseconds;
    }

    times(factor: number): Duration {
        return Duration.milliseconds(Math.round(this.milliseconds * factor));
    }

    plus(other: Duration): Duration {
        return new Duration(this.milliseconds + other.milliseconds);
    }

    /** Go, Kubernetes, HAProxy and systemd all read this: whole seconds as `10s`, anything else as `1500ms`. */
    toString(): string {
        return this.milliseconds % 1000 === 0 ? `${this.milliseconds / 1000}s` : `${this.milliseconds}ms`;
    }
}

/** Whether Go's `time.ParseDuration` reads a text. It has no unit above hours. */
export function isGoDuration(text: string): boolean {
    return /^[-+]?(0|((\d+(\.\d*)?|\.\d+)([nuµμm]?s|m|h))+)$/.test(text);
}

function millisecondsOf(unit: string): number {
    return UNITS.find(([names]) => new RegExp(`^(${names})$`).test(unit))?.[1] ?? NaN;
}

/** HAProxy stores timeouts as 31-bit milliseconds, which is about 24 days. */
const LONGEST = Duration.parse("576h");

/** The string form, with the pattern that editors use for validation. */
const textSchema = z
    .string({
        error: ({ input }) => (typeof input === "number" ? `${input} has no unit; write ${EXAMPLES}` : undefined),
    })
    .meta({ pattern: NOTATION.source });

function configuredDuration(text: string): Duration {
    const duration = Duration.parse(text);
    if (duration.isLongerThan(LONGEST)) throw new RangeError(`"${text}" is too long; write 576h or less`);
    return duration;
}

/** A duration in a configuration file. */
export const durationSchema = textSchema.transform(parsedWith(configuredDuration));

/** A duration setting that may be left out. */
export const durationWithDefault = (text: string) => textSchema.default(text).pipe(durationSchema);

const NOT_POSITIVE = { error: "must be longer than 0s; write for example 1s" };
const isPositive = ({ milliseconds }: Duration) => milliseconds > 0;

/** An optional duration setting that must be greater than zero, such as an interval or a timeout. */
export const positiveDurationWithDefault = (text: string) => durationWithDefault(text).refine(isPositive, NOT_POSITIVE);

/**
 * An optional, positive duration whose default comes from another setting, such as a preset.
 * @param shownDefault the usual default, which editors and the reference show
 */
export const optionalDuration = (shownDefault: Duration) => withShownDefault(shownDefault).optional();

/** Like {@link optionalDuration}, in whole seconds. */
export const optionalSeconds = (shownDefault: Duration) =>
    withShownDefault(shownDefault)
        .refine(({ milliseconds }) => milliseconds % 1000 === 0, {
            error: ({ input }) => `${String(input)} is not a whole number of seconds; round it`,
        })
        .optional();

const withShownDefault = (shownDefault: Duration) =>
    textSchema.meta({ default: shownDefault.toString() }).pipe(durationSchema).refine(isPositive, NOT_POSITIVE);

/** A `check` for a duration's minimum. An omitted value passes. */
export const atLeast = (text: string) => {
    const least = Duration.parse(text);
    return z.refine<Duration | undefined>((duration) => duration === undefined || !least.isLongerThan(duration), {
        error: ({ input }) => `${String(input)} is too short; write ${least} or more`,
    });
};

/** A `check` for a duration's maximum. */
export const atMost = (text: string) => {
    const most = Duration.parse(text);
    return z.refine<Duration>((duration) => !duration.isLongerThan(most), {
        error: ({ input }) => `${String(input)} is too long; write ${most} or less`,
    });
};

/** A `check` that a duration is a multiple of the given one. */
export const inStepsOf = (text: string) => {
    const step = Duration.parse(text);
    return z.refine<Duration>(({ milliseconds }) => milliseconds % step.milliseconds === 0, {
        error: ({ input }) => `${String(input)} is not a multiple of ${step}; round it`,
    });
};
