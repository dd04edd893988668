import { randomUUID } from "node:crypto";

/** Carries a bigint through `JSON`, which has no hook for the text of a number before Node.js 21. */
const MARK = `${randomUUID()}:`;
const MARKED = new RegExp(`"${MARK}(-?\\d+)"`, "g");
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

/**
 * Characters that JSON allows in a string, but that a YAML 1.1 parser rejects or reads as a line break. The API server parses the
 * body of a server-side apply as YAML.
 */
const UNSAFE_IN_YAML = /[\u007f-\u009f\u2028\u2029\ufeff\ufffe\uffff]/g;

/** An integer as a number, or as a bigint if a number would round it. */
export function exactInteger(value: bigint): number | bigint {
    return Number.isSafeInteger(Number(value)) ? Number(value) : value;
}

/** Parses JSON without rounding: integers beyond 2^53 become bigints. @throws SyntaxError */
export function parseExact(text: string): unknown {
    if (!/\d{16}/.test(text)) return JSON.parse(text);
    const marked = text.replace(STRING_OR_NUMBER, (token) => (/^-?\d{16,}$/.test(token) ? `"${MARK}${token}"` : token));
    return JSON.parse(marked, (_, value: unknown) =>
        typeof value === "string" && value.startsWith(MARK) ? exactInteger(BigInt(value.slice(MARK.length))) : value,
    );
}

/** JSON with every digit of a bigint, and with strings that a YAML parser reads the same way. */
export function stringifyExact(value: unknown): string {
    return withBigints(value).replace(
        UNSAFE_IN_YAML,
        (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`,
    );
}

/** A replacer is several times slower, and few objects have a bigint. */
function withBigints(value: unknown): string {
    try {
        return JSON.stringify(value);
    } catch {
        const marked = JSON.stringify(value, (_, inner: unknown) =>
            typeof inner === "bigint" ? `${MARK}${inner}` : inner,
        );
        return marked.replace(MARKED, "$1");
    }
}
