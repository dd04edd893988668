import assert from "node:assert/strict";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { runToCompletion } from "./drive";
import { assertAllBooted, assertNothingBroken, assertNothingLeft } from "./invariants";
import { random } from "./random";
import { podsOf, replace, settle } from "./simControllers";
import { Killed, openSession, planAll } from "./simSession";
import { idleWorld } from "./world";
import { isServing } from "./worldRules";

const add = (world, index, node?) =>
    world.pods.set(`web-${index}`, { uid: `web-${index}`, owner: "web", storage: false, node, readyAt: 0 });

/** What others do to a Deployment of four replicas while quorate is dead, and how many replicas it wants then. */
const CHANGES = {
    nothing: [4, () => undefined],
    "a rollout": [4, (world) => podsOf(world, "web").forEach((pod) => pod.isReleased || replace(world, pod))],
    "an autoscaler's two more replicas": [6, (world) => [4, 5].forEach((index) => add(world, index))],
    "an autoscaler's two fewer replicas": [2, (world) => ["web-0", "web-3"].forEach((uid) => world.pods.delete(uid))],
    "the Deployment's deletion": [0, (world) => world.pods.clear()],
};

const ENDS = {
    resume: async ({ world, rng, plan, entries }) => {
        await runToCompletion(world, rng, { plan, entries, faultPlans: () => ({}) });
        assertAllBooted(world, plan);
    },
    abort: async ({ world, rng, plan, entries }) => (await openSession(world, rng, entries, { pid: 2 })).abort(plan),
};

describe("a reboot that is killed after each of its changes while it replaces pods first @simulation", () => {
    for (const [end, finish] of Object.entries(ENDS))
        for (const [what, [wanted, change]] of Object.entries(CHANGES))
            it(`leaves the wanted replicas and no released pod after ${what} and ${end}`, async () => {
                const releasedAtKill = new Set();
                for (let killedAfterChange = 0; ; killedAfterChange++) {
                    const [rng, entries] = [random(1), []];
                    const budgets = [{ owner: "web", minAvailable: 1 }];
                    const world = { ...idleWorld(sampleInventory()), surge: true, maxSurge: 2, budgets };
                    ["w1", "w1", "w1", "w2"].forEach((node, index) => add(world, index, node));
                    const all = await planAll(world, rng, 1);
                    const plan = { ...all, steps: all.steps.slice(0, 1) };
                    const first = await openSession(world, rng, entries, { pid: 1, faultPlan: { killedAfterChange } });
                    const wasKilled = await first.run(plan).then(
                        () => false,
                        (error) => error instanceof Killed || Promise.reject(error),
                    );
                    if (!wasKilled) break;
                    releasedAtKill.add(podsOf(world, "web").filter(({ isReleased }) => isReleased).length);
                    change(world);
                    settle(world);
                    world.now += what === "nothing" ? 0 : 15_000;
                    await finish({ world, rng, plan, entries });
                    world.now += 15_000;
                    assertNothingBroken(world);
                    assertNothingLeft(world);
                    const serving = podsOf(world, "web").map(({ node, readyAt }) => isServing(world, node, readyAt));
                    assert.deepEqual(serving, Array(wanted).fill(true), `killed after change ${killedAfterChange}`);
                }
                assert.deepEqual([...releasedAtKill].sort(), [0, 1, 2]);
            });
});
