import type { z } from "zod";
import { ConfigError, keyPath } from "./configError";
import { redactor } from "./credentials";
import { explainIssue } from "./explainIssue";
import { type KeyAdvice, keyElsewhere } from "./misplacedKeys";

/**
 * Reads a configuration by its schema and fills in the defaults. A quoted number or boolean is read as one, and a key that is left
 * empty counts as omitted unless it takes text. The input is not changed.
 * @param ownAdvice for unknown keys whose place the schema does not show
 * @throws ConfigError with every problem at once, each with its key path and what to write instead, and without
 * credentials in a value that it quotes
 */
export function parseConfig<T extends z.ZodType>(
    schema: T,
    input: unknown,
    subject: string,
    ownAdvice?: KeyAdvice,
): z.output<T> {
    const elsewhere = keyElsewhere(schema);
    const adviceFor: KeyAdvice = (section, key) => ownAdvice?.(section, key) ?? elsewhere(section, key);
    const parsed = schema.safeParse(input, { error: (issue) => explainIssue(issue, adviceFor), reportInput: true });
    if (parsed.success) return parsed.data;
    const coerced = parsed.error.issues.reduce<unknown>(
        (value, issue) => (issue.code === "invalid_type" ? coercedAt(value, issue.path, issue.expected) : value),
        input,
    );
    if (coerced !== input) return parseConfig(schema, coerced, subject, ownAdvice);
    const { issues } = parsed.error;
    // A rule between keys may quote the wrong value of another key.
    const redacted = redactor(
        issues.flatMap((issue): unknown[] => [
            issue.input,
            ...issue.path,
            ...(issue.code === "unrecognized_keys" ? issue.keys : []),
        ]),
    );
    const problems = issues.map(({ path, message }) => ({
        path: redacted(keyPath(path)) || "(top level)",
        message: redacted(message),
    }));
    throw new ConfigError(subject, problems);
}

/** A copy in which the value at the path has the expected type; the same object where its meaning is not obvious. */
function coercedAt(parent: unknown, [key, ...rest]: readonly PropertyKey[], expected: string): unknown {
    if (key === undefined || typeof parent !== "object" || parent === null) return parent;
    const value: unknown = Reflect.get(parent, key);
    // Pulumi passes an empty YAML value as null or as "".
    if (rest.length === 0 && (value === null || value === "") && expected !== "string" && !Array.isArray(parent)) {
        return Object.fromEntries(Object.entries(parent).filter(([other]) => other !== key));
    }
    const coerced = rest.length === 0 ? unquoted(value, expected) : coercedAt(value, rest, expected);
    if (Object.is(coerced, value)) return parent;
    return Array.isArray(parent) ? parent.with(Number(key), coerced) : { ...parent, [key]: coerced };
}

/**
 * A quoted number or boolean as the expected type, and any other value unchanged. Never the other way round: a number has lost
 * how it was written (`3.10`, `0644`).
 */
export function unquoted(value: unknown, expected: string): unknown {
    if (typeof value !== "string") return value;
    if (expected === "number" && /^-?(0|[1-9]\d*)(\.\d+)?$/.test(value)) return Number(value);
    if (expected === "boolean" && /^(true|yes|on|false|no|off)$/i.test(value)) return /^(true|yes|on)$/i.test(value);
    return value;
}
