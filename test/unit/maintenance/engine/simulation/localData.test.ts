import assert from "node:assert/strict";
import type { JournalEntry } from "../../../../../maintenance/engine/journal/journal";
import { eachSeed, runToCompletion } from "./drive";
import { assertAllBooted, assertNothingBroken, assertNothingLeft } from "./invariants";
import { LOCAL } from "./localWorkloads";
import { random } from "./random";
import { Killed, openSession, planAll, SETTINGS } from "./simSession";
import { randomWorld, type SimPod } from "./world";

const RUNS = Math.ceil(Number(process.env.QUORATE_SIMULATIONS ?? 300) / 5);

describe("a simulated reboot of a host with data that nobody has given up @simulation", () => {
    eachSeed("leaves that pod and its host alone under every policy, until it is disposable", RUNS, async (seed) => {
        const rng = random(seed);
        const world = randomWorld(rng);
        const workers = world.inventory.hosts.filter(({ role }) => role === "worker").map(({ name }) => name);
        if (workers.length < 2) return;
        const node = rng.pick(workers);
        const volume = { kind: rng.pick(["emptyDir", "hostPath"] as const), path: "/srv/uploads", files: 0 };
        const pod: SimPod = { uid: "shop", owner: "shop", namespace: LOCAL, storage: false, node, readyAt: 0, volume };
        world.pods.set(pod.uid, pod);
        const plan = await planAll(world, rng, rng.between(1, 3));
        // The first file is written after the plan, and at the latest when the host is cordoned.
        const isLate = rng.chance(0.5);
        const onEntry = () => void ((!isLate || world.hosts.get(node)!.cordonedBy) && (volume.files = 1));
        const settings = { ...SETTINGS, policy: rng.pick(["block", "skip", "force"] as const) };
        const entries: JournalEntry[] = [];
        const run = async (pid: number, killedAt?) =>
            (await openSession(world, rng, entries, { pid, settings, faultPlan: { onEntry, killedAt } })).run(plan);

        await run(100, { entry: rng.between(0, 100), written: rng.chance(0.5) }).catch((error: unknown) => {
            if (!(error instanceof Killed)) throw error;
            return run(101);
        });
        assertNothingBroken(world);
        assert.deepEqual([pod.replaced, world.hosts.get(node)!.boots], [undefined, 0]);
        assertNothingLeft(world);

        world.inventory.disposable.push(`${LOCAL}/shop`);
        const steps = plan.steps.flatMap((step) => {
            const hosts = step.hosts.filter((name) => world.hosts.get(name)!.boots === 0);
            return hosts.length > 0 ? [{ ...step, hosts }] : [];
        });
        await runToCompletion(world, rng, { plan: { ...plan, steps }, faultPlans: () => ({}) });
        assertNothingBroken(world);
        assertAllBooted(world, plan);
    });
});
