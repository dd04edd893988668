import assert from "node:assert/strict";
import { mkdtempSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readTextFile } from "../../../../maintenance/base/textFile";

const KIND = { source: "--file", maxMiB: 1 };
const TEXT = "name: Zoë 🙂\nport: 22\n";

describe("reading a user's text file", () => {
    let directory: string;
    before(() => (directory = mkdtempSync(join(tmpdir(), "quorate-text-"))));
    after(() => rmSync(directory, { recursive: true }));

    function saveFile(content: string | Buffer): string {
        const path = join(directory, "file");
        writeFileSync(path, content);
        return path;
    }

    it("does not quote a file's content that was given in place of its path", () => {
        const key = "-----BEGIN OPENSSH PRIVATE KEY-----\nhunter2\n-----END OPENSSH PRIVATE KEY-----";
        const encoded = "hunter2".repeat(40);
        for (const content of [
            key,
            key.replaceAll("\n", " "),
            "users:\n- user: {token: hunter2}",
            '{"token":"hunter2"}',
            encoded,
        ]) {
            assert.throws(
                () => readTextFile(content, KIND),
                ({ message }) => /--file: takes the path of a file/.test(message) && !message.includes("hunter2"),
            );
        }
    });

    for (const [name, encode] of Object.entries({
        "UTF-8": (text: string) => Buffer.from(text),
        "UTF-16LE": (text: string) => Buffer.from(text, "utf16le"),
        "UTF-16BE": (text: string) => Buffer.from(text, "utf16le").swap16(),
    })) {
        it(`reads ${name} with any line ending`, () => {
            for (const mark of name === "UTF-8" ? ["", "\uFEFF"] : ["\uFEFF"]) {
                for (const ending of ["\n", "\r\n", "\r", "\r\r\n"]) {
                    assert.equal(readTextFile(saveFile(encode(mark + TEXT.replaceAll("\n", ending))), KIND), TEXT);
                }
            }
        });
    }

    it("reads files that were joined with their byte order marks", () => {
        assert.equal(readTextFile(saveFile(`\uFEFF${TEXT}---\r\n\uFEFF${TEXT}`), KIND), `${TEXT}---\n${TEXT}`);
    });

    it("reads an empty file", () => assert.equal(readTextFile(saveFile(""), KIND), ""));

    for (const [name, content, message] of [
        ["Latin-1", Buffer.from("a\nhunter2 é\n", "latin1"), /--file .*file: line 2 is not valid UTF-8; save it as/],
        ["truncated UTF-16", Buffer.from("\uFEFFhunter2", "utf16le").subarray(0, -1), /is not valid UTF-16/],
        ["UTF-32", Buffer.from("fffe000061000000", "hex"), /contains NUL bytes.*UTF-32/],
        ["UTF-16 without a mark", Buffer.from("hunter2", "utf16le"), /UTF-16 without a byte order mark; save it as/],
        ["binary data", Buffer.from("hunter2\0\0"), /contains NUL bytes/],
    ] as const) {
        it(`refuses ${name} without quoting the content`, () => {
            assert.throws(
                () => readTextFile(saveFile(content), KIND),
                (error: Error) => message.test(error.message) && !error.message.includes("hunter2"),
            );
        });
    }

    it("tolerates a Latin-1 comment in a lenient format", () => {
        const path = saveFile(Buffer.from("# é\nkey\n", "latin1"));
        assert.equal(readTextFile(path, { ...KIND, lenient: true }), "# \uFFFD\nkey\n");
    });

    it("reads a file at the limit, and refuses a larger or endless one", () => {
        const path = saveFile("x".repeat(1024 * 1024));
        assert.equal(readTextFile(path, KIND).length, 1024 * 1024);
        truncateSync(path, 8 * 1024 ** 3);
        assert.throws(() => readTextFile(path, KIND), /is larger than the limit of 1 MiB/);
        assert.throws(() => readTextFile("/dev/zero", KIND), /is larger than the limit of 1 MiB/);
    });

    it("names a missing file and a directory, with the remedy", () => {
        const kind = { ...KIND, remedy: "create it" };
        assert.throws(() => readTextFile(join(directory, "none"), kind), /none: cannot be read: ENOENT.*; create it/);
        assert.throws(() => readTextFile(directory, kind), /cannot be read: EISDIR/);
    });
});
