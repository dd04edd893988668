import { z } from "zod";
import type { KindSize, MemberHash } from "../../ports/etcdMaintenance";
import { read } from "./etcdOutput";

const hashListSchema = z.tuple([z.object({ HashKV: z.object({ hash: z.number(), compact_revision: z.number() }) })]);
const getSchema = z.object({
    kvs: z.array(z.object({ mod_revision: z.number(), value: z.string().default("") })).default([]),
});

/** The value of an etcd key. */
export interface StoredValue {
    readonly value: Buffer;
    /** The revision at which it was last written. */
    readonly revision: number;
}

/**
 * Parses `etcdctl endpoint hashkv -w json` for one endpoint.
 * @param revision the requested revision, which etcd 3.5 omits from its response
 * @throws Error quoting unexpected output
 */
export function parseHash(text: string, revision: number): MemberHash {
    const [{ HashKV: response }] = read(hashListSchema, text, "endpoint hashkv");
    return { hash: response.hash, revision, compactedTo: response.compact_revision };
}

/**
 * The first value that `etcdctl get -w json` prints; undefined if there is none.
 * @throws Error quoting unexpected output
 */
export function parseFirstValue(text: string): StoredValue | undefined {
    const [first] = read(getSchema, text, "get").kvs;
    if (first === undefined) return undefined;
    return { value: Buffer.from(first.value, "base64"), revision: first.mod_revision };
}

/** Reads lines `fill COUNT BYTES PREFIX`. */
export function parseFill(text: string): readonly KindSize[] {
    return [...text.matchAll(/^fill (\d+) (\d+) (\S+)$/gm)].map(([, count, bytes, prefix = ""]) => ({
        prefix,
        count: Number(count),
        bytes: Number(bytes),
    }));
}
