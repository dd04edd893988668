import { z } from "zod";
import { hostileTexts } from "./hostileTexts";
import { type StringKey, textAt } from "./stringKeys";

/** The number of hostile strings to try for each key. */
const COUNT = 2000;

/** A key and the hostile texts that its schema accepts. */
export interface Accepted {
    readonly key: StringKey;
    readonly path: string;
    readonly all: readonly string[];
    /**
     * A sample: short words, which may be keywords of a format, and each special character at the start, middle and
     * end.
     */
    readonly texts: readonly string[];
}

/** A key's value in a valid configuration, or its default. */
export function validText(inputs: readonly unknown[], { path, byDefault }: StringKey): string | undefined {
    const written = inputs.map((input) => textAt(input, path)).find((text) => text !== undefined);
    return written ?? (typeof byDefault === "string" ? byDefault : undefined);
}

/** Tries 2,000 hostile texts at a key, and returns those that it accepts. */
export function acceptedTexts(key: StringKey, right: string): Accepted {
    const path = key.path.join(".");
    const texts = hostileTexts(right, COUNT, path.length);
    const { error } = withoutStacks(() => z.array(key.schema).safeParse(texts));
    const refused = new Set(error?.issues.map((issue) => issue.path[0]));
    const all = texts.filter((_, index) => !refused.has(index));
    const known = new Set<string>();
    const isNew = (text: string) => {
        const before = known.size;
        for (const mark of marksOf(text)) known.add(mark);
        return known.size > before || text.length < 6;
    };
    return { key, path, all, texts: all.filter(isNew) };
}

/** Disables stack traces. Most texts are refused by an exception, whose stack costs more than the validation. */
export function withoutStacks<T>(judge: () => T): T {
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 0;
    try {
        return judge();
    } finally {
        Error.stackTraceLimit = stackTraceLimit;
    }
}

/** A text's special characters, each with its position. */
function marksOf(text: string): readonly string[] {
    const positionOf = (index: number) => (index === 0 ? "first" : index === text.length - 1 ? "last" : "within");
    return [...text].flatMap((mark, index) => (/[a-z0-9]/i.test(mark) ? [] : [`${mark} ${positionOf(index)}`]));
}
