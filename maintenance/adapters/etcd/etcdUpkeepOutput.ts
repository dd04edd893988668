import { z } from "zod";
import type { KindSize, MemberHash } from "../../cluster/etcdUpkeep";
import { read } from "./etcdOutput";

const hashListSchema = z.tuple([z.object({ HashKV: z.object({ hash: z.number(), compact_revision: z.number() }) })]);
const getSchema = z.object({
    kvs: z.array(z.object({ mod_revision: z.number(), value: z.string().default("") })).default([]),
});

/** What a key of etcd holds. */
export interface StoredValue {
    readonly value: Buffer;
    /** When it was written. */
    readonly revision: number;
}

/**
 * Reads `etcdctl endpoint hashkv -w json` of one endpoint.
 * @param revision of the request; etcd 3.5 does not repeat it
 * @throws Error naming the output that does not fit
 */
export function parseHash(text: string, revision: number): MemberHash {
    const [{ HashKV: said }] = read(hashListSchema, text, "endpoint hashkv");
    return { hash: said.hash, revision, compactedTo: said.compact_revision };
}

/** The first that `etcdctl get -w json` prints; undefined when there is none. @throws Error naming the output that does not fit */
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
