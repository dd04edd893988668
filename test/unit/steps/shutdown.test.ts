import assert from "node:assert/strict";
import { resumeScript } from "../../../steps/power/shutdownScripts";
import { bashHost } from "./bashHost";

describe("the check that a host is up after a shutdown", () => {
    const host = bashHost();
    function resume(role, { state = "starting", preparing = false } = {}) {
        host().fake("busctl", `echo b ${preparing}`);
        host().fake("systemctl", `[ "$1" = is-system-running ] && { echo ${state}; exit 1; }; echo "$*"`);
        return host().run(resumeScript({ role }));
    }

    it("starts kubelet only on a node", () => {
        for (const role of ["control-plane", "worker"])
            assert.match(resume(role).stdout, /^start --no-block kubelet$/m);
        const { code, stdout } = resume("load-balancer");
        assert.deepEqual([code, stdout], [0, ""]);
    });

    it("fails on a host that is shutting down, or about to", () => {
        for (const how of [{ state: "stopping" }, { preparing: true }]) {
            const { code, stdout, stderr } = resume("control-plane", how);
            assert.deepEqual([code, stdout, stderr], [1, "", "it is shutting down\n"]);
        }
    });
});
