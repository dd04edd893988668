import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { TYPESCRIPT } from "../../../runner/typescript";

/** Reads the path in a process that has touched `process.stdin`, as the CLI has. The input arrives after the read began. */
async function readLate(path: string, shell: string): Promise<string> {
    const program = `process.stdin.isTTY; const { readTextFile } = require("./maintenance/base/textFile");
        console.error("reading"); console.log(readTextFile(process.argv[1], { source: "--file", maxMiB: 1 }).length)`;
    const node = [process.execPath, ...TYPESCRIPT, "-e", program, "--", path];
    const child = spawn("sh", ["-c", shell, "sh", ...node]);
    await once(child.stderr, "data");
    child.stdin.end(Buffer.from(`\uFEFF${"line\r\n".repeat(20_000)}`, "utf16le"));
    return text(child.stdout);
}

describe("reading a user's text from a stream", () => {
    it("reads - from a socket", async () => assert.equal(await readLate("-", '"$@"'), "100000\n"));
    it("reads /dev/stdin from a pipe", async () =>
        assert.equal(await readLate("/dev/stdin", 'cat | "$@"'), "100000\n"));
    it("reads a pipe by its path", async () =>
        assert.equal(await readLate("/dev/fd/3", 'cat | "$@" 3<&0'), "100000\n"));
});
