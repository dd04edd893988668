import { z } from "zod";
import { optionalDuration } from "../duration";
import { expressionProblem } from "../expression";
import { nameSchema } from "../fields";
import { gateKind } from "../gates";
import { labelKeySchema, labelValueSchema } from "../labels";
import { defined } from "../records";
import { checkedWith } from "../refinements";
import { BUILT_IN_CHECKS, HEALTH_TIMEOUT, storedResourceCheck } from "../resourceChecks";
import { gateKeys } from "./gates";

const BUILT_IN = BUILT_IN_CHECKS.map(({ name }) => name);
const MAX_EXPRESSION = 4096;

function like(pattern: RegExp, what: string, example: string): z.ZodString {
    return z.string().regex(pattern, {
        error: ({ input }) => `${JSON.stringify(input)} is not ${what}; write for example ${example}`,
    });
}

const expression = z
    .string()
    .max(MAX_EXPRESSION, { error: `is longer than ${MAX_EXPRESSION} characters; split the check`, abort: true })
    .superRefine(checkedWith(expressionProblem));

const check = z.strictObject({
    name: nameSchema.meta({
        description: `Name of the check. An entry named after a built-in check (${BUILT_IN.map((name) => `\`${name}\``).join(", ")}) overrides only the keys that it sets; any other needs \`apiVersion\`, \`kind\` and \`expression\`, or is a gate with \`prometheus\`, \`alertmanager\` or \`pods\`.`,
        later: "yes",
    }),
    enabled: z.boolean().optional().meta({ description: "`false` disables the check.", later: "yes" }),
    apiVersion: like(/^([a-z0-9][a-z0-9.-]*\/)?v[a-z0-9]+$/, "an API version", "kafka.strimzi.io/v1")
        .optional()
        .meta({ description: "API group and version of the objects.", later: "yes" }),
    kind: like(/^[A-Z][A-Za-z0-9]*$/, "a kind", "StatefulSet")
        .refine((kind) => kind !== "Secret", {
            error: "cannot be Secret, because a failing check prints the fields that it reads; check another kind",
        })
        .optional()
        .meta({ description: "Kind of the objects.", later: "yes" }),
    namespace: nameSchema.optional().meta({ description: "Only objects in this namespace.", later: "yes" }),
    objectName: like(/^\w[\w.:-]*$/, "the name of an object", "orders")
        .optional()
        .meta({ description: "Only objects with this name.", later: "yes" }),
    selector: z.record(labelKeySchema, labelValueSchema).optional().meta({
        description: "Only objects with these labels.",
        later: "yes",
    }),
    allowEmpty: z.boolean().optional().meta({
        description: "`true` lets the check pass if it selects no object. By default, only a built-in check does.",
        later: "yes",
    }),
    expression: expression.optional().meta({
        description: `A CEL expression over \`metadata\`, \`spec\`, \`status\` or the whole \`object\` that must be true for every object. At most ${MAX_EXPRESSION} characters.`,
        later: "yes",
    }),
    updateField: like(/^(metadata|status)(\.[\w-]+)+$/, "the path of a field", "status.lastChecked")
        .optional()
        .meta({
            description:
                "For a status that is refreshed periodically: a field that must change after a node's return before the expression counts.",
            later: "yes",
        }),
    ...gateKeys,
    timeout: optionalDuration(HEALTH_TIMEOUT).meta({
        description: "How long a run waits for the check between two hosts.",
        later: "yes",
    }),
});

/** The key `healthChecks`. */
export const healthChecksSchema = z.array(check).superRefine((checks, context) =>
    checks.forEach((each, index) => {
        const refuse = (key: string, message: string): void =>
            context.addIssue({ code: "custom", path: [index, key], message });
        const first = checks.findIndex(({ name }) => name === each.name);
        if (first < index) refuse("name", `${each.name} is already healthChecks[${first}]; each needs its own`);
        const kind = gateKind(each);
        if (kind !== undefined) {
            if (BUILT_IN.includes(each.name)) refuse("name", "is that of a built-in check; choose another");
            for (const [key, value] of Object.entries(each))
                if (value !== undefined && !["name", "enabled", "timeout", kind].includes(key))
                    refuse(key, `does not apply to an entry with ${kind}; move or remove it`);
        }
        if (kind !== undefined || BUILT_IN.includes(each.name)) return;
        for (const key of ["apiVersion", "kind", "expression"] as const)
            if (each[key] === undefined) refuse(key, `is missing; only ${BUILT_IN.join(", ")} are built in`);
    }),
);

/** An entry for the inventory. It has only the keys that are set, so that the others keep a built-in check's values. */
export function storedCheck(declared: z.output<typeof check>): z.output<typeof storedResourceCheck> {
    return storedResourceCheck.parse(defined({ ...declared, timeout: declared.timeout?.toString() }));
}
