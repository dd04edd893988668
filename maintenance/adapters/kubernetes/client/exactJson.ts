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
    // A reviver is several times slower, and few texts have such a number.
    return JSON.parse(text, /\d{16}/.test(text) ? withEveryDigit : undefined);
}

function withEveryDigit(_: string, value: unknown, { source = "" } = {}): unknown {
    return /^-?\d{16,}$/.test(source) ? exactInteger(BigInt(source)) : value;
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
        return JSON.stringify(value, (_, inner: unknown) =>
            typeof inner === "bigint" ? JSON.rawJSON(`${inner}`) : inner,
        );
    }
}
