import { rootCertificates } from "node:tls";
import { z } from "zod";

// Generates stand-ins: valid example values for a component's argument, used while its real value is an unresolved
// Output.

/** Two values of each format that an argument can have, as different as the format allows. */
const SCALARS: readonly unknown[] = [
    ...[false, true],
    ...[2, 3],
    ...["first", "second"],
    ...["FIRST", "SECOND"],
    ...["/first", "/second"],
    ...["first.example/a", "second.example/b"],
    ...["first:1", "second:2"],
    ...["1s", "24h"],
    ...["1m", "2m"],
    ...["1Gi", "2Gi"],
    ...["1%", "2%"],
    ...["0 1 * * *", "0 2 * * *"],
    ...["https://first.example", "https://s3.amazonaws.com"],
    ...rootCertificates.slice(0, 2),
];

/**
 * Valid values for the argument at a key path, which differ from each other in every part. Empty if there is no such
 * argument.
 * @throws Error if the argument has a format that this module has no values for
 */
export function standInsFor(schema: z.core.$ZodType, [key, ...rest]: readonly (string | number)[]): unknown[] {
    if (key === undefined) return examplesOf(schema).filter((example) => example !== undefined);
    return membersOf(schema, key).flatMap((member) => standInsFor(member, rest));
}

function membersOf(schema: z.core.$ZodType, key: string | number): z.core.$ZodType[] {
    const def = definitionOf(schema);
    if (def.type === "union") return def.options.flatMap((option) => membersOf(option, key));
    if (def.type === "array") return [def.element];
    if (def.type === "record") return [def.valueType];
    if (def.type === "unknown") return [schema];
    if (def.type !== "object") return [];
    const member = Object.entries(def.shape).find(([name]) => name === key)?.[1];
    return member ? [member] : isLoose(def) ? [z.unknown()] : [];
}

/** Whether an object takes keys that it does not list. */
function isLoose({ catchall }: z.core.$ZodObjectDef): boolean {
    return catchall !== undefined && definitionOf(catchall).type === "unknown";
}

function examplesOf(schema: z.core.$ZodType): unknown[] {
    const def = definitionOf(schema);
    if (def.type === "literal") return [...def.values];
    if (def.type === "enum") return Object.values(def.entries);
    if (def.type === "union") return def.options.flatMap(examplesOf);
    if (def.type === "array") return listsOf(def.element);
    if (def.type === "record")
        return listsOf(def.valueType).map((list) => Object.fromEntries(list.map((item, at) => [`key${at}`, item])));
    if (def.type === "object")
        return [...objectsOf(def.shape), ...(isLoose(def) ? [{ ...objectsOf(def.shape)[0], other: true }] : [])];
    if (def.type === "never") return [];
    const valid = SCALARS.filter((value) => z.safeParse(schema, value).success);
    if (valid.length < 2) throw new Error("an argument has a format without stand-ins; add two to SCALARS");
    return valid.slice(0, 2);
}

/** Lists that differ in their length and in their first item. */
function listsOf(item: z.core.$ZodType): unknown[][] {
    return examplesOf(item).map((_, index, all) => all.slice(index));
}

/** Enough objects for each member to have each of its examples, and to be omitted if it is optional. */
function objectsOf(shape: z.core.$ZodShape): object[] {
    const members = Object.entries(shape).map(([key, member]) => ({
        key,
        values: [...examplesOf(member), ...(z.safeParse(member, undefined).success ? [undefined] : [])],
    }));
    return Array.from({ length: Math.max(1, ...members.map(({ values }) => values.length)) }, (_, index) =>
        Object.fromEntries(members.map(({ key, values }) => [key, values[index % values.length]])),
    );
}

/** The definition of what a schema reads, without defaults and transformations. */
function definitionOf(schema: z.core.$ZodType): z.core.$ZodTypes["_zod"]["def"] {
    const { def } = (schema as z.core.$ZodTypes)._zod;
    if (def.type === "pipe") return definitionOf(def.in);
    const isWrapper = def.type === "optional" || def.type === "default" || def.type === "prefault";
    return isWrapper ? definitionOf(def.innerType) : def;
}
