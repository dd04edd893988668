import assert from "node:assert/strict";
import type { RunPlan } from "../../../../../maintenance/engine/plan";
import { HostRunFailed } from "../../../../../maintenance/engine/hostRun";
import type { JournalEntry } from "../../../../../maintenance/engine/journal/journal";
import { holderText } from "../../../../../maintenance/ports/runStore";
import { LockLostError } from "../../../../../maintenance/base/errors";
import { hostsIn } from "../../../../../maintenance/engine/journal/runState";
import { DeadlineError } from "../../../../../maintenance/base/until";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { runToCompletion, eachSeed, repairHosts } from "./drive";
import { anHourLater, electLeader, takeDown } from "./clusterEvents";
import { assertAllBooted, assertNothingBroken, assertNothingLeft, changeable } from "./invariants";
import { random } from "./random";
import { settle } from "./simControllers";
import { Killed, openSession, planAll } from "./simSession";
import { handWrittenWorld, idleWorld, randomWorld } from "./world";

/** The number of random clusters. `QUORATE_SIMULATIONS=10000` runs the full simulation. */
const RUNS = Number(process.env.QUORATE_SIMULATIONS ?? 300);
const FEW = Math.ceil(RUNS / 5);
/** Longer than the lock lives without renewal. */
const STOPPED_MILLISECONDS = 120_000;

describe("a simulated rolling reboot @simulation", () => {
    eachSeed(
        "boots every host once and breaks nothing, whatever fails and however often it is killed",
        RUNS,
        async (seed) => {
            const rng = random(seed);
            const world = randomWorld(rng);
            const plan = await planAll(world, rng, rng.between(1, 4));
            for (const host of world.hosts.values()) {
                if (rng.chance(0.03)) host.trouble = rng.pick(["never-back", "same-boot-id", "not-ready"]);
            }
            world.apiErrors = rng.chance(0.3) ? 0.001 : 0;
            world.denials = rng.chance(0.3) ? 0.2 : 0;
            const onEntry = () => void (rng.chance(0.02) && electLeader(world, rng));
            const faultPlans = () =>
                rng.chance(0.5)
                    ? { killedAt: { entry: rng.between(0, 60), written: rng.chance(0.5) }, onEntry }
                    : { onEntry };
            const betweenAttempts = () => {
                if (rng.chance(0.2)) anHourLater(world, rng);
                if (rng.chance(0.2)) takeDown(world, rng, rng.pick([...world.hosts.values()]));
            };
            await runToCompletion(world, rng, { plan, faultPlans, betweenAttempts });
            assertNothingBroken(world);
            assertNothingLeft(world);
            assertAllBooted(world, plan);
        },
    );

    eachSeed(
        "reboots every host safely behind a hand-written HAProxy, with or without an admin socket",
        FEW,
        async (seed) => {
            const rng = random(seed);
            const world = handWrittenWorld(rng);
            const plan = await planAll(world, rng, rng.between(1, 4));
            const faultPlans = () =>
                rng.chance(0.7) ? { killedAt: { entry: rng.between(0, 60), written: rng.chance(0.5) } } : {};
            const betweenAttempts = () => void (rng.chance(0.2) && anHourLater(world, rng));
            await runToCompletion(world, rng, { plan, faultPlans, betweenAttempts });
            assertNothingBroken(world);
            assertNothingLeft(world);
            assertAllBooted(world, plan);
        },
    );

    eachSeed("leaves no kubelet paused, after whichever change it is killed", FEW, async (seed) => {
        const rng = random(seed);
        const world = idleWorld(sampleInventory());
        for (const [index, node] of ["w1", "w1", "w2"].entries())
            world.pods.set(`app-${index}`, { uid: `app-${index}`, owner: "app", storage: false, node, readyAt: 0 });
        const plan = await planAll(world, rng, rng.between(1, 2));
        let killedInPause = 0;
        const betweenAttempts = () => {
            const left = Math.max(...[...world.hosts.values()].map(({ pausedUntil = 0 }) => pausedUntil - world.now));
            assert.ok(left <= 12_000, `paused for another ${left} ms`);
            if (left > 0) killedInPause++;
            world.now += rng.pick([0, 5000, 60_000]);
        };
        await runToCompletion(world, rng, {
            plan,
            faultPlans: (attempt) => ({ killedAfterChange: attempt }),
            betweenAttempts,
        });
        assert.ok(killedInPause > 0);
        assertNothingBroken(world);
        assertNothingLeft(world);
        assertAllBooted(world, plan);
    });

    eachSeed("surges a Deployment's only pod once per batch, and never evicts it", FEW, async (seed) => {
        const rng = random(seed);
        const world = { ...randomWorld(rng), surge: true };
        const plan = await planAll(world, rng, 3);
        await runToCompletion(world, rng, { plan, faultPlans: () => ({}) });
        assertNothingBroken(world);
        assertAllBooted(world, plan);
        for (const owner of world.singles) {
            // Each host is cordoned once, so hosts that are cordoned at two releases belong to one batch.
            const cordoned = world.surges.filter((surge) => surge.owner === owner).flatMap((one) => one.cordoned);
            assert.deepEqual(cordoned, [...new Set(cordoned)], owner);
        }
    });

    eachSeed(
        "reboots no host based on hours-old checks if it was killed right before the reboot (F46)",
        FEW,
        async (seed) => {
            const rng = random(seed);
            const world = randomWorld(rng);
            const plan = await planAll(world, rng, 3);
            const step = rng.pick(plan.steps);
            const victim = rng.pick(step.hosts);
            const entries: JournalEntry[] = [];
            const killedAfter = (entry: JournalEntry) =>
                entry.kind === "host" && entry.host === victim && entry.state === "back";
            const killed = await openSession(world, rng, entries, { pid: 100, faultPlan: { killedAfter } });
            await assert.rejects(killed.run(plan), Killed);
            repairHosts(world);
            anHourLater(world, rng);
            const role = step.role === "worker" ? "control-plane" : step.role;
            const others = [...world.hosts.values()].filter(({ host }) => host.role === role && host.name !== victim);
            takeDown(world, rng, rng.pick(others));
            const resumed = await openSession(world, rng, entries, { pid: 101 });
            await assert.rejects(
                resumed.run(plan),
                (error) => error instanceof HostRunFailed && /fix this, then run `quorate resume`/.test(error.message),
            );
            assert.equal(world.hosts.get(victim)!.boots, 0);
            repairHosts(world);
            anHourLater(world, rng);
            await runToCompletion(world, rng, { plan, entries, faultPlans: () => ({}) });
            assertNothingBroken(world);
            assertNothingLeft(world);
            assertAllBooted(world, plan);
        },
    );

    eachSeed("changes nothing more once its lock is lost (F48)", FEW, async (seed) => {
        const rng = random(seed);
        const world = randomWorld(rng);
        const plan = await planAll(world, rng, 2);
        const when = rng.between(1, 40);
        let before = "";
        const onEntry = (_entry: JournalEntry, count: number) => {
            if (count !== when) return;
            // The process was stalled, and another run took the lock during the stall.
            world.now += 200_000;
            const holder = holderText({ user: "bob", machine: "other", pid: 1, runId: "run-2" });
            world.lease = { ...world.lease!, holder, resourceVersion: "thief" };
            // Controllers have also continued. A pod that is scheduled now is not our change.
            settle(world);
            before = changeable(world);
        };
        const session = await openSession(world, rng, [], { pid: 100, faultPlan: { onEntry } });
        await assert.rejects(
            session.run(plan),
            (error) =>
                (error instanceof LockLostError && /bob@other/.test(error.message)) ||
                // A wait that has timed out during the stall fails before anything verifies the lock.
                (error instanceof HostRunFailed && error.cause instanceof DeadlineError),
        );
        assert.equal(changeable(world), before);
    });

    eachSeed(
        "succeeds, or can be resumed, when the quorate process is repeatedly paused for two minutes",
        FEW,
        async (seed) => {
            const rng = random(seed);
            const world = randomWorld(rng);
            const plan = await planAll(world, rng, 3);
            // In a batch, another host's entry can stop the process between a host's last check and its reboot request.
            world.hasDaemonSet &&= plan.steps.every(({ hosts }) => hosts.length === 1);
            const onEntry = () => void (rng.chance(0.05) && (world.now += STOPPED_MILLISECONDS));
            await runToCompletion(world, rng, { plan, faultPlans: () => ({ onEntry }) });
            assertNothingBroken(world);
            assertNothingLeft(world);
            assertAllBooted(world, plan);
        },
    );

    eachSeed(
        "rolls back or finishes the hosts in progress when it is interrupted, and can be resumed",
        FEW,
        async (seed) => {
            const rng = random(seed);
            const world = randomWorld(rng);
            const plan = await planAll(world, rng, 3);
            const when = rng.between(1, 60);
            const entries: JournalEntry[] = [];
            const session = await openSession(world, rng, entries, {
                pid: 100,
                faultPlan: { onEntry: (_entry, count, stop) => void (count === when && stop.request("a signal")) },
            });
            const outcome = await session.run(plan);
            assert.ok(["interrupted", "finished"].includes(outcome.kind), JSON.stringify(outcome));
            assertNothingBroken(world);
            assertNothingLeft(world);
            if (outcome.kind === "finished") return;
            assert.ok(outcome.left.every((name) => world.hosts.get(name)!.boots === 0));
            await session.lock.release();
            await runToCompletion(world, rng, { plan, entries, faultPlans: () => ({}) });
            assertAllBooted(world, plan);
            assertNothingLeft(world);
        },
    );

    eachSeed("is rolled back by abort, wherever it was killed", FEW, async (seed) => {
        const rng = random(seed);
        const world = randomWorld(rng);
        const plan = await planAll(world, rng, 3);
        const entries: JournalEntry[] = [];
        const faultPlan = { killedAt: { entry: rng.between(0, 60), written: rng.chance(0.5) } };
        const killed = await openSession(world, rng, entries, { pid: 100, faultPlan });
        const wasKilled = await killed.run(plan).then(
            () => false,
            (error: unknown) => error instanceof Killed,
        );
        if (!wasKilled) return;
        if (rng.chance(0.5)) anHourLater(world, rng);
        if (rng.chance(0.3)) takeDown(world, rng, rng.pick([...world.hosts.values()]));
        const bootedCount = () => [...world.hosts.values()].filter(({ boots }) => boots > 0).length;
        const [before, requested] = [bootedCount(), hostsIn(entries, ["back"]).length];
        const abort = async (pid: number) => (await openSession(world, rng, entries, { pid })).abort(plan);
        await abort(101).catch((error: unknown) => {
            if (!(error instanceof HostRunFailed)) throw error;
            repairHosts(world);
            return abort(102);
        });
        assertNothingBroken(world);
        assertNothingLeft(world);
        assert.ok(bootedCount() - before <= requested, "abort reboots nobody who had not been told to");
    });

    eachSeed("touches no other host after one that does not come back (F52, F53)", FEW, async (seed) => {
        const rng = random(seed);
        const world = randomWorld(rng);
        const plan = await planAll(world, rng, 1);
        const bad = rng.pick(plan.steps).hosts[0]!;
        world.hosts.get(bad)!.trouble = rng.pick(["never-back", "same-boot-id", "not-ready"]);
        const entries: JournalEntry[] = [];
        const session = await openSession(world, rng, entries, { pid: 100 });
        await assert.rejects(session.run(plan), (error) => error instanceof HostRunFailed && error.host === bad);
        const order = plan.steps.flatMap(({ hosts }) => hosts);
        for (const name of order.slice(order.indexOf(bad) + 1)) {
            const { boots, cordonedBy } = world.hosts.get(name)!;
            assert.deepEqual({ name, boots, cordonedBy }, { name, boots: 0, cordonedBy: undefined });
        }
        repairHosts(world);
        await runToCompletion(world, rng, { plan, entries, faultPlans: () => ({}) });
        assertNothingBroken(world);
        assertNothingLeft(world);
    });
});

describe("a run that stalls for two minutes after every entry of its journal @simulation", () => {
    const thief = holderText({ user: "bob", machine: "other", pid: 1, runId: "run-2" });
    const plan: RunPlan = {
        steps: [
            { role: "worker", hosts: ["w1"] },
            { role: "control-plane", hosts: ["cp1"] },
            { role: "load-balancer", hosts: ["lb1"] },
        ],
        skipped: [],
    };

    for (const isTaken of [false, true]) {
        const end = isTaken ? "changes nothing more when its lock was taken, and is resumed" : "comes, or is resumed,";
        it(`${end} to the same end state`, async function () {
            this.timeout(0);
            for (let stop = 1, reached = true; reached; stop++) {
                const rng = random(7);
                const world = idleWorld(sampleInventory());
                for (const uid of ["app-1", "app-2"])
                    world.pods.set(uid, { uid, owner: "app", storage: uid === "app-1", node: "w1", readyAt: 0 });
                const entries: JournalEntry[] = [];
                const stops: string[] = [];
                const onEntry = (_entry: JournalEntry, count: number) => {
                    if (count !== stop) return;
                    world.now += STOPPED_MILLISECONDS;
                    if (isTaken) world.lease = { ...world.lease!, holder: thief, resourceVersion: "taken" };
                    stops.push(changeable(world));
                };
                const session = await openSession(world, rng, entries, { pid: 100, faultPlan: { onEntry } });
                const isFinished = await session.run(plan).then(
                    ({ kind }) => kind === "finished",
                    () => false,
                );
                reached = stops.length > 0;
                if (isTaken && reached) {
                    assert.equal(changeable(world), stops[0], `stopped after entry ${stop}`);
                    world.lease = { ...world.lease!, holder: "" };
                }
                if (!isFinished) await runToCompletion(world, rng, { plan, entries, faultPlans: () => ({}) });
                assertNothingBroken(world);
                assertNothingLeft(world);
                assertAllBooted(world, plan);
            }
        });
    }
});

/** In the second cluster, the control planes are the load balancers. */
const KILLED_SEEDS = [7, 14];

describe("a run that is killed after every entry of its journal (F46) @simulation", () => {
    for (const [seed, written] of KILLED_SEEDS.flatMap((one) => [[one, true] as const, [one, false] as const])) {
        it(`is resumed to the same end state, ${written ? "with" : "without"} the entry on disk (cluster ${seed})`, async function () {
            this.timeout(0);
            for (let entry = 0, reached = true; reached; entry++) {
                const rng = random(seed);
                const world = randomWorld(rng);
                const plan = await planAll(world, rng, 2);
                const entries: JournalEntry[] = [];
                const killed = await openSession(world, rng, entries, {
                    pid: 100,
                    faultPlan: { killedAt: { entry, written } },
                });
                reached = await killed.run(plan).then(
                    () => false,
                    (error: unknown) => error instanceof Killed,
                );
                await runToCompletion(world, rng, { plan, entries, faultPlans: () => ({}) });
                assertNothingBroken(world);
                assertNothingLeft(world);
                assertAllBooted(world, plan);
            }
        });
    }
});
