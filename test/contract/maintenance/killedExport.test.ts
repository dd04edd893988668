import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { writeDirectoryAtomically } from "../../../maintenance/export/exportFolder";
import { TYPESCRIPT } from "../../runner/typescript";

describe("an export that is killed while it waits for the API", function () {
    this.timeout(120_000);
    let parent;
    beforeEach(() => (parent = mkdtempSync(join(tmpdir(), "quorate-export-"))));
    afterEach(() => rmSync(parent, { recursive: true }));

    function killedBy(signal) {
        const script = `require("./maintenance/cli/processIo").runProcess(() =>
            require("./maintenance/export/exportFolder").writeDirectoryAtomically(
                { folder: ${JSON.stringify(join(parent, "objects"))}, marker: "all" },
                async (write) => {
                    await write({ path: "shop/secrets/db.yaml", text: "hunter2" }, true);
                    process.kill(process.pid, "${signal}");
                    await new Promise((resolve) => setTimeout(resolve, 100_000));
                },
            ))`;
        const ended = spawnSync(process.execPath, [...TYPESCRIPT, "-e", script], { cwd: join(__dirname, "../../..") });
        return ended.status ?? ended.signal;
    }

    it("leaves nothing after a signal that makes it exit at once", () => {
        assert.deepEqual([killedBy("SIGTERM"), readdirSync(parent)], [130, []]);
    });

    it("leaves no Secret after SIGKILL, and nothing after the next export", async () => {
        assert.equal(killedBy("SIGKILL"), "SIGKILL");
        assert.doesNotMatch(readdirSync(parent, { recursive: true }).join(), /db\.yaml/);
        await writeDirectoryAtomically({ folder: join(parent, "objects"), marker: "all" }, async () => undefined);
        assert.deepEqual(readdirSync(parent), ["objects"]);
    });
});
