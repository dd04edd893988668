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

    it("says that it cannot measure the API behind a jump host", async () => {
        assert.match((await session(true)).err, /API availability will not be measured: .* only through SSH/);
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
