import assert from "node:assert/strict";
import { progressLine } from "../../../../maintenance/report/progressLine";

const io = (stderr: { columns?: number; isTTY?: boolean }, lines: string[]) =>
    ({ stderr: { ...stderr, write: (text: string) => lines.push(text) }, environment: { TERM: "xterm" } }) as never;

describe("the progress line", () => {
    it("never wraps, because only its last row would be erased", () => {
        const written: string[] = [];
        const line = progressLine(io({ isTTY: true, columns: 40 }, written));
        line.report("fetching 20261201-100211-cp1.tar.age from store offsite: 12 of 480 MiB");
        line.report("Größe: 数".repeat(20));
        line.end();
        assert.deepEqual(written, [
            "\r\u001b[Kfetching 20261201-100211-cp1.tar.age...",
            `\r\u001b[K${"Größe: 数".repeat(4)}...`,
            "\r\u001b[K",
        ]);
    });

    it("has 80 columns on a terminal of unknown width, such as some serial lines", () => {
        for (const size of [{ columns: 0 }, {}]) {
            const written: string[] = [];
            progressLine(io({ isTTY: true, ...size }, written)).report("x".repeat(100));
            assert.equal(written.join(""), `\r\u001b[K${"x".repeat(76)}...`);
        }
    });

    it("prints one line per step if the output is not a terminal", () => {
        const written: string[] = [];
        const line = progressLine(io({}, written));
        for (const text of ["fetching: 1 MiB", "fetching: 2 MiB", "opening"]) line.report(text);
        assert.deepEqual(written, ["quorate: fetching\n", "quorate: opening\n"]);
    });

    it("names each host's step once, and never a host alone", () => {
        const written: string[] = [];
        const line = progressLine(io({}, written));
        for (const done of [1, 2])
            for (const host of ["cp1", "staging"]) line.report(`${host}: saving it: ${done} MiB`);
        for (const text of ["cp1: decrypting", "cp1: 3 left", "applying objects: a", "applying objects: b"])
            line.report(text);
        const expected = ["cp1: saving it", "staging: saving it", "cp1: decrypting", "cp1: 3 left", "applying objects"];
        assert.deepEqual(
            written,
            expected.map((text) => `quorate: ${text}\n`),
        );
    });
});
