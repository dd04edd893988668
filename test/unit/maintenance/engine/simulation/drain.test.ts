import assert from "node:assert/strict";
import { DRAIN_HOST as action } from "../../../../../maintenance/actions/outOfService/drain";
import { eachSeed } from "./drive";
import { assertNothingBroken, assertNothingLeft } from "./invariants";
import { DAY, drainedRepair, kills, powerOff, randomRepair, RUNS } from "./repair";
import { openSession } from "./simSession";

describe("a drain that is killed @simulation", () => {
    eachSeed("resumes, and its host can still be turned off a day later", RUNS, async (seed) => {
        const { world, name } = await drainedRepair(seed);
        assert.deepEqual(Object.keys(world.drains!), [name]);
        assert.ok(!world.isForwarding, "forwarding rule");
        world.now += DAY;
        await powerOff(world, name);
        assertNothingBroken(world);
    });

    eachSeed("is aborted with its host either in service, or drained and recorded", RUNS, async (seed) => {
        const { world, rng, name, plan } = randomRepair(seed);
        const entries = [];
        const first = await openSession(world, rng, entries, { pid: 1, action, faultPlan: kills(rng)(0) });
        await first.run(plan).catch(() => undefined);
        await (await openSession(world, rng, entries, { pid: 2, action })).abort(plan);
        if (world.drains?.[name] === undefined) assertNothingLeft(world);
        else {
            world.now += DAY;
            await powerOff(world, name);
        }
        assertNothingBroken(world);
    });
});
