import { BinaryReader, BinaryWriter, WireType } from "@bufbuild/protobuf/wire";
import { z } from "zod";
import { attempt } from "../../../model/attempt";

// Kubernetes objects as etcd stores them, for when no API server runs. A path lists protobuf field numbers, which are
// defined in the generated.proto files of k8s.io/api and k8s.io/apimachinery, and never change.

/** The output of `etcdctl get -w json`. Keys and values are in base64. */
export const getSchema = z.object({
    kvs: z.array(z.object({ key: z.string(), mod_revision: z.number(), value: z.string().default("") })).default([]),
});

/** A varint, or the bytes of a string or a nested message. */
export type FieldValue = Buffer | number;

/** The prefix of every object that Kubernetes stores as protobuf. An envelope follows. */
const MAGIC = Buffer.from("k8s\0");
/** The envelope's field that holds the object. */
const RAW = 2;
const LEASE_RENEWAL_SECONDS = [2, 4, 1];

/** The object's message; undefined for any other value, such as an encrypted or truncated one. */
export function objectIn(stored: Buffer): FieldValue | undefined {
    return stored.subarray(0, MAGIC.length).equals(MAGIC)
        ? attempt(() => valuesAt(stored.subarray(MAGIC.length), [RAW])[0])
        : undefined;
}

/** The stored object, with other values at a path. Every other field keeps its bytes. */
export function withValues(stored: Buffer, path: readonly number[], values: readonly FieldValue[]): Buffer {
    return Buffer.concat([MAGIC, replaced(stored.subarray(MAGIC.length), [RAW, ...path], values)]);
}

/** A Lease's last renewal in milliseconds since 1970, from its bytes in etcd; undefined for any other value. */
export function leaseTime(stored: Buffer): number | undefined {
    const [seconds] = valuesAt(objectIn(stored), LEASE_RENEWAL_SECONDS);
    return typeof seconds === "number" ? seconds * 1000 : undefined;
}

/** All values at a path; none if a field on it is missing. */
export function valuesAt(message: FieldValue | undefined, [first, ...rest]: readonly number[]): FieldValue[] {
    if (first === undefined) return message === undefined ? [] : [message];
    return fieldsOf(message).flatMap(({ number, value }) => (number === first ? valuesAt(value, rest) : []));
}

/** The string or the number at a path, as text; empty if it is missing. */
export function textAt(message: FieldValue | undefined, path: readonly number[]): string {
    return valuesAt(message, path)[0]?.toString() ?? "";
}

/** Encodes one field. */
export function field(number: number, value: FieldValue | string): Buffer {
    const writer = new BinaryWriter();
    if (typeof value === "number") writer.tag(number, WireType.Varint).int64(value);
    else writer.tag(number, WireType.LengthDelimited).bytes(Buffer.from(value));
    return Buffer.from(writer.finish());
}

function replaced(message: FieldValue | undefined, path: readonly number[], values: readonly FieldValue[]): Buffer {
    const [first = 0, ...rest] = path;
    const others = fieldsOf(message).flatMap(({ number, bytes }) => (number === first ? [] : bytes));
    const own = rest.length === 0 ? values : [replaced(valuesAt(message, [first])[0], rest, values)];
    return Buffer.concat([...others, ...own.map((value) => field(first, value))]);
}

/** Kubernetes' objects have only varint (0) and length-delimited (2) fields. A message with any other has none here. */
function fieldsOf(message: FieldValue | undefined) {
    if (typeof message !== "object") return [];
    const fields: { number: number; value: FieldValue; bytes: Buffer }[] = [];
    const reader = new BinaryReader(message);
    while (reader.pos < reader.len) {
        const start = reader.pos;
        const [number, type] = reader.tag();
        if (type !== WireType.Varint && type !== WireType.LengthDelimited) return [];
        const value = type === WireType.Varint ? Number(reader.int64()) : (reader.bytes() as Buffer);
        fields.push({ number, value, bytes: message.subarray(start, reader.pos) });
    }
    return fields;
}
