import type { z } from "zod";
import { isSimilarKey } from "./similarKey";

/** Advice for an unknown key of a section, such as `pools[0]`; undefined if there is none. */
export type KeyAdvice = (section: string, key: string) => string | undefined;

/** With more matches than this, no suggestion is made. */
const MAX_SUGGESTIONS = 4;

/** The parts of zod's definitions that hold other schemas. */
interface Definition {
    readonly shape?: Readonly<Record<string, z.core.$ZodType>>;
    readonly element?: z.core.$ZodType;
    readonly innerType?: z.core.$ZodType;
    readonly in?: z.core.$ZodType;
    readonly options?: readonly z.core.$ZodType[];
}

function keysOf(schema: z.core.$ZodType, section = ""): (readonly [section: string, key: string])[] {
    const { shape = {}, element, innerType, in: input, options = [] } = schema._zod.def as unknown as Definition;
    return [
        ...Object.entries(shape).flatMap(([key, below]) => [
            [section, key] as const,
            ...keysOf(below, joined(section, key)),
        ]),
        ...(element === undefined ? [] : keysOf(element, `${section}[]`)),
        ...[innerType, input, ...options].flatMap((inner) => (inner === undefined ? [] : keysOf(inner, section))),
    ];
}

function joined(section: string, key: string): string {
    return section === "" ? key : `${section}.${key}`;
}

/** Names the other sections of a schema that have a key. */
export function keyElsewhere(schema: z.core.$ZodType): KeyAdvice {
    let keys: ReturnType<typeof keysOf> | undefined;
    return (section, key) => {
        const here = section.replace(/\[\d+\]/g, "[]");
        keys ??= keysOf(schema);
        const found = keys.filter(([other, name]) => other !== here && isSimilarKey(name, key));
        const paths = [...new Set(found.map(([other, name]) => joined(other, name)))];
        return paths.length === 0 || paths.length > MAX_SUGGESTIONS ? undefined : `did you mean ${paths.join(" or ")}?`;
    };
}
