import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseJournal } from "../../../maintenance/engine/journal/journal";
import { TYPESCRIPT } from "../../runner/typescript";

describe("a full disk", function () {
    this.timeout(120_000);
    let directory;
    beforeEach(() => (directory = mkdtempSync(join(tmpdir(), "quorate-full-"))));
    afterEach(() => rmSync(directory, { recursive: true }));

    /** Runs a program, in which `room(bytes)` limits the size of files: the kernel then cuts writes short, as on a full disk. */
    function run(modules, program, redirection = "") {
        const script = `${modules.map((name) => `Object.assign(globalThis, require("./maintenance/${name}"));`).join("")}
            const directory = ${JSON.stringify(directory)};
            const room = (bytes) => child_process.execFileSync("prlimit", ["--pid=" + process.pid, "--fsize=" + bytes + ":"]);
            ${program}`;
        const words = [process.execPath, ...TYPESCRIPT, "-e", script];
        return spawnSync("bash", ["--norc", "-o", "pipefail", "-c", `"$@" ${redirection}`, "-", ...words], {
            cwd: join(__dirname, "../../.."),
            encoding: "utf8",
        });
    }

    it("fails a journal entry that does not fit, and the journal takes the next one", () => {
        const { stdout } = run(
            ["engine/journal/journalFile", "base/clock"],
            `const journal = openJournalFile(directory + "/journal", systemClock);
            const append = (state) => journal.append({ kind: "host", host: "w1", state });
            append("away")
                .then(() => (room(100), append("back")))
                .catch((error) => console.log(error.message))
                .then(() => (room("unlimited"), append("put-back")));`,
        );
        assert.match(stdout, /cannot write .*journal: EFBIG/);
        const states = parseJournal(readFileSync(join(directory, "journal"), "utf8")).map(({ state }) => state);
        assert.deepEqual(states, ["away", "put-back"]);
    });

    it("leaves no part of a line in the list of a run's processes", () => {
        writeFileSync(join(directory, "processes"), "earlier\n");
        const { status } = run(["engine/lock/clusterLock"], `room(20); takeLocalLock(directory, "run-1");`);
        assert.deepEqual([status, readFileSync(join(directory, "processes"), "utf8")], [1, "earlier\n"]);
    });

    const print = (before = "") =>
        `runProcess(async ({ stdout }) => { ${before}; stdout.write("x".repeat(200_000)); return 0; })`;

    it("under standard output is an error, also if only the end is cut off", () => {
        for (const [target, before] of [["/dev/full"], [join(directory, "out"), "room(100)"]]) {
            const { status, stderr } = run(["cli/processIo"], print(before), `>${target}`);
            assert.match(stderr, /^quorate: standard output is incomplete: E(NOSPC|FBIG)/);
            assert.equal(status, 1);
        }
    });

    it("is not confused with a file that has room, or a reader that has seen enough", () => {
        for (const redirection of [`>${directory}/out`, "| head -c 1"]) {
            const { status, stderr } = run(["cli/processIo"], print(), redirection);
            assert.deepEqual([status, stderr], [0, ""]);
        }
        assert.equal(readFileSync(join(directory, "out")).length, 200_000);
    });
});
