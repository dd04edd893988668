import assert from "node:assert/strict";
import type { UpgradeOptions } from "../../../../../maintenance/actions/upgrade/planUpgrade";
import type { JournalEntry } from "../../../../../maintenance/engine/journal/journal";
import { hostsIn } from "../../../../../maintenance/engine/journal/runState";
import type { Release } from "../../../../../model/release";
import { inventoryWithExternalEtcd, sampleInventory } from "../../../../fakes/sampleCluster";
import { NEXT_MINOR, OLD_RELEASE } from "../../../../fakes/sampleReleases";
import { runToCompletion, eachSeed } from "./drive";
import { electLeader } from "./clusterEvents";
import { random } from "./random";
import { clusterObjects, stage } from "./simReleases";
import { type FaultPlan, Killed } from "./simSession";
import { assertConsistent, hostsWith, planIn, upgradeOf } from "./simUpgrade";
import { idleWorld, randomWorld, type World } from "./world";

/**
 * The number of random clusters. `QUORATE_SIMULATIONS=10000` runs the full simulation, and kills every scenario at
 * every point.
 */
const RUNS = Number(process.env.QUORATE_SIMULATIONS ?? 300);
const FEW = Math.ceil(RUNS / 5);
/** Scenarios are killed at every n-th point, each with its own offset. */
const STRIDE = Math.max(1, Math.floor(15_000 / RUNS));
const HOUR = 3_600_000;

interface Scenario {
    readonly change: Partial<Release>;
    readonly options?: Partial<UpgradeOptions>;
    readonly hasKernelUpdate?: boolean;
    readonly hasKubeletFields?: boolean;
    readonly drains: boolean;
    readonly boots: 0 | 1;
}

const SCENARIOS: Record<string, Scenario> = {
    "a minor version": { change: NEXT_MINOR, drains: true, boots: 0 },
    "a minor version, packages and a reboot": {
        ...{ change: NEXT_MINOR, options: { packages: "all", reboot: "always" } },
        ...{ hasKubeletFields: true, drains: true, boots: 1 },
    },
    "a patch version": { change: { kubernetes: "1.35.5" }, drains: false, boots: 0 },
    "a minor version of etcd": { change: { etcd: "3.7.5" }, drains: false, boots: 0 },
    "etcd settings": { change: { etcdSettings: "e2" }, drains: false, boots: 0 },
    "kubelet settings": { change: { kubeletSettings: "k2" }, drains: true, boots: 0 },
    "kubelet fields": { change: {}, hasKubeletFields: true, drains: true, boots: 0 },
    packages: { change: {}, options: { packages: "security" }, drains: true, boots: 0 },
    "packages that require a reboot": {
        ...{ change: {}, options: { packages: "all" }, hasKernelUpdate: true },
        ...{ drains: true, boots: 1 },
    },
};

const stacked = sampleInventory();
const TOPOLOGIES = {
    stacked: { ...stacked, endpoint: { ...stacked.endpoint, localBalancerPort: 7443 } },
    external: inventoryWithExternalEtcd(),
};

function smallWorld(topology: keyof typeof TOPOLOGIES): World {
    const inventory = TOPOLOGIES[topology];
    const world = idleWorld({ ...inventory, hosts: inventory.hosts.filter(({ name }) => name !== "w3") });
    for (const node of ["w1", "w2"])
        world.pods.set(node, { uid: node, owner: "app", storage: false, node, readyAt: 0 });
    return { ...world, budgets: [{ owner: "app", minAvailable: 1 }] };
}

function prepare(world: World, { change, options, hasKernelUpdate = false, hasKubeletFields }: Scenario): void {
    const { hosts } = stage(
        world,
        OLD_RELEASE,
        Object.keys(change).length > 0 ? { ...OLD_RELEASE, ...change } : OLD_RELEASE,
    );
    for (const host of Object.values(hosts))
        Object.assign(host, { updates: options?.packages ? ["openssl"] : [], hasKernelUpdate });
    for (const host of Object.values(hosts))
        if (hasKubeletFields && host.running.kubelet) host.kubelet = { fields: ["maxPods"] };
}

async function assertUpgraded(world: World, { drains, boots, options }: Scenario): Promise<void> {
    const { staged, hosts, recorded, images } = world.releases!;
    assertConsistent(world);
    for (const [name, { files, running, updates, cordons }] of Object.entries(hosts)) {
        if (Object.keys(running).length > 0) assert.equal(files, staged, `files of ${name}`);
        assert.deepEqual([name, updates, world.hosts.get(name)!.boots], [name, [], boots]);
        assert.ok(cordons <= 1, `${name} was cordoned ${cordons} times`);
    }
    assert.deepEqual({ recorded, images }, clusterObjects(world, staged));
    if (!drains)
        assert.ok(
            [...world.pods.values()].every(({ readyAt }) => readyAt === 0),
            "a pod was evicted",
        );
    world.apiErrors = 0;
    const again = await planIn(world, { ...options, reboot: "required" });
    assert.deepEqual(again.kind === "plan" && again.plan.steps, [], "left to do");
}

const FATES: Record<string, (point: number) => FaultPlan> = {
    "after entry": (entry) => ({ killedAt: { entry, written: true } }),
    "before entry": (entry) => ({ killedAt: { entry, written: false } }),
    "after change": (killedAfterChange) => ({ killedAfterChange }),
};

/** Runs a test with each kind of kill at every `stride`-th point, until the run finishes before the kill point. */
async function eachKill(
    offset: number,
    stride: number,
    test: (faultPlan: FaultPlan) => Promise<boolean>,
): Promise<void> {
    for (const [index, [where, faultPlan]] of Object.entries(FATES).entries())
        for (let point = (offset + index * 11) % stride, isReached = true; isReached; point += stride)
            isReached = await test(faultPlan(point)).catch((error: Error) => {
                throw new Error(`killed ${where} ${point}: ${error.message}`, { cause: error });
            });
}

const isKilled = (run: Promise<unknown>) =>
    run.then(
        () => false,
        (error: unknown) => {
            if (error instanceof Killed || (error as Error).cause instanceof Killed) return true;
            throw error;
        },
    );

describe("an upgrade", () => {
    for (const name of ["lb2", "cp2", "w1"])
        it(`is refused before ${name} leaves service if its updates cannot be downloaded`, async () => {
            const world = smallWorld("stacked");
            const { hosts } = stage(world, OLD_RELEASE, OLD_RELEASE);
            Object.assign(hosts[name]!, { updates: ["openssl"], sourceFault: "download" });
            const { run } = await upgradeOf(world, { packages: "security" });
            assert.equal((await run()).kind, "refused");
            assertConsistent(world);
            assert.deepEqual([hosts[name]!.cordons, hosts[name]!.updates], [0, ["openssl"]]);
        });

    for (const title of ["a minor version", "a patch version"])
        it(`rolls back ${title} whose controller manager fails only as the leader`, async () => {
            const world = smallWorld("stacked");
            prepare(world, SCENARIOS[title]!);
            for (const host of Object.values(world.releases!.hosts)) host.fault = "leader";
            const { run } = await upgradeOf(world, SCENARIOS[title]!.options);
            assert.equal((await run()).kind, "failed");
            assertConsistent(world);
            assert.deepEqual(hostsWith(world, world.releases!.staged), []);
        });
});

describe("a simulated upgrade @simulation", function () {
    this.timeout(0);

    eachSeed(
        "finishes with one release everywhere and breaks nothing, however often it is killed",
        FEW,
        async (seed) => {
            const rng = random(seed);
            const world = randomWorld(rng);
            const scenario = Object.values(SCENARIOS)[seed % Object.keys(SCENARIOS).length]!;
            prepare(world, scenario);
            const { drive } = await upgradeOf(
                world,
                { ...scenario.options, maxParallelWorkers: rng.between(1, 4) },
                rng,
            );
            world.denials = rng.chance(0.3) ? 0.2 : 0;
            const onEntry = () => void (rng.chance(0.02) && electLeader(world, rng));
            const faultPlans = () => ({
                ...(rng.chance(0.8) && rng.pick(Object.values(FATES))(rng.between(0, 80))),
                onEntry,
            });
            const betweenAttempts = () => {
                if (rng.chance(0.2)) world.now += HOUR;
                electLeader(world, rng);
            };
            await runToCompletion(world, rng, { ...drive, faultPlans, betweenAttempts });
            await assertUpgraded(world, scenario);
        },
    );

    for (const topology of ["stacked", "external"] as const)
        for (const [index, [title, scenario]] of Object.entries(SCENARIOS).entries()) {
            const offset = index * 7 + topology.length;
            const start = async () => {
                const world = smallWorld(topology);
                prepare(world, scenario);
                return { world, ...(await upgradeOf(world, scenario.options)) };
            };

            it(`of ${title} with ${topology} etcd is finished by resume`, () =>
                eachKill(offset, STRIDE * 2 - 1, async (faultPlan) => {
                    const { world, run } = await start();
                    const isReached = await isKilled(run(faultPlan));
                    if (isReached) assert.equal((await run()).kind, "finished");
                    await assertUpgraded(world, scenario);
                    return isReached;
                }));

            it(`of ${title} with ${topology} etcd leaves each host entirely old or new after abort`, () =>
                eachKill(offset, STRIDE, async (faultPlan) => {
                    const { world, run, abort, drive } = await start();
                    if (!(await isKilled(run(faultPlan)))) return false;
                    const changed = hostsIn(drive.entries, ["back", "done"]);
                    await abort();
                    assertConsistent(world);
                    const { staged, hosts } = world.releases!;
                    for (const [name, { files, running, cordons, kubelet }] of Object.entries(hosts)) {
                        const isNew = changed.includes(name);
                        if (kubelet) assert.equal(!!kubelet.isActive, isNew, `kubelet fields of ${name}`);
                        if (Object.keys(running).length > 0) assert.equal(files, isNew ? staged : OLD_RELEASE, name);
                        assert.equal(world.hosts.get(name)!.boots, isNew ? scenario.boots : 0, `boots of ${name}`);
                        assert.ok(cordons <= 1, `${name} was cordoned ${cordons} times`);
                    }
                    return true;
                }));
        }

    it("keeps a new etcd minor version on the last member if that has rebooted before the abort", async () => {
        const world = smallWorld("external");
        prepare(world, SCENARIOS["a minor version of etcd"]!);
        const { run, abort, drive } = await upgradeOf(world);
        const last = drive.plan.steps.filter(({ sequence }) => sequence === "etcd").at(-1)!.hosts[0]!;
        const killedAfter = (entry) =>
            `${entry.host} ${entry.phase} ${entry.state}` === `${last} activate-release finished`;
        assert.ok(await isKilled(run({ killedAfter })));
        const { staged, hosts } = world.releases!;
        world.hosts.get(last)!.boots++;
        hosts[last]!.running.etcd = staged;
        await abort();
        assertConsistent(world);
        assert.equal(hosts[last]!.files, staged);
    });

    for (const fault of ["crash-loop", "canary"] as const)
        for (const [title, topology] of [
            ["a minor version", "stacked"],
            ["a minor version, packages and a reboot", "stacked"],
            ["a patch version", "external"],
        ] as const)
            describe(`of ${title} with ${topology} etcd, whose API server has a ${fault} failure`, () => {
                const start = async () => {
                    const world = smallWorld(topology);
                    prepare(world, SCENARIOS[title]!);
                    for (const host of Object.values(world.releases!.hosts)) host.fault = fault;
                    return { world, ...(await upgradeOf(world, SCENARIOS[title]!.options)) };
                };
                const assertRolledBack = (world: World) => {
                    assertConsistent(world);
                    const nodes = hostsWith(world, world.releases!.staged).filter((name) => !name.startsWith("e"));
                    assert.deepEqual(nodes, []);
                    const touched = Object.values(world.releases!.hosts).filter(({ cordons }) => cordons > 0);
                    assert.equal(touched.length, 1);
                };

                it("rolls the first control plane back within 2 minutes, and stops", async () => {
                    const { world, run } = await start();
                    let restartedAt = 0;
                    const onEntry = (entry: JournalEntry) =>
                        void (entry.kind === "host" && entry.state === "back" && (restartedAt = world.now));
                    assert.equal((await run({ onEntry })).kind, "failed");
                    assert.ok(world.now - restartedAt <= 120_000, `it took ${world.now - restartedAt} ms`);
                    assertRolledBack(world);
                });

                for (const next of ["run", "abort"] as const)
                    it(`is rolled back by ${next === "run" ? "resume" : next} after a kill during its restart, verification or rollback`, async () => {
                        const isActivated = (entry: JournalEntry) =>
                            entry.kind === "host" && entry.host.startsWith("cp") && entry.state === "back";
                        await eachKill(
                            title.length + next.length,
                            Math.ceil(STRIDE / (fault === "canary" ? 3 : 6)),
                            async (faultPlan) => {
                                const upgrade = await start();
                                await isKilled(upgrade.run({ killedAfter: isActivated }));
                                const isReached = await isKilled(upgrade.run(faultPlan));
                                const began = upgrade.world.now;
                                const outcome = await upgrade[next]();
                                if ("kind" in outcome) assert.equal(outcome.kind, "failed");
                                else assert.ok(upgrade.world.now - began <= 120_000, "abort took over 2 minutes");
                                assertRolledBack(upgrade.world);
                                return isReached;
                            },
                        );
                    });
            });
});
