import assert from "node:assert/strict";
import { probedSession } from "../../../../maintenance/cli/session";
import { runVerdict } from "../../../../maintenance/report/runVerdict";
import { fakeIo } from "../../../fakes/fakeIo";

describe("the prober of a run", () => {
    async function session(isRelayed: boolean, options = {}) {
        const { io, printed } = fakeIo();
        return {
            ...(await probedSession({ isApiRelayed: async () => isRelayed }, { probe: true, ...options }, io)),
            ...printed(),
        };
    }

    it("starts without a warning where the API is reachable", async () => {
        const { startProber, err } = await session(false);
        assert.deepEqual([typeof startProber, err], ["function", ""]);
    });

    it("does not start behind a jump host, and reports why", async () => {
        const { startProber, whyUnmeasured, err } = await session(true);
        assert.equal(await startProber("/nonexistent", () => undefined), undefined);
        assert.ok(err.includes(`will not be measured: ${whyUnmeasured}`), err);
    });

    it("does not start if the jump host is detected only once the API is back", async () => {
        const { io, printed } = fakeIo();
        let isBack = false;
        const { startProber } = await probedSession({ isApiRelayed: async () => isBack }, { probe: true }, io);
        isBack = true;
        for (let host = 0; host < 2; host++)
            assert.equal(await startProber("/nonexistent", () => undefined), undefined);
        assert.equal(printed().err.match(/will not be measured/g).length, 1);
    });

    it("still measures an application there, and claims nothing about the API", async () => {
        assert.ok((await session(true, { probeIngress: "http://127.0.0.1/" })).startProber);
        const targets = [{ name: "ingress/new", kind: "ingress", counted: true, longestOutage: 0 }];
        assert.match(
            runVerdict({ targets, invalid: [], exceeded: [], failures: [] }),
            /API: not measured\nMeasured only the application/,
        );
    });
});
