import assert from "node:assert/strict";
import { UNDRAIN_HOST } from "../../../../../maintenance/actions/outOfService/undrain";
import { runToCompletion, eachSeed, repairHosts } from "./drive";
import { assertNothingBroken, assertNothingLeft } from "./invariants";
import { DAY, drainedRepair, kills, powerOff, RUNS } from "./repair";

describe("an undrain that is killed @simulation", () => {
    eachSeed("resumes and leaves nothing behind, whether or not the host was off", RUNS, async (seed) => {
        const { world, rng, name, plan } = await drainedRepair(seed);
        if (rng.chance(0.5)) await powerOff(world, name);
        world.now += DAY;
        repairHosts(world);
        await runToCompletion(world, rng, { plan, action: UNDRAIN_HOST, faultPlans: kills(rng) });
        assert.deepEqual(world.drains, {});
        assertNothingBroken(world);
        assertNothingLeft(world);
    });
});
