import type { WireReader } from "./wireReader";

/** The head of field 1 where it says its length itself. */
const FIRST_TEXT = 0x0a;

/** Reads what stands before `end`. */
export type Message<T> = (reader: WireReader, end: number) => T;

/** Where a value stands in its message, and how it is read. */
export interface Field<T> {
    readonly number: number;
    /**
     * @param before what the same field has brought already
     * @param end of the message that it is in
     * @returns undefined for nothing
     */
    take(reader: WireReader, before: T | undefined, end: number): T | undefined;
}

/** By name, all that is read of a message. */
export type Fields<T> = { readonly [Name in keyof T]-?: Field<NonNullable<T[Name]>> };

/** An object of these fields. All others, the greater part of most messages, are passed over unread. */
export function message<T extends object>(fields: Fields<T>): Message<T> {
    const known: ((Field<unknown> & { readonly name: string }) | undefined)[] = [];
    for (const [name, field] of Object.entries(fields) as [string, Field<unknown>][])
        known[field.number] = { name, ...field };
    return (reader, end) => {
        const object: Record<string, unknown> = {};
        while (reader.position < end) {
            const head = reader.integer();
            const field = known[head >> 3];
            if (field === undefined) {
                reader.skip(head & 7);
                continue;
            }
            const value = field.take(reader, object[field.name], end);
            if (value !== undefined) object[field.name] = value;
        }
        return object as T;
    };
}

/** Reads a message that says its length itself. */
export function inner<T>(reader: WireReader, read: Message<T>): T {
    return read(reader, reader.limit());
}

/**
 * A text. Where it is empty, and where a number is 0 or a flag is off, the server's JSON has nothing: nor has what is read here.
 */
export function text(number: number): Field<string> {
    return { number, take: (reader) => reader.text() || undefined };
}

/** A whole number that is never negative. */
export function count(number: number): Field<number> {
    return { number, take: (reader) => reader.integer() || undefined };
}

/** The same where 0 is something else than none: a pointer in Go, which is only written when it is set. */
export function countOrZero(number: number): Field<number> {
    return { number, take: (reader) => reader.integer() };
}

export function flag(number: number): Field<boolean> {
    return { number, take: (reader) => reader.integer() === 1 || undefined };
}

/** A message within the message. */
export function one<T extends object>(number: number, read: Message<T>): Field<T> {
    return { number, take: (reader) => inner(reader, read) };
}

/** Any number of messages. @param isAskedFor tells those that anybody reads: all when it is left out */
export function many<T extends object>(number: number, read: Message<T>, isAskedFor?: (one: T) => boolean): Field<T[]> {
    return repeated(number, (reader) => inner(reader, read), isAskedFor);
}

/**
 * A repeated field of a pod's template: those of its replicas are equal, and stand one after the other in a list, so they are read
 * once, and are the same object.
 */
export function alike<T>(field: Field<T>): Field<T> {
    const readRun = (reader: WireReader, limit: number, before?: T) => {
        let found = field.take(reader, before, limit);
        while (reader.position < limit) {
            reader.integer();
            found = field.take(reader, found, limit);
        }
        return found;
    };
    return {
        number: field.number,
        take(reader, before, end) {
            const limit = reader.endOfRun(field.number, end);
            return before === undefined
                ? reader.alike(readRun, limit)
                : readRun(reader, limit, structuredClone(before));
        },
    };
}

/** Any number of texts. */
export function texts(number: number): Field<string[]> {
    return repeated(number, readText);
}

/** Texts by key. @param read reads one of them */
export function dictionary(
    number: number,
    read: (reader: WireReader) => string = readText,
): Field<Record<string, string>> {
    return {
        number,
        take(reader, found = {}) {
            const end = reader.limit();
            let [key, value] = ["", ""];
            while (reader.position < end) {
                if (reader.integer() >> 3 === 1) key = reader.text();
                else value = read(reader);
            }
            found[key] = value;
            return found;
        },
    };
}

/** Of a repeated field only those whose first field is one of these texts: fields are written in the order of their numbers. */
export function onlyFor<T>(keys: readonly string[], field: Field<T>): Field<T> {
    return {
        number: field.number,
        take(reader, found, end) {
            const start = reader.position;
            const limit = reader.limit();
            const isAskedFor = reader.position < limit && reader.integer() === FIRST_TEXT && reader.isOneOf(keys);
            reader.position = isAskedFor ? start : limit;
            return isAskedFor ? field.take(reader, found, end) : found;
        },
    };
}

function readText(reader: WireReader): string {
    return reader.text();
}

function repeated<T>(
    number: number,
    read: (reader: WireReader) => T,
    isAskedFor: (one: T) => boolean = () => true,
): Field<T[]> {
    return {
        number,
        take(reader, found) {
            const one = read(reader);
            if (!isAskedFor(one)) return found;
            if (found === undefined) return [one];
            found.push(one);
            return found;
        },
    };
}
