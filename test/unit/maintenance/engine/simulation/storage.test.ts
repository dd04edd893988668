import assert from "node:assert/strict";
import { baselineOf } from "../../../../../maintenance/ports/runBaseline";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { runToCompletion, eachSeed } from "./drive";
import { assertAllBooted, assertNothingBroken, assertNothingLeft } from "./invariants";
import { random } from "./random";
import { Killed, openSession, planAll, SETTINGS } from "./simSession";
import { idleWorld, randomWorld } from "./world";

const RUNS = Math.ceil(Number(process.env.QUORATE_SIMULATIONS ?? 300) / 5);
const settings = { ...SETTINGS, baseline: baselineOf([]) };

/** One copy on each of the first workers, without a PDB, that rebuilds for longer than the drain's timeout. */
function withStorage(world) {
    for (const node of ["w1", "w2", "w3"].filter((name) => world.hosts.has(name))) {
        const uid = `osd-${node}`;
        world.pods.set(uid, { uid, owner: uid, storage: true, pinnedTo: node, node, readyAt: 0 });
    }
    world.rebuildMilliseconds = SETTINGS.deadlines.drain.milliseconds + 30_000;
    return world;
}

describe("a simulated reboot of hosts with replicated storage @simulation", () => {
    eachSeed("never has two copies down, however often it is killed or interrupted", RUNS, async (seed) => {
        const rng = random(seed);
        const world = withStorage(randomWorld(rng));
        const plan = await planAll(world, rng, 3);
        world.apiErrors = rng.chance(0.3) ? 0.001 : 0;
        const faultPlans = () => ({
            killedAt: { entry: rng.between(0, 120), written: rng.chance(0.5) },
            onEntry: (_entry, _count, stop) => void (rng.chance(0.005) && stop.request("a signal")),
        });
        await runToCompletion(world, rng, { plan, faultPlans, settings });
        assertNothingBroken(world);
        assertNothingLeft(world);
        assertAllBooted(world, plan);
    });

    it("stops with every host in service if a copy degrades while it is dead, wherever it was killed", async () => {
        const plan = { steps: ["w1", "w2"].map((host) => ({ role: "worker", hosts: [host] })), skipped: [] };
        for (let entry = 0, isLast = false; !isLast; entry++) {
            const [rng, world, entries] = [random(1), withStorage(idleWorld(sampleInventory())), []];
            const open = (pid, faultPlan) => openSession(world, rng, entries, { pid, faultPlan, settings });
            await assert.rejects((await open(1, { killedAt: { entry, written: true } })).run(plan), Killed);
            isLast = entries.at(-1).host === "w2" && entries.at(-1).phase === "gate-again";
            world.pods.get("osd-w3").readyAt = Infinity;
            const { kind, why } = await (await open(2)).run(plan);
            assert.equal(kind, "refused", `entry ${entry}`);
            assert.match(why, /health check storage: osd-w3 is degraded/);
            assert.equal(world.hosts.get("w2").boots, 0);
            assertNothingBroken(world);
            assertNothingLeft(world);
        }
    });
});
