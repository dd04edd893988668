import type { types } from "@pulumi/kubernetes";
import { z } from "zod";
import { eachEntry } from "../../model/refinements";
import { otherObject } from "./fields";

const keyOf = z.strictObject({
    name: otherObject,
    key: z.string().regex(/^[\w.-]{1,253}$/, {
        error: ({ input }) => `${JSON.stringify(input)} is not a valid key; use letters, digits, "-", "_" and "."`,
    }),
});

const valueSchema = z.union(
    [
        z.string(),
        z.strictObject({ secret: keyOf }),
        z.strictObject({ configMap: keyOf }),
        /** A field of the pod, for example `metadata.name`. */
        z.strictObject({ field: z.string().min(1) }),
    ],
    {
        error: "is not a valid value; use a string, { secret: { name, key } }, { configMap: { name, key } } or { field }",
    },
);

/** A container's environment variables. Secrets are referenced by name, because many users can read a Deployment. */
export const environmentSchema = z.record(z.string(), valueSchema).default({}).superRefine(eachEntry(nameProblem));

function nameProblem(name: string): string | undefined {
    if (/^[\w.-]+$/.test(name)) return undefined;
    return "is not a valid environment variable name; use letters, digits, dots, dashes and underscores";
}
export type Environment = z.output<typeof environmentSchema>;

/** The variables in their original order, because later values may refer to earlier ones. */
export function environmentVariables(environment: Environment): types.input.core.v1.EnvVar[] {
    return Object.entries(environment).map(([name, value]) => {
        if (typeof value === "string") return { name, value };
        if ("secret" in value) return { name, valueFrom: { secretKeyRef: value.secret } };
        if ("configMap" in value) return { name, valueFrom: { configMapKeyRef: value.configMap } };
        return { name, valueFrom: { fieldRef: { fieldPath: value.field } } };
    });
}
