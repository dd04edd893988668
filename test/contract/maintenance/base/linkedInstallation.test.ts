import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TYPESCRIPT } from "../../../runner/typescript";

const base = (name) => JSON.stringify(require.resolve(`../../../../maintenance/base/${name}`));

describe("a module behind a symbolic link", () => {
    let directory;
    before(() => {
        directory = realpathSync(mkdtempSync(join(tmpdir(), "quorate-linked-")));
        mkdirSync(join(directory, "real"));
        for (const name of ["first", "second"]) writeFileSync(join(directory, "real", `${name}.js`), "");
        symlinkSync("real", join(directory, "link"));
    });
    after(() => rmSync(directory, { recursive: true }));

    for (const [what, use] of [
        ["standard input is read", 'readTextFile("-", kind)'],
        ["a pipe is read by its path", 'readTextFile("pipe", kind)'],
        ["a pipe is refused as an output file", 'try { refuseUnwritable("pipe", "--out") } catch {}'],
    ])
        it(`is loaded from its real path after ${what}`, () => {
            const program = `const { readTextFile } = require(${base("textFile")});
                const { refuseUnwritable } = require(${base("replaceFile")});
                const kind = { source: "--file", maxMiB: 1 };
                require("./link/first.js");
                ${use};
                console.log(require.resolve("./link/second.js"));`;
            // The pipe's writer ends with the shell, if nothing has read from it.
            const script = 'rm -f pipe; mkfifo pipe; echo text >pipe & echo text | "$@"; kill $! 2>/dev/null; :';
            const args = ["-c", script, "sh", process.execPath, ...TYPESCRIPT, "--eval", program];
            const resolved = execFileSync("sh", args, { cwd: directory, encoding: "utf8" });
            assert.equal(resolved.trim(), join(directory, "real/second.js"));
        });
});
