import assert from "node:assert/strict";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { runToCompletion } from "./drive";
import { assertAllBooted, assertNothingBroken, assertNothingLeft } from "./invariants";
import { random } from "./random";
import { Killed, openSession, planAll } from "./simSession";
import { idleWorld } from "./world";

/** Reboots the workers, is killed after the last one, and then after each change of the resumed run in turn. */
async function afterEachKill(next) {
    let killedInPause = 0;
    for (let change = 0; ; change++) {
        const rng = random(1);
        const world = { ...idleWorld(sampleInventory()), spread: new Map([["web", true]]) };
        const full = await planAll(world, rng, 1);
        const plan = { ...full, steps: full.steps.filter(({ role }) => role === "worker") };
        const workers = plan.steps.flatMap(({ hosts }) => hosts);
        for (const [index, node] of [...workers, ...workers].entries())
            world.pods.set(`web-${index}`, { uid: `web-${index}`, owner: "web", storage: false, node, readyAt: 0 });
        const entries = [];
        const wasKilled = async (pid, faultPlan) =>
            (await openSession(world, rng, entries, { pid, faultPlan })).run(plan).then(
                () => false,
                (error) => error instanceof Killed || Promise.reject(error),
            );
        const killedAfter = ({ kind, host, state }) => kind === "host" && host === workers.at(-1) && state === "done";
        assert.ok(await wasKilled(98, { killedAfter }));
        if (!(await wasKilled(99, { killedAfterChange: change })))
            return assert.ok(killedInPause >= 2, `${killedInPause} kills while kubelet was paused`);
        const pause = () =>
            Math.max(...[...world.hosts.values()].map(({ pausedUntil = 0 }) => pausedUntil - world.now));
        assert.ok(pause() <= 12_000, `paused for another ${pause()} ms`);
        if (pause() > 0) killedInPause++;
        await next({ world, rng, plan, entries });
        assertNothingBroken(world);
        assertNothingLeft(world);
        assertAllBooted(world, plan);
    }
}

describe("a reboot that is killed while it restores the spread @simulation", () => {
    it("is resumed, and ends with an even spread", () =>
        afterEachKill(async ({ world, rng, plan, entries }) => {
            await runToCompletion(world, rng, { plan, entries, faultPlans: () => ({}) });
            const pods = [...world.pods.values()];
            for (const { hosts } of plan.steps) assert.equal(pods.filter(({ node }) => node === hosts[0]).length, 2);
        }));

    it("is aborted, which moves no pod", () =>
        afterEachKill(async ({ world, rng, plan, entries }) => {
            const before = JSON.stringify([...world.pods.values()]);
            await (await openSession(world, rng, entries, { pid: 100 })).abort(plan);
            assert.equal(JSON.stringify([...world.pods.values()]), before);
        }));
});
