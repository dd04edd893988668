import { isDeepStrictEqual } from "node:util";
import * as pulumi from "@pulumi/pulumi";
import { ConfigError } from "../../model/configError";
import { defined } from "../../model/records";
import { type Rule, problemIf } from "../../model/rules";
import {
    type FoundInput,
    type ResolvedInput,
    derivedFrom,
    findInputs,
    plainValueProblems,
    resolveInputs,
    unresolvedInputs,
    withoutSecrets,
    withValues,
} from "../inputs";
import { programError } from "../programError";
import { type ArgsReader, inputAwareRule, problemsIn, withStandIns, parseArgs } from "./argsWithInputs";
import { standInsFor } from "./standIns";

// Lets components render their Kubernetes objects from plain values, although their arguments may contain Pulumi
// Outputs. To find the fields that depend on an Output, the objects are rendered again with stand-in values for it.

/** Kubernetes objects whose properties may be promises. Those that name an object's type are not. */
export type Pending<T> = T extends { metadata: unknown }
    ? { [K in keyof T]: K extends "apiVersion" | "kind" ? T[K] : T[K] | Promise<T[K]> }
    : T extends object
      ? { [K in keyof T]: Pending<T[K]> }
      : T;

/** A part of the objects, rendered with another value for one input. */
interface Variant {
    readonly input: ResolvedInput;
    readonly value: unknown;
}

/**
 * A component's Kubernetes objects, for arguments that may contain Outputs. No object is registered before all Outputs
 * have resolved and are valid.
 *
 * `render` sees plain values only. It runs again with stand-ins for each input, and the parts of the objects that change
 * become Outputs derived from that input. Only those parts are unknown or secret, or depend on the input's resources.
 * @param warnings rules whose problems are logged, and do not fail the program
 * @throws ConfigError with every problem of the plain values. A problem of an Output fails the program later
 */
export function objectsFor<Parsed, Objects extends object>(
    reader: ArgsReader<Parsed>,
    render: (parsed: Parsed) => Objects,
    name: string,
    args: unknown,
    warnings?: Promise<readonly Rule<Parsed>[]>,
): Pending<Objects> {
    const { component, fields, rules, plain } = reader;
    const found = findInputs(args);
    const validated = (values: unknown, inputs: readonly ResolvedInput[]) => {
        const aware = rules.map((rule) => inputAwareRule(inputs, rule));
        return parseArgs(reader, name, values, aware);
    };
    const checkedObjects = (values: unknown, inputs: readonly ResolvedInput[]) => {
        const parsed = validated(values, inputs);
        void warnings?.then(async (advice) => {
            for (const { path, message } of advice.flatMap((rule) => inputAwareRule(inputs, rule)(parsed)))
                await pulumi.log.warn(`${component} ${name}: ${path}: ${message}`);
        });
        return render(parsed);
    };
    if (found.length === 0) return checkedObjects(args, []) as Pending<Objects>;

    const unresolved = unresolvedInputs(found);
    const draft = withStandIns(fields, args, unresolved);
    const problems = [...plainValueProblems(found, plain), ...problemsIn(() => validated(draft, unresolved))];
    if (problems.length > 0) throw new ConfigError(`${component} ${name}`, problems);

    const rendered = (values: unknown) => render(parseArgs(reader, name, values, []));
    const isValid = (values: unknown) => problemsIn(() => parseArgs(reader, name, values, [])).length === 0;
    const resolved = resolveInputs(found).then((inputs) => {
        const values = withStandIns(fields, args, inputs);
        try {
            const variants = inputs.flatMap((input) =>
                alternatives(standInsFor(fields, input.keys), input, values)
                    .filter(isValid)
                    .map((other) => ({ input, value: rendered(other) })),
            );
            const deciding = isValid(values) ? decidingProblems(rendered(values), inputs, variants) : [];
            if (deciding.length > 0) throw new ConfigError(`${component} ${name}`, deciding);
            const objects = checkedObjects(values, inputs);
            return withOutputs(
                objects,
                variants.filter(({ value }) => hasSameObjects(value, objects)),
            );
        } catch (error) {
            throw programError(withoutSecrets(error, inputs));
        }
    });
    // Pulumi reports the unhandled rejection, and the properties never resolve. Each rejected property would add
    // "error serializing property" to the message.
    const valid = new Promise((resolve) => void resolved.then(resolve));
    return pending(rendered(draft), valid) as Pending<Objects>;
}

/** Reports each input whose value gives other objects than its first stand-in, for which the resources were chosen. */
function decidingProblems(objects: object, inputs: readonly ResolvedInput[], variants: readonly Variant[]) {
    const message =
        "is an Output whose value decides which resources are created; pass a plain value, or omit it instead";
    return inputs.flatMap((input) => {
        const first = variants.find((variant) => variant.input === input);
        return problemIf(first !== undefined && !hasSameObjects(first.value as object, objects), input.path, message);
    });
}

function hasSameObjects(one: object, other: object): boolean {
    return hasSameKeys(defined(one), defined(other));
}

/** The arguments with other values for one input. */
function alternatives(standIns: readonly unknown[], input: FoundInput, values: unknown): unknown[] {
    const current = input.keys.reduce<unknown>(memberOf, values);
    // Prefer stand-ins of the same type. An environment variable with a string value then keeps its form, and its name
    // stays visible in a preview.
    const alike = standIns.filter((standIn) => typeof standIn === typeof current);
    // Also try each number that occurs elsewhere in the arguments, because the objects differ when two ports are equal.
    const numbers = numbersIn(standIns[0]).length > 0 ? [...new Set(numbersIn(values))] : [];
    const equal = numbers.map((number) => withNumber(standIns[0], number));
    return [...(alike.length > 0 ? alike : standIns), ...equal].map((other) =>
        withValues(values, [input], () => other),
    );
}

/** The value, in which the smallest parts that differ in a variant are Outputs. */
function withOutputs(value: unknown, variants: readonly Variant[]): unknown {
    const differing = variants.filter((variant) => !isDeepStrictEqual(variant.value, value));
    if (differing.length === 0) return value;
    // A field that is left out stays so: as a secret, it would be sent as null.
    if (value === undefined && differing.every(({ input }) => input.isKnown)) return value;
    if (!isNested(value) || !differing.every((variant) => hasSameKeys(variant.value, value)))
        return derivedFrom([...new Set(differing.map(({ input }) => input))], value);
    return mapMembers(value, (member, key) =>
        withOutputs(
            member,
            differing.map(({ input, value: other }) => ({ input, value: memberOf(other, key) })),
        ),
    );
}

/**
 * Replaces the draft's members by promises of their final values. Outputs would not do: an Output is unknown or secret
 * as a whole if any part of it is.
 */
function pending(draft: unknown, resolved: Promise<unknown>): unknown {
    if (!isNested(draft)) return draft;
    return mapMembers(draft, (member, key) => {
        if (key === "apiVersion" || key === "kind" || member === undefined) return member;
        const later = resolved.then((value) => memberOf(value, key));
        return "metadata" in draft ? later : pending(member, later);
    });
}

function isNested(value: unknown): value is object {
    return typeof value === "object" && value !== null;
}

function hasSameKeys(one: unknown, other: object): boolean {
    return isNested(one) && isDeepStrictEqual(Object.keys(one), Object.keys(other));
}

function memberOf(parent: unknown, key: string | number): unknown {
    return isNested(parent) ? Reflect.get(parent, key) : undefined;
}

function mapMembers(parent: object, map: (member: unknown, key: string) => unknown): unknown {
    const entries = Object.entries(parent).map(([key, member]) => [key, map(member, key)] as const);
    return Array.isArray(parent) ? entries.map(([, member]) => member) : Object.fromEntries(entries);
}

function numbersIn(value: unknown): number[] {
    if (isNested(value)) return Object.values(value).flatMap(numbersIn);
    return typeof value === "number" ? [value] : [];
}

function withNumber(value: unknown, number: number): unknown {
    if (isNested(value)) return mapMembers(value, (member) => withNumber(member, number));
    return typeof value === "number" ? number : value;
}
