import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { until } from "../../../lab/wait";
import { runsFolder } from "../../../maintenance/engine/journal/runFolder";
import type { EndState } from "./simulatedReboot";
import { TYPESCRIPT } from "../../runner/typescript";

const ROOT = join(__dirname, "../../..");
/** Generous, for a busy machine. */
const DEADLINE_MS = 300_000;
const CTRL_S = "\u0013";

describe("a reboot that has lost its terminal", function () {
    this.timeout(3 * DEADLINE_MS);
    let directory: string;
    beforeEach(() => (directory = mkdtempSync(join(tmpdir(), "quorate-lost-"))));
    afterEach(() => rmSync(directory, { recursive: true }));

    /** A hook that blocks until the test releases it, and writes to both outputs before and after. */
    const hook = (name: string) =>
        `echo ${name}; touch ${directory}/${name}; until [ -e ${directory}/${name}.go ]; do sleep 0.1; done; echo on; echo on >&2`;
    const releaseHook = (name: string) => writeFileSync(join(directory, `${name}.go`), "");

    /** The command line that reboots w1 in its own process, with a hook before and after. */
    function program(): string[] {
        writeFileSync(
            join(directory, "options.json"),
            JSON.stringify({ yes: true, hookBefore: hook("before"), hookAfter: hook("after") }),
        );
        return [process.execPath, ...TYPESCRIPT, PROGRAM, directory];
    }
    const PROGRAM = join(__dirname, "simulatedReboot.ts");

    const wait = (what: string, satisfied: () => boolean) =>
        until({
            what,
            deadlineMs: DEADLINE_MS,
            observe: satisfied,
            satisfied: (is) => is,
            describe: () => readdirSync(directory).join(", "),
        });
    const waitForHook = (name: string) => wait(`hook ${name}`, () => existsSync(join(directory, name)));
    const waitForLog = (words: string) => wait(`"${words}" in the run's log`, () => runFile("run.log").includes(words));
    const runFile = (name: string) => {
        const runs = runsFolder("sample", { XDG_STATE_HOME: directory });
        return readFileSync(join(runs, readdirSync(runs)[0] ?? "", name), "utf8");
    };
    const endState = async () => {
        await wait("its end", () => existsSync(join(directory, "state.json")));
        return JSON.parse(readFileSync(join(directory, "state.json"), "utf8")) as EndState;
    };

    it("continues while its terminal is blocked, finishes its host after a hangup, and logs its output", async () => {
        const terminal = spawn("script", ["--quiet", "--command", `exec ${program().join(" ")}`, "/dev/null"], {
            cwd: ROOT,
            env: { ...process.env, TERM: "xterm" },
            stdio: ["pipe", "ignore", "ignore"],
        });
        await waitForHook("before");
        terminal.stdin.write(CTRL_S);
        releaseHook("before");
        await waitForHook("after");
        terminal.kill("SIGKILL");
        await waitForLog("stopping: ");
        releaseHook("after");
        assert.deepEqual(await endState(), { code: 0, boots: 1, cordoned: [], lockHolder: "" });
        assert.match(runFile("journal.ndjson"), /"outcome":"finished"/);
        assert.match(runFile("run.log"), /^\S+Z w1: reboot: [^]*Z quorate: all hosts of the plan are rebooted\n$/m);
    });

    it("continues without its outputs, and rolls its host back at any number of SIGHUPs", async () => {
        const [node = "", ...words] = program();
        const child = spawn(node, words, { cwd: ROOT, stdio: ["ignore", "pipe", "pipe"] });
        const exited = new Promise((resolve) => child.on("exit", (code, signal) => resolve(code ?? signal)));
        await waitForHook("before");
        child.stdout.destroy();
        child.stderr.destroy();
        child.kill("SIGHUP");
        await waitForLog("stopping: ");
        for (let times = 0; times < 3; times++) child.kill("SIGHUP");
        releaseHook("before");
        assert.equal(await exited, 130);
        assert.deepEqual(await endState(), { code: 130, boots: 0, cordoned: [], lockHolder: "" });
    });
});
