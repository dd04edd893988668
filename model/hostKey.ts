import { createHash } from "node:crypto";
import { z } from "zod";

/**
 * The fields that follow the type in an SSH public key, as lengths in bytes; undefined for a variable length (RFC 4253,
 * 5656 and 8709).
 */
const FIELDS: Readonly<Record<string, readonly (number | undefined)[]>> = {
    "ssh-ed25519": [32],
    "ssh-rsa": [undefined, undefined],
    "ecdsa-sha2-nistp256": [8, 65],
    "ecdsa-sha2-nistp384": [8, 97],
    "ecdsa-sha2-nistp521": [8, 133],
};

const LINE = /^([a-z0-9-]+) ([A-Za-z0-9+/]{40,}={0,2})(?: [^\p{Cc}\p{Cs}]*)?$/u;
/** A line of `ssh-keyscan`, of known_hosts or of a `.pub` file: the host, if any, then type, key and comment. */
const SCANNED = /^(?:([^@\s]\S*)\s+)??((?:ssh|ecdsa)-\S+)\s+(\S+)(.*)$/;
const HOW = 'write the line that `ssh-keyscan HOST` prints: "ssh-ed25519 AAAA..."';
const PREFERRED = ["ssh-ed25519", "ecdsa-sha2-nistp256", "ecdsa-sha2-nistp384", "ecdsa-sha2-nistp521", "ssh-rsa"];

/** An SSH host key, complete and of the type that it states. Accepts the output of `ssh-keyscan`; the result is `TYPE KEY [COMMENT]`. */
export const hostKeySchema = z
    .string()
    .overwrite((text) => (LINE.test(text) ? text : (bestKey(text) ?? text)))
    .superRefine((line, context) => {
        const problem = problemOf(line);
        if (problem !== undefined) context.addIssue({ code: "custom", message: `${problem}; ${HOW}` });
    })
    .meta({ pattern: String.raw`(ssh|ecdsa)-[a-z0-9-]+\s+[A-Za-z0-9+/]{40}` });

/** A public key's fingerprint, as OpenSSH prints it: `SHA256:` and the digest. */
export function fingerprint(key: Buffer): string {
    return `SHA256:${createHash("sha256").update(key).digest("base64").replace(/=+$/, "")}`;
}

/** The signature algorithms to accept from a host whose pinned key has this type. Never SHA-1. */
export function hostKeyAlgorithms(type: string): string[] {
    return type === "ssh-rsa" ? ["rsa-sha2-512", "rsa-sha2-256"] : [type];
}

/** The keys in a text; none unless every line is a key or a comment. */
function keysIn(text: string): readonly { readonly host: string; readonly type: string; readonly line: string }[] {
    const lines = text.split("\n").map((line) => line.trim());
    const keys = lines.filter((line) => line !== "" && !line.startsWith("#")).map((line) => SCANNED.exec(line));
    if (!keys.every((key) => key !== null)) return [];
    return keys.map(([, host = "", type = "", key, comment]) => ({ host, type, line: `${type} ${key}${comment}` }));
}

/** Undefined unless the text has the keys of exactly one host. */
function bestKey(text: string): string | undefined {
    const keys = keysIn(text);
    const byType = new Map(keys.map(({ type, line }) => [type, line]));
    if (byType.size < keys.length || keys.some(({ host }) => host !== keys[0]?.host)) return undefined;
    return PREFERRED.map((type) => byType.get(type)).find((line) => line !== undefined);
}

function problemOf(line: string): string | undefined {
    if (/^\s*-----BEGIN .*PRIVATE KEY/.test(line)) return "is a private key, which must not be stored here";
    if (/^\s*@(revoked|cert-authority)\s/.test(line)) return "is marked @revoked or @cert-authority";
    if (keysIn(line).length > 1) return "has the keys of several hosts";
    const [, type = "", key = ""] = LINE.exec(line) ?? [];
    const lengths = FIELDS[type];
    if (lengths === undefined) return "the host's public key is needed";
    const [typeField, ...rest] = fieldsOf(Buffer.from(key, "base64"));
    const embeddedType = typeField?.toString("latin1") ?? "";
    if (embeddedType !== type && embeddedType in FIELDS) return `is labelled ${type}, but is ${embeddedType}`;
    const isComplete =
        key.length % 4 === 0 &&
        embeddedType === type &&
        rest.length === lengths.length &&
        rest.every((field, index) => field.length === (lengths[index] ?? field.length));
    return isComplete ? undefined : "is truncated or incompletely copied";
}

/** Splits SSH wire data into its length-prefixed strings. If the data is truncated, returns at most the first. */
export function fieldsOf(key: Buffer): readonly Buffer[] {
    const fields: Buffer[] = [];
    for (let at = 0; at < key.length;) {
        const start = at + 4;
        const end = start <= key.length ? start + key.readUInt32BE(at) : Infinity;
        if (end > key.length) return fields.slice(0, 1);
        fields.push(key.subarray(start, end));
        at = end;
    }
    return fields;
}
