import assert from "node:assert/strict";
import { REBOOT } from "../../../../../maintenance/actions/reboot/reboot";
import { runToCompletion, eachSeed } from "./drive";
import { rebooted } from "./gatedCluster";
import { assertAllBooted, assertNothingBroken, assertNothingLeft } from "./invariants";
import { random } from "./random";
import { SimRook } from "./simRook";
import { Killed, openSession, planAll } from "./simSession";
import { randomWorld } from "./world";
import { rebootLargeCluster, startedBatches, ZONED_SETTINGS as settings, zonedWorld } from "./zonedWorld";

const RUNS = Math.ceil(Number(process.env.QUORATE_SIMULATIONS ?? 300) / 5);
const DELAYS = { reconcile: 15_000, status: 5000 };
const PODS = { name: "own", pods: { namespace: "batch" }, timeout: "1m" };

function withRook(world, domainOf = (worker) => world.hosts.get(worker).zone) {
    return Object.assign(world, { rook: new SimRook(world, domainOf, DELAYS), rebuildMilliseconds: 10_000 });
}

async function planWorkers(world, size) {
    const plan = await planAll(world, random(1), size);
    return { ...plan, steps: plan.steps.filter(({ role }) => role === "worker") };
}

async function run(world, plan, entries = [], faultPlan = {}, action = REBOOT) {
    const outcome = await (
        await openSession(world, random(1), entries, { pid: 1, settings, faultPlan, action })
    ).run(plan);
    assertNothingBroken(world);
    assertNothingLeft(world);
    const batches = startedBatches(entries).map((batch) => batch.join("+"));
    return { ...outcome, batches: batches.join(" ") };
}

describe("a simulated reboot of zones", () => {
    it("batches hosts with OSDs if Rook's failure domain is the zone", async () => {
        const world = withRook(zonedWorld(9));
        const { kind, batches } = await run(world, await planWorkers(world, 2));
        assert.deepEqual([kind, batches], ["finished", "w1 w4+w7 w2+w5 w8 w3+w6 w9"]);
    });

    it("reboots them one at a time if the failure domain is the host", async () => {
        const world = withRook(zonedWorld(6), (worker) => worker);
        const { kind, batches } = await run(world, await planWorkers(world, 2));
        assert.deepEqual([kind, batches], ["finished", "w1 w4 w2 w5 w3 w6"]);
    });

    it("starts no batch while the storage is degraded", async () => {
        const world = withRook(zonedWorld(6));
        const onEntry = ({ state }) => void (state === "done" && (world.pods.get("osd-w3").readyAt = Infinity));
        const { kind, why, batches } = await run(world, await planWorkers(world, 2), [], { onEntry });
        assert.deepEqual([kind, batches], ["refused", "w1"]);
        assert.match(why, /rook-ceph.* is degraded/);
    });

    it("evicts the bound replicas of a batch without waiting for each other's return, also after a kill", async () => {
        for (const isKilled of [false, true]) {
            const world = Object.assign(zonedWorld(6), { budgets: [{ owner: "db", minAvailable: 4 }] });
            world.bootMilliseconds = settings.deadlines.drain.milliseconds + 60_000;
            for (let index = 1; index <= 6; index++) {
                const [uid, node] = [`db-${index}`, `w${index}`];
                world.pods.set(uid, { uid, owner: "db", storage: true, pinnedTo: node, node, readyAt: 0 });
            }
            // As earlier releases have stored it, without a single worker first.
            const steps = [1, 2, 3].map((index) => ({ role: "worker", hosts: [`w${index}`, `w${index + 3}`] }));
            const [plan, entries] = [{ steps, skipped: [] }, []];
            const killedAfter = () => !world.pods.get("db-1").node;
            if (isKilled) await assert.rejects(run(world, plan, entries, { killedAfter }), Killed);
            // As without a health check for the database, whose failure would roll the batch back first.
            const { kind, why, batches } = await run(world, plan, entries, {}, { ...REBOOT, startsOver: undefined });
            assert.deepEqual([kind, why, batches], ["finished", undefined, "w1+w4 w2+w5 w3+w6"]);
        }
    });

    it("splits a batch from a plan that has no zones", async () => {
        const plan = { steps: [{ role: "worker", hosts: ["w1", "w2", "w4", "w5"] }], skipped: [] };
        assert.equal((await run(zonedWorld(6), plan)).batches, "w1+w4 w2+w5");
    });

    it("skips ahead of a deferred host only within its zone", async () => {
        const world = zonedWorld(6);
        Object.assign(world, { inventory: { ...world.inventory, healthChecks: [PODS] } });
        const [plan, entries] = [await planWorkers(world, 1), []];
        world.blockers = () => [{ name: "pod batch/report", node: "w1" }];
        assert.equal((await run(world, plan, entries)).kind, "refused");
        assert.deepEqual(rebooted(world), ["w4"]);
        world.blockers = () => [];
        assert.equal((await run(world, plan, entries)).batches, "w4 w1 w2 w5 w3 w6");
    });
});

describe("a simulated reboot of zones @simulation", () => {
    eachSeed("never has two zones down, however often it is killed or interrupted", RUNS, async (seed) => {
        const rng = random(seed);
        const world = randomWorld(rng);
        for (const host of world.hosts.values()) host.zone = rng.pick(["a", "a", "b", "c", undefined]);
        const isByZone = rng.chance(0.7);
        withRook(world, (worker) => (isByZone && world.hosts.get(worker).zone) || worker);
        const [plan, entries] = [await planAll(world, rng, rng.between(1, 5)), []];
        const faultPlans = () => ({
            killedAt: { entry: rng.between(0, 200), written: rng.chance(0.5) },
            onEntry: (_entry, _count, stop) => void (rng.chance(0.005) && stop.request("a signal")),
        });
        await runToCompletion(world, rng, { plan, entries, faultPlans, settings });
        assertNothingBroken(world);
        assertNothingLeft(world);
        assertAllBooted(world, plan);
        const started = startedBatches(entries).flat();
        const zones = started.map((host) => world.hosts.get(host).zone);
        const changes = zones.filter((zone, index) => index === 0 || zone !== zones[index - 1]);
        assert.deepEqual(changes, [...new Set(zones)]);
    });

    it("takes 300 workers with storage through 13 rounds, in at most 1.2 times their boot time", async () => {
        const { world, plan, outcome, batches, ratio } = await rebootLargeCluster(DELAYS, 10_000);
        assert.equal(outcome.kind, "finished");
        assertNothingBroken(world);
        assertAllBooted(world, plan);
        assert.deepEqual(
            batches.map(({ length }) => length),
            [1, 25, 25, 25, 24, ...Array(8).fill(25)],
        );
        assert.ok(ratio > 1 && ratio <= 1.2, String(ratio));
    });
});
