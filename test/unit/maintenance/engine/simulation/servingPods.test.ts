import assert from "node:assert/strict";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { runToCompletion } from "./drive";
import { assertAllBooted, assertNothingBroken, assertNothingLeft } from "./invariants";
import { random } from "./random";
import { Killed, openSession, planAll } from "./simSession";
import { idleWorld } from "./world";
import { isKubeletOffline, KUBELET_RETURN_MILLISECONDS } from "./worldRules";

/**
 * Kills a reboot of one host after each of its changes one at a time, and calls `next` where kubelet is left
 * disconnected.
 */
async function afterEachKill(name, next) {
    let marked = 0;
    for (let change = 0; ; change++) {
        const rng = random(1);
        const world = { ...idleWorld(sampleInventory()), hasDaemonSet: true };
        const fullPlan = await planAll(world, rng, 1);
        const plan = { ...fullPlan, steps: fullPlan.steps.filter(({ hosts }) => hosts.includes(name)) };
        const entries = [];
        const session = await openSession(world, rng, entries, { pid: 99, faultPlan: { killedAfterChange: change } });
        const wasKilled = await session.run(plan).then(
            () => false,
            (error) => error instanceof Killed || Promise.reject(error),
        );
        if (!wasKilled) return assert.ok(marked > 0, "no kill found a pod marked unready");
        const host = world.hosts.get(name);
        if (!isKubeletOffline(world, host)) continue;
        if (host.markedAt !== undefined) marked++;
        await next({ world, rng, plan, entries });
    }
}

describe("a reboot that is killed while a DaemonSet's pod leaves its Service @simulation", () => {
    for (const [name, returns] of [
        ["w1", 60_000],
        ["cp1", KUBELET_RETURN_MILLISECONDS],
    ])
        for (const [when, milliseconds] of [
            ["at once", 0],
            ["just before kubelet returns", returns - 3000],
            ["after kubelet has returned", returns],
        ]) {
            it(`is resumed on ${name} ${when}`, () =>
                afterEachKill(name, async ({ world, rng, plan, entries }) => {
                    world.now += milliseconds;
                    await runToCompletion(world, rng, { plan, entries, faultPlans: () => ({}) });
                    assertNothingBroken(world);
                    assertNothingLeft(world);
                    assertAllBooted(world, plan);
                }));

            it(`is aborted on ${name} ${when}`, () =>
                afterEachKill(name, async ({ world, rng, plan, entries }) => {
                    world.now += milliseconds;
                    await (await openSession(world, rng, entries, { pid: 100 })).abort(plan);
                    assertNothingBroken(world);
                    assertNothingLeft(world);
                }));
        }
});
