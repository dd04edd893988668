import { z } from "zod";

/** Milliseconds by the names of a unit. Lower case only: elsewhere `M` is a month. */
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

    /** Whole seconds, rounded up: for settings that know no smaller unit. */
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

/** HAProxy counts no more milliseconds than fit into 31 bits: 24 days. */
const LONGEST = Duration.parse("576h");

/** What editors know of it. */
const textSchema = z
    .string({
        error: ({ input }) => (typeof input === "number" ? `${input} has no unit; write ${EXAMPLES}` : undefined),
    })
    .meta({ pattern: NOTATION.source });

/** A duration in a configuration file. */
export const durationSchema = textSchema.transform((text, context) => {
    try {
        const duration = Duration.parse(text);
        if (!duration.isLongerThan(LONGEST)) return duration;
        context.addIssue({ code: "custom", message: `"${text}" is too long; write 576h or less` });
        return z.NEVER;
    } catch (error) {
        context.addIssue({ code: "custom", message: (error as Error).message });
        return z.NEVER;
    }
});

/** A duration setting that may be left out. */
export const durationWithDefault = (text: string) => textSchema.default(text).pipe(durationSchema);

const LONGER_THAN_NOTHING = { error: "must be longer than 0s; write for example 1s" };
const isSomething = ({ milliseconds }: Duration) => milliseconds > 0;

/** The same for settings that must be longer than nothing: intervals and time-outs. */
export const positiveDurationWithDefault = (text: string) =>
    durationWithDefault(text).refine(isSomething, LONGER_THAN_NOTHING);

/**
 * One that may be left out, where another setting says what holds then.
 * @param usual what mostly does: editors and the reference show it as the default
 */
export const optionalDuration = (usual: Duration) => written(usual).optional();

/** The same for programs that count whole seconds. */
export const optionalSeconds = (usual: Duration) =>
    written(usual)
        .refine(({ milliseconds }) => milliseconds % 1000 === 0, {
            error: ({ input }) => `${String(input)} is not a whole number of seconds; round it`,
        })
        .optional();

const written = (usual: Duration) =>
    textSchema.meta({ default: usual.toString() }).pipe(durationSchema).refine(isSomething, LONGER_THAN_NOTHING);

/** For `check` of a setting: the shortest that makes sense. One that is left out is never too short. */
export const atLeast = (text: string) => {
    const least = Duration.parse(text);
    return z.refine<Duration | undefined>((duration) => duration === undefined || !least.isLongerThan(duration), {
        error: ({ input }) => `${String(input)} is too short; write ${least} or more`,
    });
};

/** The same for the longest. */
export const atMost = (text: string) => {
    const most = Duration.parse(text);
    return z.refine<Duration>((duration) => !duration.isLongerThan(most), {
        error: ({ input }) => `${String(input)} is too long; write ${most} or less`,
    });
};

/** The same for programs that count in steps of so much. */
export const inStepsOf = (text: string) => {
    const step = Duration.parse(text);
    return z.refine<Duration>(({ milliseconds }) => milliseconds % step.milliseconds === 0, {
        error: ({ input }) => `${String(input)} is not a multiple of ${step}; round it`,
    });
};
