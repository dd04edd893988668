import { z } from "zod";
import { type ConfigProblem, keyPath, pathsDownTo } from "./configError";

export { problemIf } from "./configError";

/** A cross-field validation of values that are each valid on their own. */
export type Rule<T> = (args: T) => readonly ConfigProblem[];

/**
 * Adds cross-field rules to a schema. They run together with the field validation, so that all problems are reported at
 * once. A rule's result is dropped if it concerns an invalid field, or cannot be computed because of one.
 */
export function withRules<T extends z.ZodType>(schema: T, rules: readonly Rule<z.output<T>>[]): T {
    if (rules.length === 0) return schema;
    const check = z.check<z.output<T>>((payload) => {
        // Sets, because thousands of hosts can each have a problem of both kinds.
        const wrong = new Set(payload.issues.map((issue) => keyPath(issue.path ?? [])));
        const aboveWrong = new Set([...wrong].flatMap(pathsDownTo));
        for (const { path, message } of rules.flatMap((rule) => findings(rule, payload.value, wrong.size > 0))) {
            if (aboveWrong.has(path) || pathsDownTo(path).some((above) => wrong.has(above))) continue;
            payload.issues.push({ code: "custom", message, input: payload.value, path: [path] });
        }
    });
    check._zod.def.when = () => true;
    return schema.check(check);
}

function findings<T>(rule: Rule<T>, args: T, mayFail: boolean): readonly ConfigProblem[] {
    try {
        return rule(args);
    } catch (error) {
        if (mayFail) return [];
        throw error;
    }
}
