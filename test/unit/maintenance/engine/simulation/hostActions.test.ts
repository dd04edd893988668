import assert from "node:assert/strict";
import { HOST_ACTIONS } from "../../../../../maintenance/actions/actions";
import { expiredCertificatesJob, RENEW_EXPIRED } from "../../../../../maintenance/actions/certs/renewExpired";
import { COMPACT, compactJob, DEFRAG, defragJob } from "../../../../../maintenance/actions/etcd/defrag";
import {
    MOVE_LEADER,
    moveLeaderJob,
    PROMOTE,
    promoteJob,
    REMOVE,
    removeJob,
    REPLACE,
    replaceJob,
} from "../../../../../maintenance/actions/etcd/members";
import { REPAIR, repairJob } from "../../../../../maintenance/actions/etcd/repair";
import { RECONCILE_WITHOUT_API, reconcileWithoutApiJob } from "../../../../../maintenance/actions/reconcile/withoutApi";
import { RECOVER } from "../../../../../maintenance/actions/recover/phases";
import { recoverJob } from "../../../../../maintenance/actions/recover/recover";
import { RESTORE } from "../../../../../maintenance/actions/restore/phases";
import { restoreJob } from "../../../../../maintenance/actions/restore/restore";
import { sessionOf } from "../../../../../maintenance/cli/session";
import type { Job } from "../../../../../maintenance/engine/run";
import type { SshCluster } from "../../../../../maintenance/engine/session";
import type { Context } from "../../../../../maintenance/phases/hostScope";
import { Duration } from "../../../../../model/duration";
import type { ClusterInventory } from "../../../../../model/inventory";
import { kubeadmInventory } from "../../../../fakes/kubeadmCluster";
import { inventoryWithExternalEtcd, sampleInventory } from "../../../../fakes/sampleCluster";
import { type EtcdFaultPlan, EtcdWorld, failing, KEY_FILE, killAt, SNAPSHOT } from "./etcdWorld";
import { run } from "../../../../../maintenance/engine/run";
import { eachSeed } from "./drive";
import { random } from "./random";

interface Scenario {
    readonly action: { readonly name: string };
    readonly job: (cluster: SshCluster, members: readonly string[]) => Job<Context>;
    /** Injects the fault that the action repairs. */
    readonly setUp?: (world: EtcdWorld) => void;
    /** Whether the action has had its effect. */
    readonly isDone: (world: EtcdWorld) => boolean;
    readonly variant?: string;
}

const member = (world: EtcdWorld, index: number) => world.serving?.members.get(world.members[index]!);
const memberHosts = (world: EtcdWorld) => world.members.map((name) => world.host(name));
const isRestored = (world: EtcdWorld) => world.serving?.name === "snapshot" && world.isReconciled;

const SCENARIOS: readonly Scenario[] = [
    { action: RESTORE, job: (cluster) => restoreJob(cluster, SNAPSHOT, { identities: "key" }), isDone: isRestored },
    {
        action: RESTORE,
        variant: " from another cluster",
        setUp: (world) => (world.founding = "another"),
        job: (cluster) => restoreJob(cluster, SNAPSHOT, { identities: "key", fromCluster: "sample" }),
        isDone: isRestored,
    },
    {
        action: RESTORE,
        variant: " from before a rotation",
        setUp: (world) => (world.hasRetiredKeys = true),
        job: (cluster) => restoreJob(cluster, SNAPSHOT, { identities: "key" }),
        isDone: isRestored,
    },
    {
        action: RESTORE,
        variant: " without a fenced host",
        setUp: (world) => world.fence(world.members[2]!),
        job: (cluster) => restoreJob(cluster, SNAPSHOT, { identities: "key" }),
        isDone: (world) => isRestored(world) && member(world, 2) === undefined,
    },
    {
        action: RECOVER,
        setUp(world) {
            world.lose(world.members[1]!);
            Object.assign(world.host(world.members[2]!), { data: undefined, etcdRuns: false });
        },
        job: (cluster) => recoverJob(cluster, { gone: [] }),
        isDone: (world) => world.serving?.name === "recovered" && member(world, 2)?.learner === false,
    },
    {
        action: REPLACE,
        setUp: (world) => world.serving!.alarms.push({ host: world.leader, alarm: "CORRUPT" }),
        job: (cluster, [host]) => replaceJob(cluster, host!, { evenHealthy: true }),
        isDone: (world) => /^new-/.test(member(world, 0)?.id ?? "") && world.serving!.alarms.length === 0,
    },
    {
        action: DEFRAG,
        job: (cluster) => defragJob(cluster, { force: false }),
        isDone: (world) => memberHosts(world).every(({ defragmentations }) => defragmentations > 0),
    },
    {
        action: COMPACT,
        job: (cluster) => compactJob(cluster, { keep: Duration.seconds(90) }),
        isDone: ({ changes }) => changes.some((change) => change.startsWith("compact")),
    },
    {
        action: REPAIR,
        setUp: (world) => world.serving!.alarms.push({ host: world.leader, alarm: "NOSPACE" }),
        job: (cluster) => repairJob(cluster),
        isDone: (world) =>
            world.serving!.alarms.length === 0 && memberHosts(world).every((host) => host.defragmentations > 0),
    },
    {
        action: MOVE_LEADER,
        job: (cluster, members) => moveLeaderJob(cluster, members[1]),
        isDone: (world) => world.leader === world.members[1],
    },
    {
        action: PROMOTE,
        setUp: (world) => (member(world, 2)!.learner = true),
        job: (cluster, members) => promoteJob(cluster, members[2]!),
        isDone: (world) => member(world, 2)?.learner === false,
    },
    {
        action: REMOVE,
        setUp: (world) => world.lose(world.members[2]!),
        job: (cluster, members) => removeJob(cluster, members[2]!),
        isDone: (world) => member(world, 2) === undefined,
    },
    {
        action: RENEW_EXPIRED,
        setUp: (world) => world.hosts.forEach((host) => (host.hasExpired = true)),
        job: (cluster) => expiredCertificatesJob(cluster, { host: [] }),
        isDone: ({ hosts }) => [...hosts.values()].every(({ hasExpired }) => !hasExpired),
    },
    {
        action: RECONCILE_WITHOUT_API,
        setUp(world) {
            const edit = { kind: "manifest", name: "/kube-apiserver.yaml", summary: "", changes: [] } as const;
            const hosts = [...world.hosts.values()].filter(({ hasApi }) => hasApi);
            hosts.forEach((host) => (host.apiRuns = false));
            world.drift = hosts.map(({ name }) => ({ host: name, step: "found", ...edit }));
        },
        job: (cluster) => reconcileWithoutApiJob(cluster, []),
        isDone: ({ drift }) => drift.length === 0,
    },
];

const TOPOLOGIES = { stacked: sampleInventory(), external: inventoryWithExternalEtcd() };

/** Kubespray's default for two control planes has the third member on a worker. Here a third control plane has none. */
function withMemberOnWorker(inventory: ClusterInventory): ClusterInventory {
    const members = inventory.etcd.members.map((each) => (each.host === "cp3" ? { ...each, host: "w1" } : each));
    return { ...inventory, etcd: { ...inventory.etcd, members } };
}

/**
 * The clusters to simulate: those that quorate creates and, for commands that change members or data, those of other
 * installers.
 */
function clustersOf({ action, variant }: Scenario): Record<string, ClusterInventory> {
    if (variant !== undefined || ![RESTORE, RECOVER, REPLACE, PROMOTE, REMOVE].includes(action)) return TOPOLOGIES;
    const kubespray = { ...kubeadmInventory({ etcdUnit: "etcd" }), installer: "kubespray" } as const;
    return {
        ...TOPOLOGIES,
        "kubeadm's": kubeadmInventory(),
        "Kubespray's": kubespray,
        ...(action === RECOVER && { "Kubespray's scattered": withMemberOnWorker(kubespray) }),
    };
}

const WITH_KEY = { options: { key: KEY_FILE } };

function assertDone(world: EtcdWorld, { isDone }: Scenario): void {
    assert.ok(isDone(world), "it is not done");
    world.assertHealthy(world.serving!.name);
    assert.deepEqual(
        [...world.apiDrained].filter((name) => world.host(name).isReachable),
        [],
    );
}

describe("every action that takes the host lock", () => {
    it("is simulated", () => {
        const simulated = new Set(SCENARIOS.map(({ action }) => action.name));
        assert.deepEqual([...simulated].sort(), HOST_ACTIONS.map(({ name }) => name).sort());
    });

    for (const scenario of SCENARIOS) {
        const start = async (faultPlan: EtcdFaultPlan) => {
            const world = new EtcdWorld();
            scenario.setUp?.(world);
            return { world, ...(await world.run((cluster) => scenario.job(cluster, world.members), faultPlan)) };
        };

        it(`changes nothing in a dry run or without confirmation: ${scenario.action.name}${scenario.variant ?? ""}`, async () => {
            const before = (change: string) => assert.fail(change);
            const dry = await start({ before, options: { dryRun: true } });
            assert.deepEqual([dry.code, /^would/i.test(dry.out)], [0, true], dry.error);
            const data = await start({ before, options: { dryRun: true, json: true } });
            assert.equal(typeof JSON.parse(data.out), "object");
            const prompts: string[] = [];
            const refused = await start({ before, io: { ask: async (question) => (prompts.push(question), "no") } });
            assert.deepEqual([refused.code, prompts.length, prompts[0]?.startsWith(dry.out)], [130, 1, true]);
        });

        it(`changes nothing more once its lock is taken over: ${scenario.action.name}${scenario.variant ?? ""}`, async () => {
            const world = new EtcdWorld();
            scenario.setUp?.(world);
            const thief = {
                id: "0a",
                snapshot: "quorate recover",
                holder: "bob@laptop pid 1 run x",
                since: "2026-01-01T00:00:00Z",
            };
            let claims = 0;
            const { code, error } = await world.process({}, (cluster, options, io) => {
                const { claim } = cluster.recovery.restore;
                cluster.recovery.restore.claim = async (host, ...rest) => {
                    const ours = await claim(host, ...rest);
                    world.host(host).lock = thief;
                    claims++;
                    return ours;
                };
                return run(scenario.job(cluster, world.members), sessionOf(options, io));
            });
            assert.deepEqual([code, world.changes], [75, []], error);
            assert.match(error, /the lock was lost: bob@laptop pid 1 run x has it now/);
            assert.equal(world.locks.length, claims);
        });
    }
});

describe("an action on the hosts that is killed at each of its changes @simulation", function () {
    this.timeout(0);

    for (const scenario of SCENARIOS)
        for (const [topology, inventory] of Object.entries(clustersOf(scenario))) {
            const name = `${scenario.action.name}${scenario.variant ?? ""}, ${topology} etcd`;
            const job = (world: EtcdWorld) => (cluster: SshCluster) => scenario.job(cluster, world.members);

            async function afterEachKill(test: (world: EtcdWorld) => Promise<void>): Promise<void> {
                for (const isMade of [false, true])
                    for (let change = 0; ; change++) {
                        const world = new EtcdWorld(inventory);
                        scenario.setUp?.(world);
                        const { wasKilled, code, error } = await world.run(job(world), {
                            killedAt: { change, isMade },
                        });
                        if (!wasKilled) {
                            assert.equal(code, 0, error);
                            assertDone(world, scenario);
                            break;
                        }
                        const done = world.changes.join(", ");
                        await test(world).catch((cause: Error) => {
                            throw new Error(`killed at ${change} (${isMade}) after ${done}: ${cause.message}`, {
                                cause,
                            });
                        });
                    }
            }

            /**
             * Finishes a killed command. One that was killed before its first lock, or after its last release, has
             * nothing to finish.
             */
            async function finish(world: EtcdWorld, next: () => ReturnType<EtcdWorld["run"]>): Promise<void> {
                if (world.locks.length === 0 && world.changes.length === 0) return;
                if (world.locks.length > 0) {
                    const { code, error } = await next();
                    assert.equal(code, 0, error);
                }
                assertDone(world, scenario);
            }

            it(`is finished by the same command: ${name}`, () =>
                afterEachKill((world) => finish(world, () => world.run(job(world)))));

            it(`is finished by resume: ${name}`, () =>
                afterEachKill((world) => finish(world, () => world.continue("resume", WITH_KEY))));

            it(`is rolled back or finished by abort, or abort advises resuming: ${name}`, () =>
                afterEachKill(async (world) => {
                    if (world.locks.length === 0) return;
                    const { code, error } = await world.continue("abort");
                    if (code === 4) {
                        assert.match(error, /`quorate resume`/);
                        return finish(world, () => world.continue("resume"));
                    }
                    assert.equal(code, 0, error);
                    assert.deepEqual([world.locks, world.violations], [[], []]);
                    assert.deepEqual(
                        [...world.apiDrained].filter((host) => world.host(host).isReachable),
                        [],
                    );
                    if (scenario.action === RESTORE) world.assertHealthy("own");
                    if (scenario.action === REPLACE) world.assertHealthy("own");
                }));

            eachSeed(`is finished however often it is killed and its commands fail: ${name}`, 30, async (seed) => {
                const rng = random(seed);
                const world = new EtcdWorld(inventory);
                scenario.setUp?.(world);
                for (let attempt = 0; world.locks.length > 0 || !scenario.isDone(world); attempt++) {
                    assert.ok(attempt < 12, `it does not finish: ${world.changes.join(", ")}`);
                    const isCalm = attempt >= 8;
                    const faultPlan: EtcdFaultPlan = {
                        ...WITH_KEY,
                        ...(!isCalm && { killedAt: { change: rng.between(0, 30), isMade: rng.chance(0.5) } }),
                        before(change) {
                            // These failures are warnings or leave the rest to a rolling renewal; other tests cover them.
                            const isRenewing = world.changes.some((made) => made.startsWith("renewInPlace"));
                            const mayFail = !isRenewing && !/^(setApi|rollBackData|renewInPlace)/.test(change);
                            if (!isCalm && mayFail && rng.chance(0.04)) throw new Error("connection reset");
                        },
                    };
                    await (world.locks.length > 0 && rng.chance(0.5)
                        ? world.continue("resume", faultPlan)
                        : world.run(job(world), faultPlan));
                }
                assertDone(world, scenario);
            });
        }
});

describe("a rollback of a restore that is killed at each of its changes @simulation", () => {
    for (const [topology, inventory] of Object.entries(TOPOLOGIES))
        for (const moment of [/^stop /, /^exchangeData \w+2/, /^startEtcd/])
            it(`is finished by the next abort: ${topology} etcd, restore killed at ${moment}`, async () => {
                for (let change = 0, wasKilled = true; wasKilled; change++) {
                    const world = new EtcdWorld(inventory);
                    await killAt(world, (cluster) => restoreJob(cluster, SNAPSHOT, { identities: "key" }), moment);
                    ({ wasKilled } = await world.continue("abort", { killedAt: { change, isMade: true } }));
                    if (world.locks.length > 0)
                        assert.equal((await world.continue(change % 2 ? "abort" : "resume")).error, "");
                    world.assertHealthy("own");
                }
            });

    for (const [topology, inventory] of Object.entries(TOPOLOGIES))
        it(`is finished by the same command if the failed restore was of another cluster: ${topology} etcd`, async () => {
            const job = (cluster) => restoreJob(cluster, SNAPSHOT, { identities: "key", fromCluster: "sample" });
            for (let change = 0, wasKilled = true; wasKilled; change++) {
                const world = new EtcdWorld(inventory);
                world.founding = "another";
                const faultPlan = { ...failing(/^writeOwnObjects/), killedAt: { change, isMade: true } };
                ({ wasKilled } = await world.run(job, faultPlan));
                assert.equal((await world.run(job)).error, "");
                world.assertHealthy("snapshot");
            }
        });
});
