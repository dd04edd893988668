import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import { ConfigError } from "../../model/configError";
import { encodingOf } from "../../model/textEncoding";

/** How to read one kind of file that a user supplies. */
export interface TextFileKind {
    /** What supplied the path, for messages: `--outputs`, `$KUBECONFIG`. */
    readonly source: string;
    /** Size limit in MiB. */
    readonly maxMiB: number;
    /** What to do when the file cannot be opened. */
    readonly remedy?: string;
    /** For formats whose data is ASCII: other bytes, such as a Latin-1 comment, become U+FFFD instead of an error. */
    readonly lenient?: boolean;
}

const CHUNK_BYTES = 64 * 1024;

/** A supposed path that may be a secret: several lines, JSON, a PEM or age key, or a long run of Base64. */
const CONTENT = /\n|^\s*\{|PRIVATE KEY|(SECRET-KEY|secret-key)-|[A-Z0-9]{50}|[A-Za-z0-9+=]{65}/;

/** A stream can be read only once. */
const streams = new Map<string, Buffer>();

/**
 * Reads a text file as editors and shells save it: UTF-8, or UTF-16 with a byte order mark, with any line ending.
 * The result has no byte order mark and LF line endings. Pipes work, and `-` is standard input.
 * @throws ConfigError that names the file and the cause, and never quotes the content
 */
export function readTextFile(path: string, kind: TextFileKind): string {
    return decodeText(readBytes(path, kind), path, kind);
}

/** The bytes of a file, pipe or `-`. Stops reading at the size limit. @throws ConfigError */
export function readBytes(path: string, kind: TextFileKind): Buffer {
    let bytes: Buffer | undefined;
    try {
        bytes = streams.get(path) ?? readOnce(path, kind.maxMiB * 1024 * 1024);
    } catch (error) {
        const remedy = kind.remedy ?? "give the path of a readable file";
        if (CONTENT.test(path)) {
            const message = `takes the path of a file, not its content; ${remedy}`;
            throw new ConfigError("input", [{ path: kind.source, message }]);
        }
        throw fileError(path, kind, `cannot be read: ${(error as Error).message}; ${remedy}`);
    }
    if (bytes !== undefined) return bytes;
    throw fileError(path, kind, `is larger than the limit of ${kind.maxMiB} MiB; check that it is the right file`);
}

/** What was read from a pipe or an inherited descriptor, which a child process cannot read again; undefined for a file. */
export function streamedBytes(path: string): Buffer | undefined {
    return streams.get(path);
}

/** The decoding half of `readTextFile`. @throws ConfigError */
export function decodeText(bytes: Buffer, path: string, kind: TextFileKind): string {
    const refuse = (cause: string): ConfigError => fileError(path, kind, `${cause}; save it as UTF-8 text`);
    const encoding = encodingOf(bytes);
    const decode = (fatal: boolean): string => new TextDecoder(encoding, { fatal }).decode(bytes);
    let text: string;
    try {
        text = decode(kind.lenient !== true);
    } catch {
        const line = decode(false).split("\uFFFD", 1).join().split("\n").length;
        throw refuse(`line ${line} is not valid ${encoding.toUpperCase()}`);
    }
    if ((kind.lenient ? text.slice(0, 2) : text).includes("\0"))
        throw refuse("contains NUL bytes, so it is binary data, UTF-32, or UTF-16 without a byte order mark");
    // Files that were joined have a byte order mark at the start of each part.
    return text.replace(/\r\r\n|\r\n?/g, "\n").replaceAll("\n\uFEFF", "\n");
}

/** The reverse of `decodeText`: the text in the encoding, and with the byte order mark and line ending, of the original bytes. */
export function encodeLike(original: Buffer, text: string): Buffer {
    const encoding = encodingOf(original);
    const before = new TextDecoder(encoding, { ignoreBOM: true }).decode(original);
    const saved =
        (before.startsWith("\uFEFF") ? "\uFEFF" : "") + text.replaceAll("\n", /\r?\n/.exec(before)?.[0] ?? "\n");
    if (encoding === "utf-8") return Buffer.from(saved);
    return encoding === "utf-16le" ? Buffer.from(saved, "utf16le") : Buffer.from(saved, "utf16le").swap16();
}

function readOnce(path: string, limit: number): Buffer | undefined {
    // An inherited descriptor is used as it is: a socket cannot be opened by such a path.
    const inherited = path === "-" || path === "/dev/stdin" ? "0" : /^\/(?:dev|proc\/self)\/fd\/(\d+)$/.exec(path)?.[1];
    const descriptor = inherited === undefined ? openSync(path, "r") : Number(inherited);
    try {
        const stats = fstatSync(descriptor);
        const bytes = stats.size > limit ? undefined : readUpTo(descriptor, limit);
        if (bytes && (inherited !== undefined || !stats.isFile())) streams.set(path, bytes);
        return bytes;
    } finally {
        if (inherited === undefined) closeSync(descriptor);
    }
}

/** Undefined when there are more bytes than the limit. */
function readUpTo(descriptor: number, limit: number): Buffer | undefined {
    const chunks: Buffer[] = [];
    const buffer = Buffer.allocUnsafe(CHUNK_BYTES);
    for (let total = 0; total <= limit;) {
        const count = readChunk(descriptor, buffer);
        if (count === 0) return Buffer.concat(chunks);
        chunks.push(Buffer.from(buffer.subarray(0, count)));
        total += count;
    }
    return undefined;
}

/** Node.js makes standard input non-blocking, so a slow writer shows as EAGAIN. */
function readChunk(descriptor: number, buffer: Buffer): number {
    for (;;) {
        try {
            return readSync(descriptor, buffer);
        } catch (error) {
            if ((error as NodeJS.ErrnoException).code !== "EAGAIN") throw error;
            Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5);
        }
    }
}

function fileError(path: string, { source }: TextFileKind, message: string): ConfigError {
    return new ConfigError("input", [{ path: `${source} ${path}`, message }]);
}
