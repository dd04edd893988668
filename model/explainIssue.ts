import type { z } from "zod";
import { keyPath } from "./configError";
import type { KeyAdvice } from "./misplacedKeys";
import { isSimilarKey } from "./similarKey";

/** zod's types in the terms of a YAML file. */
const TYPES: Readonly<Record<string, string>> = {
    string: "text",
    number: "a number",
    int: "a whole number",
    boolean: "true or false",
    array: "a list",
    object: "a map of keys and values",
    record: "a map of keys and values",
};

/** What to write, for the problems that zod finds itself; a schema's own message comes first. Quotes no value: it may be a secret. */
export function explainIssue(issue: z.core.$ZodRawIssue, adviceFor: KeyAdvice): string | undefined {
    const cause = (otherwise: string) => (issue.input === undefined ? "is missing" : otherwise);
    switch (issue.code) {
        case "unrecognized_keys": {
            const known = Object.keys((issue.inst as Partial<z.ZodObject> | undefined)?.shape ?? {});
            return unknownKeys(issue.keys, known, (key) => adviceFor(keyPath(issue.path ?? []), key));
        }
        case "invalid_type":
            return wrongType(issue.input, issue.expected);
        case "invalid_value":
            return `${cause("is not a valid value")}; write one of ${issue.values.join(", ")}`;
        case "invalid_union": {
            const { options } = issue as { readonly options?: readonly unknown[] };
            if (options !== undefined) return `is missing or not a valid value; write one of ${options.join(", ")}`;
            return `${cause("has none of the accepted forms")}; see docs/reference for what to write`;
        }
        case "too_small":
            if (issue.origin === "array" || issue.origin === "string")
                return `is too short; write at least ${issue.minimum} ${unitOf(issue.origin, issue.minimum)}`;
            return `is too small; write ${issue.inclusive ? `${issue.minimum} or more` : `more than ${issue.minimum}`}`;
        case "too_big":
            if (issue.origin === "array" || issue.origin === "string")
                return `is too long; write at most ${issue.maximum} ${unitOf(issue.origin, issue.maximum)}`;
            return `is too large; write ${issue.inclusive ? `${issue.maximum} or less` : `less than ${issue.maximum}`}`;
        case "invalid_format":
            return `has the wrong format; write text that matches ${issue.pattern ?? issue.format}`;
        case "invalid_key":
            return issue.issues.map(({ message }) => message).join("; ");
        case "not_multiple_of":
        case "invalid_element":
        case "custom":
            return undefined;
    }
}

function unitOf(origin: string, count: number | bigint): string {
    return `${origin === "array" ? "item" : "character"}${count === 1 ? "" : "s"}`;
}

function unknownKeys(
    keys: readonly string[],
    known: readonly string[],
    adviceFor: (key: string) => string | undefined,
): string {
    const named = keys.map((key) => {
        const suggestion = known.find((other) => isSimilarKey(other, key));
        const advice = suggestion === undefined ? adviceFor(key) : `did you mean "${suggestion}"?`;
        return advice === undefined ? `"${key}"` : `"${key}" (${advice})`;
    });
    return `unknown ${named.join(", ")}; remove it, or correct its name`;
}

function wrongType(input: unknown, expected: string): string {
    const wanted = TYPES[expected] ?? expected;
    if (input === undefined) return `is missing; write ${wanted}`;
    if (input === null) return `is empty; write ${wanted}, or remove it`;
    const found = typeof input === "boolean" ? "a boolean" : TYPES[Array.isArray(input) ? "array" : typeof input];
    if (expected === "string" && (typeof input === "number" || typeof input === "boolean"))
        return `is ${found}, but text is needed; put the value in quotes`;
    return `is ${expected === "int" ? "a fraction" : (found ?? typeof input)}; write ${wanted}`;
}
