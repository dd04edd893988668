import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { join } from "node:path";

const node = (...args) => spawnSync(process.execPath, args, { cwd: join(__dirname, "../../dist"), encoding: "utf8" });
const OLDER = 'data:text/javascript,Object.defineProperty(process.versions, "node", { value: "26.9.0" })';
const AS_WINDOWS = 'data:text/javascript,Object.defineProperty(process, "platform", { value: "win32" })';

describe("an unsupported platform", () => {
    for (const entry of ["maintenance/cli/main.js", "stacks/index.js", "stacks/components.js"]) {
        it(`gets one line with the Node.js versions that work, from ${entry}`, () => {
            const { status, stderr } = node("--import", OLDER, entry);
            assert.equal(stderr, "quorate: Node.js 26.9.0 is too old; use Node.js 26.15 or newer\n");
            assert.equal(status, 1);
        });
    }

    it("gets one line that names WSL on native Windows", () => {
        const { stderr } = node("--import", AS_WINDOWS, "maintenance/cli/main.js", "version");
        assert.match(stderr, /^quorate: warning: .*needs \/bin\/sh; use WSL 2.*\n$/);
    });
});
