import assert from "node:assert/strict";
import { stepFiles } from "./stepFiles";

/** What works with GNU coreutils, but not with the Rust coreutils of Ubuntu 26.04. */
const UNPORTABLE = {
    "give date's %N a width, which the Rust coreutils get wrong": /%\d+N/,
    "pipe more than one line into tee, which in Rust coreutils 0.8.0 exits after a short first read":
        /^(?!.*echo ).*\| *tee /,
    "sync a file without -d or -f, for which the Rust coreutils flush every file system":
        /(^\s*|(&&|\|\||[;{]) )sync ["$/]/,
};

describe("host scripts", () => {
    for (const [title, pattern] of Object.entries(UNPORTABLE)) {
        it(`do not ${title}`, () => {
            const found = [...stepFiles(".sh"), ...stepFiles(".ts")].flatMap(({ name, text }) =>
                text.split("\n").flatMap((line) => (pattern.test(line) ? [`${name}: ${line}`] : [])),
            );
            assert.deepEqual(found, []);
        });
    }
});
