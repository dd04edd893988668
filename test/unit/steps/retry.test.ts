import assert from "node:assert/strict";
import { RETRY } from "../../../steps/maintenanceScript";
import { bashHost } from "./bashHost";

describe("the shell function retry", () => {
    const host = bashHost();

    it("makes its first attempt even if the host was stalled past the deadline", () => {
        host().fake("date", `echo $(($(wc -l <"${host().at("/calls")}") * 100))`);
        assert.equal(host().run(`${RETRY}\nretry 2 0 true`).code, 0);
        assert.equal(host().run(`${RETRY}\nretry 2 0 false`).code, 1);
    });
});
