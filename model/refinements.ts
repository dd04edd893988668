import { z } from "zod";

/** A transform that reports the error of a parser as the value's problem. */
export function parsedWith<In, Out>(parse: (input: In) => Out) {
    return (input: In, context: z.RefinementCtx): Out => {
        try {
            return parse(input);
        } catch (error) {
            context.addIssue({ code: "custom", message: (error as Error).message });
            return z.NEVER;
        }
    };
}

/** A check that reports the message that `problemOf` has for a text, if any. */
export function checkedWith(problemOf: (text: string) => string | undefined) {
    return (text: string, context: z.RefinementCtx): void => {
        const message = problemOf(text);
        if (message !== undefined) context.addIssue({ code: "custom", message });
    };
}

/** A check that reports each entry of a map for which `problemOf` has a message. */
export function eachEntry(problemOf: (name: string, value: unknown) => string | undefined) {
    return (entries: Readonly<Record<string, unknown>>, context: z.RefinementCtx): void => {
        for (const [name, value] of Object.entries(entries)) {
            const message = problemOf(name, value);
            if (message !== undefined) context.addIssue({ code: "custom", path: [name], message });
        }
    };
}
