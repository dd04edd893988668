import { z } from "zod";
import { Duration } from "../../model/duration";
import { isDomain, nameSchema } from "../../model/fields";
import { labelKeySchema, labelValueSchema } from "../../model/labels";
import { eachEntry, parsedWith } from "../../model/refinements";
import { RESERVED_LABELS } from "./labels";

/** Schema options for a required value, whose error says why it is required. */
export function requiredBecause(reason: string) {
    return ({ input }: { readonly input?: unknown }) => (input === undefined ? `is missing; ${reason}` : undefined);
}

/**
 * An object name that is also valid for a Service: an RFC 1035 label, which must start with a letter.
 * @param longest the maximum length; less than 63 where Kubernetes appends a suffix
 */
export const objectName = (longest = 63) =>
    z
        .string()
        .max(longest, { error: ({ input }) => `"${String(input)}" is too long; at most ${longest} characters` })
        .regex(/^[a-z]([-a-z0-9]*[a-z0-9])?$/, {
            error: ({ input }) =>
                `"${String(input)}" is not a DNS label; use lowercase letters, digits and "-", starting with a letter`,
        });

/** The namespace of all objects. Workloads share namespaces, so no component creates one. */
export const namespaceSchema = z
    .string({ error: requiredBecause("set the namespace of the objects") })
    .pipe(nameSchema);

/** An integer within inclusive bounds. */
export const wholeNumber = (least: number, most = Number.MAX_SAFE_INTEGER) =>
    z.number().refine((value) => Number.isInteger(value) && value >= least && value <= most, {
        error: ({ input }) =>
            `${String(input)} is out of range; write a whole number ${
                most === Number.MAX_SAFE_INTEGER ? `of at least ${least}` : `from ${least} to ${most}`
            }`,
    });

export const portNumber = wholeNumber(1, 65535);

/** Names of ports are IANA service names: at most 15 characters, and at least one letter. */
export const portName = z.string().regex(/^(?=.*[a-z])(?!.*--)[a-z0-9]([-a-z0-9]{0,13}[a-z0-9])?$/, {
    error: ({ input }) => `"${String(input)}" is not a valid port name; use for example http, at most 15 characters`,
});

/** A Duration, or text such as `10s`. It must be whole seconds, as Kubernetes counts them, and not zero. */
export const secondsSchema = z
    .custom<Duration | string>((value) => value instanceof Duration || typeof value === "string", {
        error: ({ input }) =>
            input === undefined
                ? "is missing; write a duration, for example 10s"
                : "is not a duration; write for example 10s",
    })
    .transform(parsedWith(wholeSeconds));

function wholeSeconds(value: Duration | string): Duration {
    const time = value instanceof Duration ? value : Duration.parse(value);
    if (time.milliseconds > 0 && time.milliseconds % 1000 === 0) return time;
    throw new RangeError(`${time} cannot be set; write whole seconds, 1s or more`);
}

/** Labels in addition to those that the component sets. */
export const labelsSchema = z
    .record(labelKeySchema, labelValueSchema)
    .default({})
    .superRefine(
        eachEntry((key) =>
            RESERVED_LABELS.includes(key) ? "is set by the component itself; choose another key" : undefined,
        ),
    );

export const annotationsSchema = z.record(labelKeySchema, z.string()).default({});

/** The name of another Kubernetes object, such as a class, a Secret or a ConfigMap. */
export const otherObject = z.string().refine(isDomain, {
    error: ({ input }) =>
        `${JSON.stringify(input)} is not a valid object name; use lowercase letters, digits, "-" and single ` +
        "dots as separators",
});

/**
 * A schema's input without its name. Pulumi's built-in TypeScript 3.8 cannot read zod's types and sees `unknown`: there every key is
 * allowed, and the arguments are checked at run time only.
 */
export type WithoutName<Input> = unknown extends Input ? Readonly<Record<string, unknown>> : Omit<Input, "name">;
