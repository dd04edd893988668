import * as pulumi from "@pulumi/pulumi";
import { ConfigError, type ConfigProblem, isWithin, keyPath } from "../model/configError";
import type { Duration } from "../model/duration";

/**
 * `T` with an Output or a promise allowed for every string, number and boolean, and for every list and map.
 * @typeParam Plain keys, at any depth, whose values stay as they are
 */
export type DeepInput<T, Plain extends PropertyKey = never> =
    Promise<T> | pulumi.OutputInstance<T> | WithInputs<T, Plain>;

/** Like {@link DeepInput}, but `T` itself cannot be an Output or a promise. */
export type WithInputs<T, Plain extends PropertyKey = never> = T extends Duration
    ? T
    : T extends object
      ? { [K in keyof T]: K extends Plain ? T[K] : DeepInput<T[K], Plain> }
      : T;

/** An Output or a promise in a component's arguments. */
export interface FoundInput {
    readonly keys: readonly (string | number)[];
    /** The keys as in messages: `hosts[3].address`. */
    readonly path: string;
    readonly output: pulumi.Output<unknown>;
}

export interface ResolvedInput extends FoundInput {
    /** False only in a preview. */
    readonly isKnown: boolean;
    readonly isSecret: boolean;
    readonly value: unknown;
}

/** Every Output and promise in lists and plain objects, at any depth. */
export function findInputs(value: unknown, keys: readonly (string | number)[] = []): FoundInput[] {
    if (pulumi.Output.isInstance(value) || value instanceof Promise)
        return [{ keys, path: keyPath(keys), output: pulumi.output<unknown>(value) }];
    if (Array.isArray(value)) return value.flatMap((item, index) => findInputs(item, [...keys, index]));
    if (!isPlainObject(value)) return [];
    return Object.entries(value).flatMap(([key, item]) => findInputs(item, [...keys, key]));
}

/**
 * Reports Outputs and promises in place of values that decide which resources are created.
 * @param plain the paths of such values, with `[]` for any index: `hosts[].name`
 */
export function plainValueProblems(inputs: readonly FoundInput[], plain: readonly string[]): ConfigProblem[] {
    return inputs.flatMap(({ path }) => {
        const general = path.replace(/\[\d+\]/g, "[]");
        const hidden = plain.find((one) => general === "" || isWithin(one, general));
        if (hidden === undefined) return [];
        const what = hidden === general ? "it" : `${hidden} in it`;
        const message = `is an Output or a promise, but ${what} decides which resources are created; pass a plain value`;
        return [{ path: path || "(top level)", message }];
    });
}

/** Marks every input as unknown, so that the plain values can be checked before any Output has resolved. */
export function unresolvedInputs(inputs: readonly FoundInput[]): ResolvedInput[] {
    return inputs.map((input) => ({ ...input, isKnown: false, isSecret: false, value: undefined }));
}

/** Waits for the values. Unlike `apply`, it also returns in a preview that does not know some of them. */
export function resolveInputs(inputs: readonly FoundInput[]): Promise<ResolvedInput[]> {
    return Promise.all(
        inputs.map(async (input) => {
            const { serializeProperty, unknownValue, unwrapRpcSecret } = pulumi.runtime;
            const value: unknown = unwrapRpcSecret(await serializeProperty(input.path, input.output));
            const isKnown = value !== unknownValue;
            const isSecret = await pulumi.isSecret(input.output);
            return { ...input, isKnown, isSecret, value: isKnown ? (value ?? undefined) : undefined };
        }),
    );
}

/** A copy of the arguments with a value in place of each input. */
export function withValues<T extends FoundInput>(
    args: unknown,
    inputs: readonly T[],
    valueOf: (input: T) => unknown,
): unknown {
    return inputs.reduce((copy, input) => replaced(copy, input.keys, valueOf(input)), args);
}

/** The value as an Output that depends on the same resources as the inputs, and is unknown or secret if one of them is. */
export function derivedFrom<T>(inputs: readonly FoundInput[], value: T): pulumi.Output<T> {
    return pulumi.all(inputs.map(({ output }) => output)).apply(() => value);
}

/** Removes secret inputs from a validation error, which may quote them. Other errors are returned unchanged. */
export function withoutSecrets(error: unknown, inputs: readonly ResolvedInput[]): unknown {
    const secrets = inputs.filter(({ isSecret }) => isSecret);
    if (!(error instanceof ConfigError) || secrets.length === 0) return error;
    const problems = error.problems.map(({ path, message }) => {
        const secret = secrets.find((input) => isWithin(path, input.path));
        if (secret === undefined) return { path, message: masked(message, secrets) };
        return { path: secret.path, message: "is not valid; the reason is not shown, because the value is a secret" };
    });
    return new ConfigError(error.subject, problems);
}

/** A message with `[secret]` in place of each secret input. */
export function masked(message: string, inputs: readonly ResolvedInput[]): string {
    return inputs
        .flatMap(({ isSecret, value }) => (isSecret ? textsIn(value) : []))
        .sort((a, b) => b.length - a.length)
        .reduce((text, secret) => text.replaceAll(secret, "[secret]"), message);
}

/** Each text verbatim and as JSON quotes it. */
function textsIn(value: unknown): string[] {
    if (typeof value === "string") return value === "" ? [] : [value, JSON.stringify(value).slice(1, -1)];
    return typeof value === "object" && value !== null ? Object.values(value).flatMap(textsIn) : [];
}

function replaced(parent: unknown, [key, ...rest]: readonly (string | number)[], value: unknown): unknown {
    if (key === undefined) return value;
    const item = replaced(Reflect.get(parent as object, key), rest, value);
    return Array.isArray(parent) ? parent.with(Number(key), item) : { ...(parent as object), [key]: item };
}

function isPlainObject(value: unknown): value is Readonly<Record<string, unknown>> {
    return (
        typeof value === "object" && value !== null && [Object.prototype, null].includes(Object.getPrototypeOf(value))
    );
}
