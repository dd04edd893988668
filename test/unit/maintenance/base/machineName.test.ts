import assert from "node:assert/strict";
import { hostname } from "node:os";
import { machineName } from "../../../../maintenance/base/machineName";
import { holderText, parseHolder } from "../../../../maintenance/ports/runStore";
import { isDeadHere } from "../../../../maintenance/engine/lock/lease";

const NOBODY = 999_999_999;

describe("the machine name in the lock", () => {
    it("is unique to this machine, although many machines are named runner, localhost or MacBook-Pro.local", () => {
        assert.equal(isDeadHere({ machine: machineName(), pid: NOBODY }), true);
        assert.equal(isDeadHere({ machine: machineName(), pid: process.pid }), false);
        assert.equal(isDeadHere({ machine: hostname(), pid: NOBODY }), false);
    });

    it("differs in each container, which has its own process IDs", () => {
        const [one, other] = ["pid:[4026531836]", "pid:[4026532201]"].map((ids) => machineName(["boot-1", ids]));
        assert.notEqual(one, other);
        assert.equal(machineName(["boot-1", "pid:[4026531836]"]), one);
    });

    it("can be read back from the lock, and starts with the host name", () => {
        const holder = { user: "ann@example.org", machine: machineName(), pid: 1, runId: "run-1" };
        assert.deepEqual(parseHolder(holderText(holder)), holder);
        assert.ok(holder.machine.startsWith(hostname()));
    });
});
