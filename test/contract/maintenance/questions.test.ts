import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TYPESCRIPT } from "../../runner/typescript";

const ROOT = join(__dirname, "../../..");
const CTRL_D = "\u0004";

describe("prompts at a terminal", function () {
    this.timeout(300_000);
    let directory: string;
    beforeEach(() => (directory = mkdtempSync(join(tmpdir(), "quorate-questions-"))));
    afterEach(() => rmSync(directory, { recursive: true }));

    for (const [redirection, options, answer, boots] of [
        ["2>&1 | tee /dev/null", {}, "no", 0],
        [">/dev/null 2>&1", { json: true }, "yes", 1],
    ] as const)
        it(`show the plan and wait for the answer with ${redirection}`, async () => {
            writeFileSync(join(directory, "options.json"), JSON.stringify({ ...options, yes: false }));
            const command = [
                process.execPath,
                ...TYPESCRIPT,
                require.resolve("./simulatedReboot"),
                directory,
                redirection,
            ];
            const terminal = spawn("script", ["--quiet", "--command", command.join(" "), "/dev/null"], { cwd: ROOT });
            let shown = "";
            terminal.stdout.setEncoding("utf8").on("data", (text: string) => {
                if ((shown += text).endsWith("is accepted: ")) terminal.stdin.write(`${answer}\n`);
            });
            await new Promise((resolve) => terminal.on("close", resolve));
            assert.equal(shown.match(/Would reboot[^]*?Continue\?/g)?.length, 1, shown);
            assert.equal(JSON.parse(readFileSync(join(directory, "state.json"), "utf8")).boots, boots);
        });

    it("all get empty answers after Ctrl-D, and the exit status shows that nothing was done", async () => {
        writeFileSync(join(directory, "Pulumi.yaml"), "name: shop\nruntime: nodejs\n");
        const quorate = `${process.execPath} ${TYPESCRIPT.join(" ")} maintenance/cli/main.ts`;
        const command = `exec ${quorate} init --cwd ${directory}`;
        const terminal = spawn("script", ["--quiet", "--return", "--command", command, "/dev/null"], {
            cwd: ROOT,
            env: { ...process.env, TERM: "xterm" },
            stdio: ["pipe", "pipe", "inherit"],
        });
        let shown = "";
        terminal.stdout.setEncoding("utf8").on("data", (text: string) => {
            if (shown === "") terminal.stdin.write(CTRL_D);
            shown += text;
        });
        const code = await new Promise((resolve) => terminal.on("close", resolve));
        assert.equal(code, 2, shown);
        assert.match(shown, /no hosts; list at least three control planes/);
        assert.deepEqual(readdirSync(directory), ["Pulumi.yaml"]);
    });
});
