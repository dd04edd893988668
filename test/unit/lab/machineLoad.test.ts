import assert from "node:assert/strict";
import { withMachineLoad } from "../../../lab/commands/profileLoad";

describe("the load of the lab's reboot and upgrade", () => {
    const load = async (idle, ...options) =>
        (await withMachineLoad(options, { note: () => {} }, async () => idle)).join(" ");

    it("decreases with fewer idle cores, and lets a busy prober send late", async () => {
        assert.deepEqual(
            await Promise.all([7, 2.4, 1.3, 0].map((idle) => load(idle))),
            [100, 50, 20, 10].map((rate) => `--probe-rate ${rate} --max-stall 4s`),
        );
    });

    it("can be set by the user", async () => {
        assert.equal(await load(0, "--probe-rate=70"), "--probe-rate=70");
        assert.equal(await load(0, "--max-stall", "1s"), "--probe-rate 10 --max-stall 1s");
    });
});
