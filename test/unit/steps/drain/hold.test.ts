import assert from "node:assert/strict";
import { holdScript } from "../../../../steps/drain/drainScripts";
import { bashHost } from "../bashHost";

describe("keeping a drained host out of service", () => {
    const host = bashHost();

    it("cancels the timers before it stops the units that they would start", () => {
        host().fake("systemctl", '[ "$1" = stop ] && echo "$2"');
        const { code, stdout } = host().run(holdScript(["keepalived"]));
        assert.equal(code, 0);
        assert.deepEqual(stdout.trim().split("\n"), [
            "quorate-kubelet-return.timer",
            "quorate-keepalived-return.timer",
            "quorate-keepalived-early.timer",
            "keepalived",
        ]);
    });

    it("fails if a timer stays active", () => {
        host().fake("systemctl");
        const { code, stderr } = host().run(holdScript([]));
        assert.deepEqual([code, stderr], [1, "quorate-kubelet-return.timer did not stop\n"]);
    });
});
