import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import path from "node:path";
import { abandonedLabs, newLabDirectory } from "../../runner/abandonedLabs";

describe("abandoned labs", () => {
    it("are only those whose process has exited, and nothing else in the temporary directory", () => {
        const directory = newLabDirectory();
        rmSync(directory, { recursive: true });
        const entry = path.basename(directory);
        const entries = [entry, "quorate-hosts-1-abcdef", "quorate-hosts-123456", "quorate-host-7-abcdef", "other"];
        assert.deepEqual(
            abandonedLabs(entries, (pid) => pid === 1),
            [{ entry, pid: process.pid }],
        );
    });
});
