import { z } from "zod";
import { type ConfigProblem, isWithin, keyPath } from "../../model/configError";

export { problemIf } from "../../model/configError";

/** A cross-field validation of arguments that are each valid on their own. */
export type Rule<T> = (args: T) => readonly ConfigProblem[];

/**
 * Adds cross-field rules to a schema. They run together with the field validation, so that all problems are reported at
 * once. A rule's result is dropped if it concerns an invalid field, or cannot be computed because of one.
 */
export function withRules<T extends z.ZodType>(schema: T, rules: readonly Rule<z.output<T>>[]): T {
    if (rules.length === 0) return schema;
    const check = z.check<z.output<T>>((payload) => {
        const wrong = payload.issues.map((issue) => keyPath(issue.path ?? []));
        for (const rule of rules) {
            for (const { path, message } of findings(rule, payload.value, wrong.length > 0)) {
                if (wrong.some((other) => isWithin(path, other) || isWithin(other, path))) continue;
                payload.issues.push({ code: "custom", message, input: payload.value, path: [path] });
            }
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
