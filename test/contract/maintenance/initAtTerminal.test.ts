import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TYPESCRIPT } from "../../runner/typescript";

const ROOT = join(__dirname, "../../..");

describe("quorate init at a terminal", function () {
    this.timeout(0);
    let folder: string;
    before(() => {
        folder = mkdtempSync(join(tmpdir(), "quorate-terminal-"));
        writeFileSync(join(folder, "Pulumi.yaml"), "name: shop\nruntime: nodejs\n");
    });
    after(() => rmSync(folder, { recursive: true }));

    it("prompts for any number of answers in order, and prints nothing else", async () => {
        const node = [process.execPath, ...TYPESCRIPT, "maintenance/cli/main.ts"];
        const words = [...node, "init", "--cwd", folder].join(" ");
        const terminal = spawn("script", ["--quiet", "--return", "--command", words, "/dev/null"], {
            cwd: ROOT,
            stdio: ["pipe", "pipe", "ignore"],
        });
        let said = "";
        let questions = 0;
        terminal.stdout.on("data", (piece: Buffer) => {
            said += piece.toString();
            if (!said.endsWith(": ")) return;
            questions += 1;
            terminal.stdin.write("\n");
        });
        const code = await new Promise((resolve) => terminal.once("close", resolve));
        assert.equal(code, 2, said);
        assert.equal(questions, 14, "all nine, then the hosts, the endpoint and the network again");
        assert.doesNotMatch(said, /Warning/);
    });
});
