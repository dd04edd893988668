import { InvalidArgumentError, Option } from "commander";
import { Duration } from "../../../model/duration";

/** The allowed range of a number. By default, 0 or more. */
export interface Bounds {
    readonly above?: number;
    readonly upTo?: number;
    readonly whole?: boolean;
}

/** An option with a number within bounds; anything else is a usage error. */
export function numberOption(flags: string, meaning: string, bounds: Bounds, value?: number): Option {
    const { above = -Number.MIN_VALUE, upTo = Number.MAX_SAFE_INTEGER, whole = false } = bounds;
    const parse = (text: string): number => {
        const given = text.trim() === "" ? NaN : Number(text);
        if (given > above && given <= upTo && (!whole || Number.isInteger(given))) return given;
        const kind = whole ? "whole number" : "number";
        const lower = above < 0 ? "0 or more" : `more than ${above}`;
        const upper = upTo === Number.MAX_SAFE_INTEGER ? "" : ` and at most ${upTo}`;
        throw new InvalidArgumentError(`expected a ${kind}, ${lower}${upper}`);
    };
    return new Option(flags, meaning).argParser(parse).default(value);
}

/** An option with a positive number of requests per second; anything else is a usage error. */
export function rateOption(flags: string, meaning: string, value?: number): Option {
    return numberOption(flags, meaning, { above: 0 }, value);
}

/** An option with a duration such as `500ms`, `10s` or `1m30s`; anything else is a usage error. */
export function durationOption(flags: string, meaning: string, value?: string): Option {
    const option = new Option(flags, meaning).argParser((text) => orUsageError(() => Duration.parse(text)));
    return value === undefined ? option : option.default(Duration.parse(value), value);
}

/**
 * An option with a timeout. Zero is a usage error, because kubectl reads it as no limit, but here it would expire
 * immediately. So is 2^31 ms or more, which overflows Node's timers.
 */
export function limitOption(flags: string, meaning: string, value?: string): Option {
    return durationOption(flags, meaning, value).argParser((text) => {
        const limit = orUsageError(() => Duration.parse(text));
        if (limit.milliseconds >= 2 ** 31) throw new InvalidArgumentError("too long; the maximum is 24.8 days");
        if (limit.milliseconds > 0) return limit;
        throw new InvalidArgumentError("must be longer than 0s, for example 10s or 24h");
    });
}

/** A repeatable option with names, separated by commas or spaces. @param otherwise describes the default */
export function listOption(flags: string, meaning: string, otherwise: string, choices?: readonly string[]): Option {
    const option = new Option(flags, meaning).default([], otherwise);
    if (choices === undefined) return option.argParser(addNames);
    return option
        .choices(choices)
        .argParser((text, before: readonly string[]) => addNames(text, before).map((name) => oneOf(choices, name)));
}

/** Appends comma-separated names. An unset shell variable must not mean "all". @throws InvalidArgumentError */
export function addNames(text: string, before: readonly string[] = []): string[] {
    const names = text.split(/[\s,]+/).filter((name) => name !== "");
    if (names.length === 0) throw new InvalidArgumentError("expected at least one name");
    return [...before, ...names];
}

/** @throws InvalidArgumentError with commander's own message */
export function oneOf(choices: readonly string[], text: string): string {
    if (choices.includes(text)) return text;
    throw new InvalidArgumentError(`Allowed choices are ${choices.join(", ")}.`);
}

/** Turns any error of an option's parser into a usage error. @throws InvalidArgumentError */
export function orUsageError<T>(parse: () => T): T {
    try {
        return parse();
    } catch (error) {
        throw new InvalidArgumentError((error as Error).message);
    }
}
