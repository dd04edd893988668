import type { z } from "zod";

/** The result of the work; undefined if it throws. */
export function attempt<T>(work: () => T): T | undefined {
    try {
        return work();
    } catch {
        return undefined;
    }
}

/** Undefined unless the text is JSON that the schema accepts. A parser's error would quote the text, which may be secret. */
export function parseJson<T>(schema: z.ZodType<T>, text: string): T | undefined {
    return attempt(() => schema.parse(JSON.parse(text)));
}
