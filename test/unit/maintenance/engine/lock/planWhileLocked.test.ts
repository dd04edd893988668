import assert from "node:assert/strict";
import { systemClock } from "../../../../../maintenance/base/clock";
import { machineName } from "../../../../../maintenance/base/machineName";
import { RefusedError } from "../../../../../maintenance/base/errors";
import { sessionOf } from "../../../../../maintenance/cli/session";
import { run } from "../../../../../maintenance/engine/run";
import { fakeIo } from "../../../../fakes/fakeIo";

const ANN = "ann@elsewhere pid 4711 run run-0";
const REFUSAL = new RefusedError("reboot", ["w1 is cordoned"], "run `quorate resume`");
const refuse = () => Promise.reject(REFUSAL);
const propose = async () => ({ text: "the plan", plan: { steps: [] } });

function heldBy(holder, ageSeconds = 0) {
    const renewedAt = new Date(Date.now() - ageSeconds * 1000);
    return async () => ({ holder, lender: "", acquiredAt: renewedAt, renewedAt, durationSeconds: 60 });
}

async function runPlanning(kind, read, plan, ask?) {
    const { io, printed } = fakeIo({ ask });
    const ports = {
        survey: async () => ({ storedState: new Map(), failures: new Map() }),
        lease: async () => ({ store: { read }, close: () => undefined }),
    };
    const lock = { kind, lease: { read }, refuseHostLock: async () => undefined, ports, operation: {} };
    const code = await run({ clusterName: "test", clock: systemClock, lock, plan }, sessionOf({ dryRun: !ask }, io));
    return { code, ...printed() };
}

describe("a plan that is computed without the lock", () => {
    const waits = { name: "RefusedError", message: /^(?!.*resume).*by ann@elsewhere pid 4711.*wait until/ };

    for (const kind of ["lease", "transient", "hosts"]) {
        it(`warns of a live run, and is still shown (${kind})`, async () => {
            const { code, out, err } = await runPlanning(kind, heldBy(ANN), propose);
            assert.deepEqual([code, out], [0, "the plan\n"]);
            assert.match(err, /warning: the cluster is under maintenance by ann@elsewhere/);
        });

        it(`advises only to wait if it is refused during a live run (${kind})`, () =>
            assert.rejects(runPlanning(kind, heldBy(ANN), refuse), waits));
    }

    it("advises only to wait before a prompt, too", () =>
        assert.rejects(runPlanning("hosts", heldBy(ANN), refuse, assert.fail), waits));

    it("keeps its reasons if the Lease is free, expired, unreadable, or held by a dead process", async () => {
        const dead = `ann@${machineName()} pid ${2 ** 30} run run-0`;
        for (const read of [heldBy(""), heldBy(ANN, 600), () => Promise.reject(new Error("down")), heldBy(dead)])
            await assert.rejects(runPlanning("lease", read, refuse), REFUSAL);
    });
});
