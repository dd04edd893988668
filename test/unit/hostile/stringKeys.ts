import type { z } from "zod";

/** A path segment: a key, any item of a list, any key of a free-form map, or its value. */
export type Step = string | typeof ITEM | typeof KEY | typeof VALUE;
export const ITEM = "[]";
export const KEY = "{key}";
export const VALUE = "{value}";

/** A configuration key that takes text, with its schema. */
export interface StringKey {
    readonly path: readonly Step[];
    readonly schema: z.core.$ZodType;
    /** The key's default value. */
    readonly byDefault: unknown;
}

/** The fields of zod's schema definitions that this file reads. */
interface Definition {
    readonly type: string;
    readonly shape?: Readonly<Record<string, z.core.$ZodType>>;
    readonly element?: z.core.$ZodType;
    readonly keyType?: z.core.$ZodType;
    readonly valueType?: z.core.$ZodType;
    readonly innerType?: z.core.$ZodType;
    readonly in?: z.core.$ZodType;
    readonly options?: readonly z.core.$ZodType[];
    readonly defaultValue?: unknown;
}

const definitionOf = (schema: z.core.$ZodType) => schema._zod.def as unknown as Definition;

/**
 * Every text key of a configuration, found from its schema, so that new keys are covered automatically.
 * @throws Error for an unsupported kind of schema
 */
export function stringKeys(schema: z.core.$ZodType, path: readonly Step[] = []): readonly StringKey[] {
    const { inner, byDefault } = withoutWrapping(schema);
    const { type, shape = {}, element, keyType, valueType, options = [] } = definitionOf(inner);
    switch (type) {
        case "string":
        case "unknown":
        case "enum":
        case "literal":
            return [{ path, schema, byDefault }];
        case "number":
        case "boolean":
            return [];
        case "object":
            return Object.entries(shape).flatMap(([key, value]) => stringKeys(value, [...path, key]));
        case "array":
            return stringKeys(element!, [...path, ITEM]);
        case "record":
            return [...stringKeys(keyType!, [...path, KEY]), ...stringKeys(valueType!, [...path, VALUE])];
        case "union": {
            if (options.every((option) => definitionOf(option).type === "literal"))
                return [{ path, schema, byDefault }];
            return options.flatMap((option) => stringKeys(option, path));
        }
        default:
            throw new Error(`${path.join(".")}: teach this test to read schemas of the type ${type}`);
    }
}

/** A schema without its defaults, optionals and transformations. */
function withoutWrapping(schema: z.core.$ZodType): { readonly inner: z.core.$ZodType; readonly byDefault: unknown } {
    const { type, innerType, in: input, defaultValue } = definitionOf(schema);
    const below = type === "pipe" ? input : innerType;
    if (below === undefined) return { inner: schema, byDefault: undefined };
    const { inner, byDefault } = withoutWrapping(below);
    return { inner, byDefault: defaultValue ?? byDefault };
}

/** The text at a path, in the first item of each list and under the first key of each free object. */
export function textAt(input: unknown, path: readonly Step[]): string | undefined {
    const found = path.reduce<unknown>((value, step) => {
        if (typeof value !== "object" || value === null) return undefined;
        if (step === KEY) return Object.keys(value)[0];
        if (step === VALUE) return Object.values(value)[0];
        return (value as Record<string, unknown>)[step === ITEM ? 0 : step];
    }, input);
    return typeof found === "string" ? found : undefined;
}

/** The input with another text at a path. Missing parent objects are created. */
export function withText(input: unknown, [step, ...rest]: readonly Step[], text: string): unknown {
    if (step === undefined) return text;
    if (step === ITEM) {
        const [first, ...others] = (input ?? []) as unknown[];
        return [withText(first, rest, text), ...others];
    }
    const object = (input ?? {}) as Record<string, unknown>;
    if (step === KEY || step === VALUE) {
        const [[key, value] = ["key", "value"], ...others] = Object.entries(object);
        return Object.fromEntries([step === KEY ? [text, value] : [key, withText(value, rest, text)], ...others]);
    }
    return { ...object, [step]: withText(object[step], rest, text) };
}
