import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { PARTS, QUICK } from "../runner/parts";
import { missingForLab } from "../runner/steps";
import { TYPESCRIPT } from "../runner/typescript";

const checkout = path.resolve(__dirname, "../..");

describe("the runner behind npm test", function () {
    this.timeout(5 * 60_000);
    let directory: string;

    beforeEach(() => {
        directory = mkdtempSync(path.join(os.tmpdir(), "quorate-runner-"));
        mkdirSync(path.join(directory, "test/unit"), { recursive: true });
        for (const file of [
            "package.json",
            "tsconfig.json",
            ".mocharc.json",
            "test/run.ts",
            "test/long.ts",
            "test/runner",
            "docs/development/long-tests.md",
        ]) {
            cpSync(path.join(checkout, file), path.join(directory, file), { recursive: true });
        }
        symlinkSync(path.join(checkout, "node_modules"), path.join(directory, "node_modules"));
        writeFileSync(path.join(directory, "test/unit/installPrograms.ts"), "");
    });
    afterEach(() => rmSync(directory, { recursive: true, force: true }));

    /** Runs unit tests with this source, and returns the exit code and the last lines. */
    function run(tests: string, selection = "unit", environment: NodeJS.ProcessEnv = {}) {
        writeFileSync(path.join(directory, "test/unit/sample.test.ts"), tests);
        return start(["test/run.ts"], { ...environment, QUORATE_TEST: selection });
    }

    function start(args: readonly string[], environment: NodeJS.ProcessEnv = {}) {
        const { status, stdout, stderr } = spawnSync(process.execPath, [...TYPESCRIPT, ...args], {
            cwd: directory,
            encoding: "utf8",
            env: { ...process.env, QUORATE_FORBID_SKIPS: "", ...environment },
        });
        return { status, lines: stdout.trimEnd().split("\n"), stderr };
    }

    it("prints the counts last, and exits with 0 if nothing failed", () => {
        const { status, lines } = run('it("good", () => {}); it("later", function () { this.skip(); });');
        assert.equal(status, 0);
        assert.deepEqual(lines.slice(-2), ["skipped: later", "1 passed, 0 failed, 1 skipped"]);
    });

    describe("with cases that need a missing program", () => {
        const tests = `import { needs } from "../runner/requirements";
            it("installed", function () { needs(this, "sh", "/bin/sh"); });
            it("case", function () { needs(this, "sh", "no-such-program"); });
            describe("suite", () => { before(function () { needs(this, "/no/such"); }); it("case", () => {}); });`;

        it("names each case and its program", () => {
            const { status, lines } = run(tests);
            assert.equal(status, 0);
            assert.deepEqual(lines.slice(-3), [
                "skipped: case (no-such-program is not installed)",
                "skipped: suite (/no/such is not installed) case",
                "1 passed, 0 failed, 2 skipped",
            ]);
        });

        it("fails with QUORATE_FORBID_SKIPS", () => {
            const { status, lines } = run(tests, "unit", { QUORATE_FORBID_SKIPS: "1" });
            assert.equal(status, 1);
            assert.match(lines.at(-2) ?? "", /^failed: unit: was skipped/);
        });
    });

    it("lists failures with their reasons and locations before the counts, and exits with 1", () => {
        const { status, lines } = run(`import assert from "node:assert/strict";
            it("good", () => {});
            it("bad", () => assert.ok(false, "no"));`);
        assert.equal(status, 1);
        assert.deepEqual(lines.slice(-6), [
            "bad:",
            "        no",
            "        at test/unit/sample.test.ts:3",
            "",
            "failed: bad",
            "1 passed, 1 failed, 0 skipped",
        ]);
    });

    it("does not count tests that never finished as passed", () => {
        const { status, lines } = run('it("good", () => {}); it("exits", () => process.exit(0));');
        assert.equal(status, 1);
        assert.deepEqual(lines.slice(-2), ["failed: unit 1: mocha ended early", "0 passed, 1 failed, 0 skipped"]);
    });

    it("does not count a file that cannot be loaded as passed", () => {
        const { status, lines } = run("this is no test");
        assert.equal(status, 1);
        assert.equal(lines.at(-1), "0 passed, 1 failed, 0 skipped");
    });

    describe("with tests of every kind", () => {
        const write = (file: string, text: string) => writeFileSync(path.join(directory, "test", file), text);
        const jobs = (lines: readonly string[]) => lines.flatMap((line) => /^-- (.*): [\d.]+ s$/.exec(line)?.[1] ?? []);
        const steps = (lines: readonly string[]) => lines.flatMap((line) => /^== (.*?): /.exec(line)?.[1] ?? []);

        beforeEach(() => {
            const names = ["build", "typecheck", "lint:code", "lint:format", "lint:shell"];
            const scripts = Object.fromEntries(names.map((name) => [name, "exit 0"]));
            writeFileSync(path.join(directory, "package.json"), JSON.stringify({ scripts }));
            for (const kind of ["contract", "integration", "engine", "lab"]) {
                mkdirSync(path.join(directory, "test", kind));
                write(`${kind}/sample.test.ts`, 'it("good", () => {});');
            }
            for (const kind of ["contract", "integration"]) write(`${kind}/installPrograms.ts`, "");
        });

        it("runs only the checks and the unit tests by default, and builds and installs nothing", () => {
            const { lines } = run('it("good", () => {});', "");
            assert.deepEqual(jobs(lines).sort(), ["ESLint", "formatting", "shellcheck", "type check", "unit 1"]);
            assert.deepEqual(steps(lines), ["checks, unit"]);
        });

        it("names the failures of all parts", () => {
            write("contract/sample.test.ts", 'it("bad in contract", () => { throw new Error("no"); });');
            const { status, lines } = run('it("bad in unit", () => { throw new Error("no"); });', "unit,contract");
            assert.equal(status, 1);
            assert.deepEqual(lines.slice(-3), [
                "failed: bad in unit",
                "failed: bad in contract",
                "1 passed, 2 failed, 0 skipped",
            ]);
        });

        it("selects every part in npm test and npm run test:lab together", () => {
            const { scripts } = JSON.parse(readFileSync(path.join(checkout, "package.json"), "utf8"));
            assert.deepEqual([...QUICK, .../QUORATE_TEST=(\S+)/.exec(scripts["test:lab"])![1].split(",")], PARTS);
        });

        const programs = ["unit", "contract", "integration"].map((name) => `programs for ${name} tests`);
        for (const [selection, expected] of [
            ["all", ["checks, unit", "build", ...programs, "slow, simulation, contract, integration, engine", "lab"]],
            ["engine,lab", ["build", "engine", "lab"]],
        ] as const) {
            it(`runs what QUORATE_TEST=${selection} selects`, () => {
                const { status, lines } = run('it("good", () => {});', selection);
                assert.deepEqual([status, steps(lines)], [missingForLab() === undefined ? 0 : 1, expected]);
            });
        }

        it("fails when the lab skips its tests", () => {
            write("lab/sample.test.ts", 'before(function () { this.skip(); }); it("reboots", () => {});');
            const { status, lines } = run("", "lab");
            assert.equal(status, 1);
            assert.match(lines.at(-2) ?? "", /^failed: lab: was skipped/);
        });

        it("fails on a machine that cannot run the lab, but only if the lab is selected", () => {
            writeFileSync(path.join(directory, "user.cjs"), "process.getuid = () => 1000;");
            const user = { NODE_OPTIONS: `--require ${path.join(directory, "user.cjs")}` };
            const { status, lines } = run('it("good", () => {});', "lab", user);
            assert.equal(status, 1);
            assert.match(
                lines.slice(-3).join("\n"),
                /^skipped: lab: the lab's hosts need .*\nfailed: lab: was skipped/,
            );
            assert.equal(run('it("good", () => {});', "unit", user).status, 0);
        });

        it("runs contract test files concurrently", () => {
            const meets = (own: string, other: string) => `const fs = require("node:fs");
                it("meets ${other}", (done) => {
                    fs.writeFileSync("${own}", "");
                    const poll = setInterval(() => fs.existsSync("${other}") && done(clearInterval(poll)), 20);
                });`;
            write("contract/a.test.ts", meets("a", "b"));
            write("contract/b.test.ts", meets("b", "a"));
            assert.equal(run("", "contract").lines.at(-1), "4 passed, 0 failed, 0 skipped");
        });

        it("fails when the programs of the contract tests cannot be installed", () => {
            write("contract/installPrograms.ts", "process.exit(3);");
            const { status, lines } = run("", "contract");
            assert.equal(status, 1);
            assert.match(lines.at(-2) ?? "", /^failed: programs for contract tests: .* exit code 3$/);
        });
    });

    it("writes plain text without a terminal, whatever the environment variables", () => {
        const { lines } = run('it("bad", () => { throw new Error("no"); });', "unit", { FORCE_COLOR: "1" });
        assert.ok(lines.some((line) => /\bbad\b/.test(line)));
        for (const line of lines) assert.ok(!line.includes("\u001b"), JSON.stringify(line));
    });

    it("runs each unit test in exactly one part, which its tags select", () => {
        const tests = `it("quick\\nindeed", () => {}); it("one @slow", () => {});
            describe("two @slow", () => { it("a", () => {}); it("b\\n@simulation", () => {}); });
            describe("three @simulation", () => { it("a", () => {}); it("b", () => {}); });`;
        const passedCount = (selection) => parseInt(run(tests, selection).lines.at(-1)!);
        assert.deepEqual(["unit", "slow", "simulation", "slow,simulation"].map(passedCount), [1, 2, 3, 5]);
    });

    it("refuses an unknown selection", () => {
        const { status, stderr } = run("", "units");
        assert.equal(status, 2);
        assert.match(
            stderr,
            /^QUORATE_TEST: units; write one or more of checks, unit, slow, simulation, contract, integration, engine, lab, all$/m,
        );
    });

    it("prints the duration of each slow suite", () => {
        const slow = 'describe("slow", () => { it("waits", (done) => void setTimeout(done, 1100)); });';
        const { lines } = run(`describe("quick", () => { it("good", () => {}); });${slow}`);
        assert.equal(lines.filter((line) => /^ +1\.\d s {2}slow$/.test(line)).length, 1, lines.join("\n"));
        assert.ok(!lines.some((line) => / s {2}quick$/.test(line)));
    });

    describe("for long tests", () => {
        const write = (file: string, text: string) => writeFileSync(path.join(directory, file), text);
        const commit = () => {
            const git = "git -c user.name=test -c user.email=test@example.org";
            const script = `git init --quiet; git add --all; ${git} commit --quiet --no-gpg-sign --message test`;
            execFileSync("sh", ["-ec", script], { cwd: directory });
        };
        /** With its own temporary directory, so that it sees no lab of this machine. */
        const long = (...args: readonly string[]) =>
            start(["test/long.ts", ...args], { TMPDIR: path.join(directory, "tmp") });
        const row = (name: string) => long("--table").lines.find((line) => line.startsWith(`| ${name} `)) ?? "";

        beforeEach(() => {
            const lab = 'echo "$QUORATE_LAB_STATE" >lab.log; echo >>lab.log';
            write("package.json", JSON.stringify({ scripts: { build: "exit 0", lab } }));
            write(".gitignore", `${readFileSync(path.join(checkout, ".gitignore"), "utf8")}node_modules\ntmp\n`);
            write("test/runner/releaseGate.ts", 'export const RELEASE_GATE = ["second"];');
            mkdirSync(path.join(directory, "tmp"));
            mkdirSync(path.join(directory, "test/lab/long"), { recursive: true });
            for (const name of ["first", "second"]) {
                const text = `it("good in ${name}", () => {});`;
                writeFileSync(path.join(directory, `test/lab/long/${name}.test.ts`), text);
            }
            commit();
        });

        it("lists them and exits with 2 if none is named, or an unknown one", () => {
            for (const args of [[], ["first", "third"]]) {
                const { status, stderr } = long(...args);
                assert.equal(status, 2);
                assert.match(stderr, /no (test|long test) is named.*runs one or more of: first, second$/m);
            }
        });

        it("runs only the tests that --grep selects, and fails if there is none", function () {
            if (process.getuid?.() !== 0) return this.skip();
            const { lines } = long("first", "second", "--grep", "in second");
            assert.deepEqual(lines.slice(-2), ["failed: first: no test matches", "2 passed, 1 failed, 0 skipped"]);
            assert.match(row("second"), /not run/);
        });

        it("runs the named tests, and prints the counts last", function () {
            if (process.getuid?.() !== 0) return this.skip();
            const { status, lines } = long("second");
            assert.equal(status, 0, lines.join("\n"));
            assert.ok(lines.some((line) => line.includes("good in second")));
            assert.ok(!lines.some((line) => line.includes("good in first")));
            assert.equal(lines.at(-1), "2 passed, 0 failed, 0 skipped");
            assert.match(readFileSync(path.join(directory, "docs/development/long-tests.md"), "utf8"), /^\| second /m);
        });

        it("resumes with --all, until something other than Markdown changes", function () {
            if (process.getuid?.() !== 0) return this.skip();
            write("code.ts", "");
            long("second");
            commit();
            write("README.md", "");
            const { status, lines } = long("--all");
            assert.deepEqual([status, lines[0]], [0, "to run: first"]);
            assert.match(
                lines.join("\n"),
                /^\| first +\| passed .* \w{8} +\|\n[^]*\| second \| passed .* \w{8}\+ \|$/m,
            );
            write("code.ts", "changed");
            assert.match(row("first"), /other code/);
        });

        it("passes the gate without the rotating tests, until one of its own tests is edited", function () {
            if (process.getuid?.() !== 0) return this.skip();
            const outcome = ({ status, lines }) => [status, lines[0]];
            assert.deepEqual(outcome(long("--gate")), [0, "to run: second"]);
            write("test/lab/long/first.test.ts", 'it("bad", () => { throw new Error("no"); });');
            write("test/lab/long/third.test.ts", "");
            assert.deepEqual(outcome(long("--rotate", "1")), [1, "to run: first"]);
            assert.equal(long("--table").status, 0);
            write("test/lab/long/second.test.ts", "");
            assert.equal(long("--table").status, 1);
        });

        it("records no pass for a test that is interrupted", function () {
            if (process.getuid?.() !== 0) return this.skip();
            const signals = (pid: string) =>
                `it("good", (done) => { const open = setInterval(() => {}, 1000);
                    process.once("SIGTERM", () => done(clearInterval(open))); process.kill(${pid}, "SIGTERM"); });`;
            write("test/lab/long/first.test.ts", signals("process.pid"));
            write("test/lab/long/second.test.ts", signals("process.ppid"));
            assert.equal(long("--all").status, 130);
            assert.match(long("--table").lines.join("\n"), /first +\| failed [^]*\| second \| not run/);
        });

        it("removes the lab of a test that crashes", function () {
            if (process.getuid?.() !== 0 || spawnSync("unshare", ["--net", "true"]).status !== 0) return this.skip();
            const state = 'require("../../runner/abandonedLabs").newLabDirectory() + "/state"';
            write("test/lab/long/first.test.ts", `require("node:fs").mkdirSync(${state}); process.exit(1);`);
            assert.equal(long("first").status, 1);
            assert.match(readFileSync(path.join(directory, "lab.log"), "utf8"), /quorate-hosts-.*\/state$/m);
            assert.doesNotMatch(readdirSync(path.join(directory, "tmp")).join(), /quorate-hosts/);
        });

        it("leaves them out of npm run test:lab", () => {
            writeFileSync(path.join(directory, "test/lab/sample.test.ts"), 'it("good", () => {});');
            const { lines } = run("", "lab");
            assert.ok(!lines.some((line) => line.includes("good in")), lines.join("\n"));
        });
    });
});
