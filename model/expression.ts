import type { ASTNode, Environment } from "@marcbachmann/cel-js";

/** A Kubernetes object, as the API returns it. */
export type Fields = Readonly<Record<string, unknown>>;

const VARIABLES = ["object", "metadata", "spec", "status"];
/** The maximum length of a value that a message quotes. */
const MAX_LENGTH = 200;

const MATCHES = "matchesRe2";

let environment: Environment | undefined;

/** Loaded at first use: most commands evaluate nothing. */
function cel(): Environment {
    // eslint-disable-next-line @typescript-eslint/no-require-imports
    const library = require("@marcbachmann/cel-js") as typeof import("@marcbachmann/cel-js");
    environment ??= VARIABLES.reduce(
        (known, name) => known.registerVariable(name, "map"),
        new library.Environment({ enableOptionalTypes: true, homogeneousAggregateLiterals: false }).registerFunction(
            `string.${MATCHES}(string): bool`,
            matches,
        ),
    );
    return environment;
}

/** CEL's patterns are RE2. An invalid pattern throws, which fails the condition. */
function matches(text: string, pattern: string): boolean {
    // eslint-disable-next-line @typescript-eslint/no-require-imports
    const { RE2JS } = require("re2js") as typeof import("re2js");
    try {
        return RE2JS.compile(pattern).matcher(text).find();
    } catch (error) {
        const advice = "write RE2, which has no lookarounds or backreferences";
        throw new Error(`Invalid regular expression: ${(error as Error).message}; ${advice}`, { cause: error });
    }
}

/** The library's own matches() uses JavaScript's syntax and cannot be replaced, so its calls are renamed. */
function useRe2(part: unknown): void {
    if (Array.isArray(part)) return part.forEach(useRe2);
    if (typeof part !== "object" || part === null || !("op" in part)) return;
    const node = part as ASTNode;
    if (node.op === "rcall" && node.args[0] === "matches") node.args[0] = MATCHES;
    useRe2(node.args);
}

/** Why a text is not a CEL condition on an object, with the position; undefined if it is. */
export function expressionProblem(text: string): string | undefined {
    const { error, type: found } = cel().check(text);
    if (error === undefined)
        return found === "bool" || found === "dyn"
            ? undefined
            : `has the type ${found}; write a condition, for example status.phase == "Ready"`;
    const lines = text.slice(0, error.range?.start ?? 0).split("\n");
    const position = `line ${lines.length}, column ${(lines.at(-1)?.length ?? 0) + 1}`;
    return `${error.summary} at ${position}; write a CEL expression over ${VARIABLES.join(", ")}`;
}

/** Why a text is not a CEL expression that can be put in parentheses; undefined if it is. Names and types are not checked. */
export function syntaxProblem(text: string): string | undefined {
    try {
        for (const expression of [text, `(${text})`]) cel().parse(expression);
        return undefined;
    } catch (error) {
        return `${(error as Error).message.split("\n", 1).join()}; write a CEL expression, without comments`;
    }
}

/** Compiles a condition into a function that says why an object does not meet it, or returns undefined. @throws ParseError */
export function compileCondition(text: string): (object: Fields) => string | undefined {
    const evaluate = cel().parse(text);
    useRe2(evaluate.ast);
    const fields = [...new Set(fieldsIn(evaluate.ast))];
    return (object) => {
        let failure = "";
        try {
            const result: unknown = evaluate(variablesOf(withIntegers(object) as Fields));
            if (result === true) return undefined;
            if (result !== false) failure = "the expression is neither true nor false";
        } catch (error) {
            failure = (error as Error).message.split("\n", 1).join();
            const missing = /^No such key: (\w+)$/.exec(failure)?.[1];
            if (missing !== undefined) failure += `; if it is optional, write .?${missing}.orValue(DEFAULT)`;
        }
        const values = fields.flatMap((path) => {
            const value = fieldText(object, path);
            return value === undefined ? [] : [`${path} = ${value}`];
        });
        const found = values.length === 0 ? "does not meet the expression" : `has ${values.join(", ")}`;
        return failure === "" ? found : `${found} (${failure})`;
    };
}

/**
 * A field's value for a message; undefined if it is missing. A map shows only its keys, because annotations and specs
 * may hold secrets.
 * @param path for example `status.phase`
 */
export function fieldText(object: Fields, path: string): string | undefined {
    const value = fieldValue(object, path);
    return value === undefined ? undefined : brief(value).slice(0, MAX_LENGTH);
}

/** A field by its path; undefined if it is missing. */
export function fieldValue(object: Fields, path: string): unknown {
    return path.split(".").reduce<unknown>((parent, key) => (parent as Fields)?.[key], variablesOf(object));
}

function brief(value: unknown): string {
    if (Array.isArray(value)) return `[${value.map(brief).join(", ")}]`;
    if (typeof value !== "object" || value === null) return JSON.stringify(value);
    const { type, status } = value as Fields;
    const isCondition = typeof type === "string" && typeof status === "string";
    return isCondition ? `${type}=${status}` : `{${Object.keys(value).join(", ")}}`;
}

function variablesOf(object: Fields): Fields {
    return { object, metadata: object.metadata ?? {}, spec: object.spec ?? {}, status: object.status ?? {} };
}

/** CEL's int is a BigInt, and does not mix with a double in arithmetic. */
function withIntegers(value: unknown): unknown {
    if (Array.isArray(value)) return value.map(withIntegers);
    if (typeof value === "object" && value !== null)
        return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, withIntegers(each)]));
    return Number.isSafeInteger(value) ? BigInt(value as number) : value;
}

/** Paths of the fields that a part of an expression reads. */
function fieldsIn(part: unknown): string[] {
    if (Array.isArray(part)) return part.flatMap(fieldsIn);
    if (typeof part !== "object" || part === null || !("op" in part)) return [];
    const node = part as ASTNode;
    const path = pathOf(node);
    return path === undefined ? fieldsIn(node.args) : [path];
}

function pathOf(node: ASTNode): string | undefined {
    if (node.op === "id") return VARIABLES.includes(node.args) ? node.args : undefined;
    if (node.op !== "." && node.op !== ".?") return undefined;
    const parent = pathOf(node.args[0]);
    return parent && `${parent}.${node.args[1]}`;
}
