import assert from "node:assert/strict";
import { mock } from "node:test";
import { announcingWaits } from "../../../../maintenance/adapters/ssh/announcingWaits";

describe("a wait for a host", () => {
    afterEach(() => mock.timers.reset());

    it("is reported once, and not for a host that has responded before", async () => {
        mock.timers.enable({ apis: ["setTimeout"] });
        const reported = [];
        const exec = (_host, command) => (command === "quick" ? Promise.resolve({}) : new Promise(() => undefined));
        const remote = announcingWaits({ exec }, (line) => reported.push(line));
        await remote.exec({ name: "cp1" }, "quick");
        for (const name of ["cp1", "cp2", "cp2"]) void remote.exec({ name }, "slow");
        mock.timers.tick(3000);
        assert.deepEqual(reported, ["waiting: cp2 does not respond over SSH yet"]);
    });
});
