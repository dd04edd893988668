import assert from "node:assert/strict";
import { PassThrough } from "node:stream";
import { startedByPulumi, whenPulumiIsGone } from "../../../../maintenance/cli/processIo";

describe("quorate as a tool of Pulumi", () => {
    it("detects that Pulumi started it, and hides that from its child processes", () => {
        const environment: NodeJS.ProcessEnv = { PULUMI_RPC_TARGET: "127.0.0.1:40001", PULUMI_HOME: "/home" };
        assert.equal(startedByPulumi(environment), true);
        assert.deepEqual(environment, { PULUMI_HOME: "/home" });
        assert.equal(startedByPulumi(environment), false);
    });

    it("detects Pulumi's exit by the end of its input, not by what was typed", async () => {
        const stdin = new PassThrough();
        let gone = 0;
        whenPulumiIsGone(() => gone++, stdin);
        stdin.write("y\n");
        await new Promise(setImmediate);
        assert.equal(gone, 0);
        stdin.end();
        await new Promise((resolve) => stdin.once("close", resolve));
        assert.equal(gone, 1);
    });
});
