import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TYPESCRIPT } from "../../runner/typescript";

const ROOT = join(__dirname, "../../..");

describe("quorate init at a terminal", function () {
    this.timeout(0);
    let directory: string;
    before(() => {
        directory = mkdtempSync(join(tmpdir(), "quorate-terminal-"));
        writeFileSync(join(directory, "Pulumi.yaml"), "name: shop\nruntime: nodejs\n");
    });
    after(() => rmSync(directory, { recursive: true }));

    it("prompts for any number of answers in order, and prints nothing else", async () => {
        const node = [process.execPath, ...TYPESCRIPT, "maintenance/cli/main.ts"];
        const commandLine = [...node, "init", "--cwd", directory].join(" ");
        const terminal = spawn("script", ["--quiet", "--return", "--command", commandLine, "/dev/null"], {
            cwd: ROOT,
            env: { ...process.env, XDG_DATA_HOME: directory },
            stdio: ["pipe", "pipe", "ignore"],
        });
        let output = "";
        let prompts = 0;
        terminal.stdout.on("data", (piece: Buffer) => {
            output += piece.toString();
            if (!output.endsWith(": ")) return;
            prompts += 1;
            terminal.stdin.write("\n");
        });
        const code = await new Promise((resolve) => terminal.once("close", resolve));
        assert.equal(code, 2, output);
        assert.equal(prompts, 5, "the first four, then the control planes again");
        assert.doesNotMatch(output, /Warning/);
    });
});
