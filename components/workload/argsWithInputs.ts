import type { z } from "zod";
import { ConfigError, type ConfigProblem, keyPath } from "../../model/configError";
import type { KeyAdvice } from "../../model/misplacedKeys";
import { parseConfig } from "../../model/parseConfig";
import { type DeepInput, type ResolvedInput, type WithInputs, withValues } from "../inputs";
import { type Rule, withRules } from "../../model/rules";
import { standInsFor } from "./standIns";

/** Arguments that may be Outputs at any depth. The `Plain` ones may only contain Outputs. */
export type ArgsWithInputs<T, Plain> = { [K in keyof T]: K extends Plain ? WithInputs<T[K]> : DeepInput<T[K]> };

/** How a component reads its arguments. */
export interface ArgsReader<Parsed> {
    readonly component: string;
    readonly fields: z.ZodType<Parsed> & { readonly shape: object };
    readonly rules: readonly Rule<Parsed>[];
    /** The arguments that decide which resources are created. */
    readonly plain: readonly string[];
    readonly advice?: KeyAdvice;
}

/**
 * Validates a component's arguments and fills in the defaults. An argument `name` defaults to the component's name.
 * @throws ConfigError with every problem at once, each with its key path, the reason and the fix
 */
export function parseArgs<Parsed>(
    reader: ArgsReader<Parsed>,
    name: string,
    args: unknown,
    rules = reader.rules,
): Parsed {
    const { component, fields, advice } = reader;
    const input = "name" in fields.shape ? { name, ...(args as object) } : args;
    return parseConfig<z.ZodType<Parsed>>(withRules(fields, rules), input, `${component} ${name}`, advice);
}

/** The problems that a function throws as a ConfigError; empty if it returns. */
export function problemsIn(parse: () => unknown): readonly ConfigProblem[] {
    try {
        parse();
        return [];
    } catch (error) {
        if (error instanceof ConfigError) return error.problems;
        throw error;
    }
}

/** The arguments with the value of each known input, and a valid stand-in for each unknown one. */
export function withStandIns(fields: z.ZodType, args: unknown, inputs: readonly ResolvedInput[]): unknown {
    const issues = (candidate: unknown) => fields.safeParse(candidate).error?.issues.length ?? 0;
    const filled = withValues(args, inputs, ({ isKnown, value, keys }) =>
        isKnown ? value : standInsFor(fields, keys)[0],
    );
    if (issues(filled) === 0) return filled;
    // The choice of stand-in matters for a discriminator such as `resources.qos`: its sibling keys are valid with only
    // one of its values.
    return inputs
        .filter(({ isKnown }) => !isKnown)
        .reduce<unknown>(
            (best, input) =>
                standInsFor(fields, input.keys)
                    .map((standIn) => withValues(best, [input], () => standIn))
                    .reduce((one, other) => (issues(other) < issues(one) ? other : one), best),
            filled,
        );
}

/** A rule that reports nothing if it reads an unknown input, and no reason if it reads a secret one. */
export function inputAwareRule<T>(inputs: readonly ResolvedInput[], rule: Rule<T>): Rule<T> {
    if (inputs.length === 0) return rule;
    return (args) => {
        const paths = new Set([keyPath([])]);
        const problems = rule(recordingReads(args, [], paths));
        const read = inputs.filter(({ path }) => paths.has(path));
        if (read.some(({ isKnown }) => !isKnown)) return [];
        const secrets = read.filter(({ isSecret }) => isSecret).map(({ path }) => path);
        if (secrets.length === 0) return problems;
        const message = `is not valid; the reason is not shown, because it involves the secret ${secrets.join(", ")}`;
        return problems.map(({ path }) => ({ path, message }));
    };
}

function recordingReads<T>(value: T, keys: readonly PropertyKey[], paths: Set<string>): T {
    if (typeof value !== "object" || value === null) return value;
    return new Proxy<T & object>(value, {
        get(target, key) {
            const below = [...keys, /^\d+$/.test(String(key)) ? Number(key) : key];
            paths.add(keyPath(below));
            return recordingReads<unknown>(Reflect.get(target, key), below, paths);
        },
    });
}
