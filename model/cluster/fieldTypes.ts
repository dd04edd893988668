// The types of the fields in a Kubernetes component's configuration file.
import { Duration, isGoDuration } from "../duration";
import { unquoted } from "../parseConfig";
import { amountOf } from "../quantity";
import { isRecord } from "../records";
import { isSimilarKey } from "../similarKey";
import { parses } from "../storedValues";

/** A type of value: how to recognize one, and how to convert other notations. */
export interface ValueType {
    readonly expected: string;
    /** The message for a wrong value, where its type is not the likely mistake. */
    readonly mismatch?: string;
    readonly is: (value: unknown) => boolean;
    readonly convert?: (value: unknown) => unknown;
    /** For a map: the type of every entry, or of each known field. */
    readonly entries?: ValueType;
    readonly fields?: ReadonlyMap<string, ValueType>;
}

/** A map of fields. */
export type Fields = Readonly<Record<string, unknown>>;

/** A map with any content. */
export const MAP: ValueType = { expected: "a map of keys and values", is: isRecord };
/** A list with any content. */
export const LIST: ValueType = { expected: "a list", is: Array.isArray };
/** A finite number. */
export const NUMBER: ValueType = {
    expected: "a number",
    is: Number.isFinite,
    convert: (value) => unquoted(value, "number"),
};
/** A whole number. */
export const INTEGER: ValueType = { ...NUMBER, expected: "a whole number", is: Number.isInteger };
/** A boolean. */
export const BOOLEAN: ValueType = {
    expected: "true or false",
    is: (value) => typeof value === "boolean",
    convert: (value) => unquoted(value, "boolean"),
};
/** A string. */
export const TEXT: ValueType = {
    expected: "text",
    is: (value) => typeof value === "string",
    convert: (value) => (typeof value === "object" ? value : String(value)),
};
/** A resource quantity. */
export const QUANTITY: ValueType = {
    ...TEXT,
    expected: "a quantity, for example 500m or 1Gi",
    is: (value) => typeof value === "string" && amountOf(value) !== undefined,
};
/** A list of strings. */
export const TEXTS: ValueType = {
    ...LIST,
    convert: (value) => (typeof value === "string" ? value.split(/[\s,]+/).filter(Boolean) : value),
};
/** A duration in Go's notation. */
export const DURATION: ValueType = {
    expected: "a duration, for example 90s or 7d",
    is: (value) => typeof value === "string" && isGoDuration(value),
    convert: (value) => {
        const text = value === 0 ? "0s" : String(value);
        return parses(() => Duration.parse(text)) ? Duration.parse(text).toString() : value;
    },
};

/** @param groups each a type, and the names of its fields with spaces between */
export function struct(...groups: readonly (readonly [ValueType, string])[]): ValueType {
    const fields = groups.flatMap(([type, names]) => names.split(/\s+/).map((name) => [name, type] as const));
    return { ...MAP, fields: new Map(fields) };
}

/** The known field that a name resembles, apart from case, separators and a plural `s`. */
export function similarField({ fields }: ValueType, name: string): string | undefined {
    return [...(fields?.keys() ?? [])].find((field) => isSimilarKey(field, name));
}

/** Converts values to their field's type where the meaning is obvious. */
export function converted(value: unknown, type: ValueType | undefined): unknown {
    if (type === undefined || value === null || value === undefined) return value;
    if (!type.is(value)) return type.convert?.(value) ?? value;
    if (!isRecord(value)) return value;
    return Object.fromEntries(
        Object.entries(value).map(([name, entry]) => [name, converted(entry, type.entries ?? type.fields?.get(name))]),
    );
}

/** How {@link fieldProblems} names a component. */
export interface FieldWords {
    readonly component: string;
    /** The message for an unknown field. */
    readonly unknown: string;
}

/** What is wrong with the field that these keys lead to. */
export interface FieldProblem {
    readonly keys: readonly string[];
    readonly message: string;
}

/** Unknown fields, and values of the wrong type. Quotes no value. */
export function fieldProblems(value: unknown, type: ValueType, words: FieldWords, keys: string[] = []): FieldProblem[] {
    if (value === null || value === undefined) return [];
    if (!type.is(value)) {
        const message = type.mismatch ?? `has a type that ${words.component} cannot read; write ${type.expected}`;
        return [{ keys, message }];
    }
    if (!isRecord(value)) return [];
    return Object.entries(value).flatMap(([name, entry]) => {
        const known = type.entries ?? type.fields?.get(name);
        if (known !== undefined) return fieldProblems(entry, known, words, [...keys, name]);
        if (type.fields === undefined) return [];
        const suggestion = similarField(type, name);
        const advice = suggestion === undefined ? "check its name" : `did you mean ${suggestion}?`;
        return [{ keys: [...keys, name], message: `${words.unknown}; ${advice}` }];
    });
}
