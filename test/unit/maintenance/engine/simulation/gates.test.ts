import assert from "node:assert/strict";
import { certsJob } from "../../../../../maintenance/actions/certs/certs";
import { REBOOT } from "../../../../../maintenance/actions/reboot/reboot";
import { UPGRADE } from "../../../../../maintenance/actions/upgrade/upgrade";
import { sessionOf } from "../../../../../maintenance/cli/session";
import { hostsIn } from "../../../../../maintenance/engine/journal/runState";
import { run } from "../../../../../maintenance/engine/run";
import { readSettings, writeSettings } from "../../../../../maintenance/phases/runSettings";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { OLD_RELEASE } from "../../../../fakes/sampleReleases";
import { runToCompletion, eachSeed } from "./drive";
import { rebooted, runGated } from "./gatedCluster";
import { assertAllBooted, assertNothingBroken, assertNothingLeft } from "./invariants";
import { random } from "./random";
import { Killed, openSession, planAll, SETTINGS } from "./simSession";
import { idleWorld, randomWorld } from "./world";

const RUNS = Math.ceil(Number(process.env.QUORATE_SIMULATIONS ?? 300) / 5);
const PODS = { name: "own", pods: { namespace: "batch" }, timeout: "1m" };
const ALERTS = { name: "alerts", alertmanager: { service: "monitoring/alertmanager:9093" }, timeout: "1m" };
const TWO = { host: ["w1", "w2"] };
const job = (node) => [{ name: "pod batch/report", node }];
const alert = (alertname = "DiskFull") => [{ name: `alert ${alertname}`, labels: { alertname } }];
const gatedWorld = () => idleWorld({ ...sampleInventory(), healthChecks: [PODS] });
const planOf = (...hosts) => ({
    steps: hosts.map((host) => ({ role: host.startsWith("w") ? "worker" : "control-plane", hosts: [host] })),
    skipped: [],
});

describe("a pod gate", () => {
    for (const [busy, maxParallelWorkers] of [
        ["w1", 1],
        ["w2", 3],
        ["cp2", 1],
    ])
        it(`defers only ${busy}, which runs a Job, with batches of ${maxParallelWorkers}`, async () => {
            const { code, world, text } = await runGated(PODS, () => job(busy), { host: [], maxParallelWorkers });
            assert.equal(code, 4, text);
            assert.deepEqual(rebooted(world), [...world.hosts.keys()].filter((name) => name !== busy).sort());
            assert.match(text, new RegExp(`defers ${busy} for pod batch/report; .*not rebooted: ${busy};`));
            assertNothingBroken(world);
            assertNothingLeft(world);
        });

    it("returns to the host when its Job finishes", async () => {
        let polls = 0;
        const blockers = (_, world) => (rebooted(world).includes("w2") && ++polls > 5 ? [] : job("w1"));
        const result = await runGated(PODS, blockers, TWO);
        assert.deepEqual([result.code, result.rebooted], [0, TWO.host]);
    });

    it("drains no node while it cannot be evaluated", async () => {
        const result = await runGated(PODS, () => Promise.reject(new Error("forbidden")), TWO);
        assert.deepEqual([result.code, result.rebooted], [4, []]);
        assert.match(
            result.text,
            /refused: gate own cannot be evaluated \(forbidden\): .*--ignore-gate own`; nothing was changed/,
        );
    });

    it("sees a Job that starts while the run waits for the cluster", async () => {
        const world = gatedWorld();
        const awaitNext = async () => void (world.blockers = () => job("w1"));
        const session = await openSession(world, random(1), [], { pid: 1, action: { ...REBOOT, awaitNext } });
        assert.deepEqual((await session.run(planOf("w1", "w2"))).left, ["w1"]);
    });

    it("sees a Job that starts between a kill and the resume", async () => {
        const [world, entries, plan] = [gatedWorld(), [], planOf("w1", "w2")];
        const faultPlan = { killedAfter: ({ phase }) => phase === "gate" };
        await assert.rejects((await openSession(world, random(1), entries, { pid: 1, faultPlan })).run(plan), Killed);
        world.blockers = () => job("w1");
        assert.deepEqual((await (await openSession(world, random(1), entries, { pid: 2 })).run(plan)).left, ["w1"]);
        assertNothingLeft(world);
    });

    it("finishes the host in progress before a deferred one after a kill", async () => {
        const [world, entries, plan] = [gatedWorld(), [], planOf("w1", "w2")];
        world.blockers = () => job("w1");
        const faultPlan = { killedAfter: ({ phase }) => phase === "gate-again" };
        await assert.rejects((await openSession(world, random(1), entries, { pid: 1, faultPlan })).run(plan), Killed);
        world.blockers = () => [];
        await (await openSession(world, random(1), entries, { pid: 2 })).run(plan);
        const done = entries.filter(({ kind, state }) => kind === "host" && state === "done");
        assert.deepEqual(
            done.map(({ host }) => host),
            ["w2", "w1"],
        );
    });

    for (const [from, busy, left] of [
        [OLD_RELEASE, "cp2", ["cp2", "cp3", "w1", "w2"]],
        [OLD_RELEASE, "w1", ["w1"]],
        [undefined, "cp2", ["cp2"]],
    ])
        it(`leaves ${left} for a Job on ${busy} in an upgrade of ${from ? "the release" : "packages"}`, async () => {
            const world = Object.assign(gatedWorld(), { blockers: () => job(busy) });
            const action = { ...REBOOT, gates: UPGRADE.gates, isOrdered: UPGRADE.isOrdered };
            const settings = { ...SETTINGS, upgrade: { hosts: { cp2: { from } } } };
            const session = await openSession(world, random(1), [], { pid: 1, action, settings });
            assert.deepEqual((await session.run(planOf("cp2", "cp3", "w1", "w2"))).left, left);
        });
});

describe("an alert gate", () => {
    const afterFirstBoot = (_, world) => (rebooted(world).length > 0 ? alert("Disk\x1b[2J") : []);

    it("lets the host in progress return to service, and blocks the next one", async () => {
        const { code, world, text } = await runGated(ALERTS, afterFirstBoot, TWO);
        assert.deepEqual([code, rebooted(world)], [4, ["w1"]]);
        assert.match(text, /gate alerts is blocked by alert Disk \[2J; .*--ignore-gate alerts/);
        assertNothingLeft(world);
    });

    it("waits for a server that the run has drained", async () => {
        let polls = 0;
        const blockers = (_, world) =>
            rebooted(world).length > 0 && ++polls < 5 ? Promise.reject(new Error("503")) : [];
        const { code, text } = await runGated(ALERTS, blockers, TWO);
        assert.equal(code, 0, text);
        assert.match(text, /waiting: gate alerts cannot be evaluated \(503\)/);
    });

    it("stops waiting when the window closes", async () => {
        const { now } = gatedWorld();
        const [start, end] = [now, now + 600_000].map((time) => new Date(time).toISOString().slice(11, 16));
        const options = { ...TWO, window: `Mon-Sun ${start}-${end} UTC` };
        const { code, world } = await runGated({ ...ALERTS, timeout: "1h" }, afterFirstBoot, options);
        assert.equal(code, 4);
        assert.ok(world.now < now + 700_000);
    });

    it("can be disabled, or ignored by name for one run", async () => {
        const codeOf = async (gate, options) => (await runGated(gate, () => alert(), options)).code;
        assert.equal(await codeOf(ALERTS, { dryRun: true }), 4);
        assert.equal(await codeOf({ ...ALERTS, enabled: false }, {}), 0);
        assert.equal(await codeOf(ALERTS, { ignoreGate: ["alerts"] }), 0);
        assert.equal(await codeOf(ALERTS, { ignoreGate: ["rook-ceph"] }), 2);
        assert.deepEqual(readSettings(writeSettings({ ...SETTINGS, ignoredGates: ["a"] })).ignoredGates, ["a"]);
    });

    it("blocks a certificate renewal, unless the alert is about certificates", async () => {
        const renew = (cluster, options, io) => run(certsJob(cluster, options, io), sessionOf(options, io));
        assert.equal((await runGated(ALERTS, () => alert(), {}, renew)).code, 4);
        assert.equal((await runGated(ALERTS, () => alert("KubeClientCertificateExpiration"), {}, renew)).code, 0);
    });
});

describe("a simulated reboot with Jobs and alerts @simulation", () => {
    eachSeed("reboots each host once, and evaluates alerts only between hosts", RUNS, async (seed) => {
        const [rng, entries, inProgress] = [random(seed), [], []];
        const world = randomWorld(rng);
        Object.assign(world, { inventory: { ...world.inventory, healthChecks: [PODS, ALERTS] } });
        const plan = await planAll(world, rng, 3);
        const jobEnds = [...world.hosts.keys()].map((node) => ({ node, at: world.now + rng.between(0, 400_000) }));
        world.blockers = ({ pods }) => {
            if (pods) return jobEnds.filter(({ at }) => at > world.now).flatMap(({ node }) => job(node));
            inProgress.push(...hostsIn(entries, ["away", "back"]));
            return rng.chance(0.3) ? alert() : [];
        };
        const faultPlans = () => ({ killedAt: { entry: rng.between(0, 120), written: rng.chance(0.5) } });
        await runToCompletion(world, rng, { plan, entries, faultPlans });
        assert.deepEqual(inProgress, []);
        assertNothingBroken(world);
        assertNothingLeft(world);
        assertAllBooted(world, plan);
    });
});
