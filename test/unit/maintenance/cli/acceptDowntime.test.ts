import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { REBOOT } from "../../../../maintenance/actions/reboot/reboot";
import { LockHeldError, LockLostError } from "../../../../maintenance/base/errors";
import { continueRun, workOnRun } from "../../../../maintenance/cli/commands/runResume";
import { rebootCluster, renewCerts, upgradeCluster } from "../../../../maintenance/cli/session";
import { holderText } from "../../../../maintenance/ports/runStore";
import { executePlan } from "../../../../maintenance/engine/execution";
import { runIds, runsFolder } from "../../../../maintenance/engine/journal/runFolder";
import { ownHolder } from "../../../../maintenance/engine/lock/lease";
import { RunLock } from "../../../../maintenance/engine/lock/runLock";
import { parseEvents } from "../../../../maintenance/probe/maintenanceEvents";
import { probeReport } from "../../../../maintenance/probe/probeReport";
import { runVerdict } from "../../../../maintenance/report/runVerdict";
import { Duration } from "../../../../model/duration";
import { fakeIo } from "../../../fakes/fakeIo";
import { OLD_RELEASE } from "../../../fakes/sampleReleases";
import { REBOOT_W1 } from "../actions/reboot/sampleRebootOptions";
import { ANN, BOB, setUp as lockInMemory } from "../engine/lock/lockInMemory";
import { isApiDown } from "../engine/simulation/apiOutage";
import { assertNothingBroken, assertNothingLeft } from "../engine/simulation/invariants";
import { random } from "../engine/simulation/random";
import { shapedWorld } from "../engine/simulation/shapedWorld";
import { simPorts } from "../engine/simulation/simPorts";
import { stage } from "../engine/simulation/simReleases";
import { openSession, planAll } from "../engine/simulation/simSession";
import { INGRESS, measurement, sample } from "../probe/probeSamples";
import { simCluster } from "./simExecution";

const ONE = "lb1 lb2 cp1* w1+ w2+";
const ALL = { ...REBOOT_W1, host: [] };
const ACCEPTED = { ...ALL, acceptDowntime: true };

describe("--accept-downtime", () => {
    let state: string;
    beforeEach(() => (state = mkdtempSync(join(tmpdir(), "state-"))));
    afterEach(() => rmSync(state, { recursive: true }));

    function setUp(shape: string) {
        const world = shapedWorld(shape);
        const ports = simPorts(world, random(1), () => undefined);
        const { io, printed } = fakeIo({ environment: { XDG_STATE_HOME: state } });
        const runs = runsFolder("sample", io.environment);
        const file = (name: string) => join(runs, runIds(runs)[0]!, name);
        return { world, ports, cluster: simCluster(world, ports), io, printed, file };
    }

    for (const [shape, down] of [
        [ONE, "the Kubernetes API is down while cp1 restarts, because it is the only control plane"],
        ["cp1* cp2* w1 w2", "the Kubernetes API is down while cp2 restarts, because etcd needs both members"],
        ["cp1 cp2 w1* w2 w3", "the Kubernetes API is down while w1 restarts, because it has the only etcd member"],
        ["lb1 cp1* cp2* cp3* w1 w2", "all traffic through 10.89.0.10 is down while lb1 restarts"],
        ["cp1* cp2* cp3* w1+ w2", "ingress through ingress-http is down while w1 restarts"],
        ["cp1*+", "every pod is down while cp1 restarts"],
    ] as const) {
        it(`is needed, and enough, to reboot ${shape}`, async () => {
            const { world, cluster, io, printed } = setUp(shape);
            await assert.rejects(rebootCluster(cluster, ALL, io), new RegExp(`${down}.*--accept-downtime`, "s"));
            assert.equal(await rebootCluster(cluster, { ...ACCEPTED, maxParallelWorkers: 2 }, io), 0);
            assert.match(printed().err, new RegExp(`Downtime:.*${down}`, "s"));
            assert.ok([...world.hosts.values()].every(({ boots }) => boots === 1));
            assertNothingBroken(world);
            assertNothingLeft(world);
        });
    }

    it("never batches a host whose reboot causes an outage", async () => {
        const { steps } = await planAll(shapedWorld("cp1 cp2 w1* w2 w3 w4"), random(1), 2);
        assert.deepEqual(
            steps.slice(0, 2).map(({ hosts }) => hosts.join()),
            ["w1", "w2,w3"],
        );
    });

    it("is needed for a renewal only if that restarts one of two members", async () => {
        const { cluster, io } = setUp("cp1* cp2 w1* w2");
        assert.equal(await renewCerts(cluster, { ...ALL, host: ["w1", "cp2"] }, io), 0);
        await assert.rejects(renewCerts(cluster, ALL, io), /down while cp1 restarts.*--accept-downtime/s);
        assert.equal(await renewCerts(cluster, ACCEPTED, io), 0);
    });

    for (const [shape, failed, host, reason] of [
        ["cp1* cp2* cp3*", "cp2", "cp1", /1 of 3 voters are healthy/],
        ["cp1* w1* w2*", "w2", "cp1", /1 of 3 voters are healthy/],
        ["cp1 cp2 e1* e2* e3*", "cp2", "cp1", /no API server would be available/],
        [ONE, "lb2", "lb1", /only load balancer that serves/],
    ] as const) {
        it(`does not excuse the failure of ${failed} in ${shape}`, async () => {
            const { world, cluster, io } = setUp(shape);
            world.hosts.get(failed)!.upAt = Infinity;
            await assert.rejects(rebootCluster(cluster, { ...ACCEPTED, host: [host] }, io), reason);
        });
    }

    it("is also required by the gate, for a cluster that has shrunk since the plan", async () => {
        const session = await openSession(shapedWorld(ONE), random(1), [], { pid: 1 });
        assert.equal((await session.run({ steps: [{ role: "control-plane", hosts: ["cp1"] }] })).kind, "refused");
    });

    it("excuses only API failures, from the reboot until the next host's gate has passed", async () => {
        const { cluster, io, file } = setUp(ONE);
        await rebootCluster(cluster, ACCEPTED, io);
        const events = parseEvents(readFileSync(file("events.ndjson"), "utf8"));
        const failing = (host: string, phase: string, { kind = "api-read", error = "timeout" } = {}) => {
            const { time } = events.phases.find((each) => each.host === host && each.phase === phase)!;
            const samples = [sample({ planned: time + 1, ok: false, kind, error })];
            const run = measurement(samples, {
                events,
                targets: [{ ...INGRESS, kind }],
                start: time,
                end: time + 5000,
            });
            return probeReport(run, {
                failed: 0,
                outage: Duration.seconds(1),
                minRate: 1,
                maxStall: Duration.seconds(1),
            });
        };
        assert.match(
            runVerdict(failing("cp1", "reboot")),
            /1 of 1 requests failed.*1 of them during the accepted downtime.*within budget, apart/s,
        );
        assert.equal(failing("lb2", "gate").verdict, "within budget");
        for (const report of [
            failing("cp1", "cordon"),
            failing("lb2", "reboot"),
            failing("cp1", "reboot", { kind: "ingress" }),
            failing("cp1", "node-back", { error: "lost" }),
        ])
            assert.equal(report.verdict, "over budget");
    });

    it("excuses no failure while packages are installed", async () => {
        const { world, io, file } = setUp(ONE);
        world.inventory.installer = "kubeadm";
        stage(world, OLD_RELEASE, OLD_RELEASE).hosts["cp1"]!.updates = ["openssl"];
        const cluster = simCluster(
            world,
            simPorts(world, random(1), () => undefined),
        );
        await upgradeCluster(cluster, { ...ACCEPTED, host: ["cp1"], packages: "all", reboot: "always" }, io);
        const { phases } = parseEvents(readFileSync(file("events.ndjson"), "utf8"));
        const downtimeOf = (name: string) => phases.find(({ phase }) => phase === name)!.downtime;
        assert.deepEqual([downtimeOf("install-packages"), downtimeOf("restart")], [undefined, ["api"]]);
    });

    describe("while the API is down", () => {
        async function stoppedInOutage() {
            const all = setUp(ONE);
            const cp1 = all.world.hosts.get("cp1")!;
            cp1.trouble = "never-back";
            await assert.rejects(rebootCluster(all.cluster, ACCEPTED, all.io), /cp1 did not come back/);
            cp1.upAt = cp1.readyAt = all.world.now + 30_000;
            return all;
        }

        for (const verb of ["resume", "abort"] as const) {
            it(`${verb} finishes the host and releases the Lease`, async () => {
                const { world, cluster, io, printed } = await stoppedInOutage();
                assert.equal(await continueRun(cluster, verb, ALL, io), 0);
                assert.deepEqual([world.hosts.get("cp1")!.boots, world.lease!.holder], [1, ""]);
                assert.doesNotMatch(printed().err, /pods still avoid/);
                assertNothingLeft(world);
            });
        }

        it("resume starts the prober before the next host", async () => {
            const { world, cluster, io } = await stoppedInOutage();
            const startProber = async () => {
                assert.ok(!isApiDown(world) && world.hosts.get("lb2")!.boots === 0);
                return { stop: async () => ({ code: 1, summary: "", report: "" }) };
            };
            const work = (execution) => executePlan({ ...execution, session: { ...execution.session, startProber } });
            assert.equal(await workOnRun(cluster, ALL, io, work), 5);
        });

        it("resume is refused unless the run's earlier processes are known to be dead", async () => {
            const { cluster, io, file } = await stoppedInOutage();
            assert.match(readFileSync(file("processes"), "utf8"), new RegExp(` pid ${process.pid} `));
            writeFileSync(file("processes"), `${holderText({ ...ownHolder("run"), pid: process.ppid })}\n`);
            await assert.rejects(continueRun(cluster, "resume", ALL, io), LockHeldError);
            writeFileSync(file("processes"), `${holderText(BOB)}\n`);
            await assert.rejects(continueRun(cluster, "resume", ALL, io), /lease.read: the API is down/);
        });

        it("resume survives a request that fails just before the API returns", async () => {
            const { store, options } = lockInMemory();
            store.failures = 1;
            await (await RunLock.acquire(options(ANN, { isInOutage: async () => store.failures > 0 }))).renew();
            assert.equal(store.record!.holder, holderText(ANN));
        });

        it("a host lock shows that this run did not cause the outage", async () => {
            const { world, ports } = await stoppedInOutage();
            const isOwn = () => REBOOT.downtime!.isApiDown({ inventory: world.inventory, ports });
            assert.equal(await isOwn(), true);
            ports.hosts.hostLock = async () => ({ holder: holderText(BOB) });
            assert.equal(await isOwn(), false);
        });

        it("the outage is not attributed to this run if no host is reachable", async () => {
            const { world, ports } = await stoppedInOutage();
            for (const query of ["unreadyApiServer", "hostLock", "bootId"])
                ports.hosts[query] = () => Promise.reject(new Error("no route to host"));
            assert.equal(await REBOOT.downtime!.isApiDown({ inventory: world.inventory, ports }), false);
        });

        for (const changes of [0, 1])
            it(`the Lease is checked as soon as the API is reachable, after ${changes} changes without it`, async () => {
                const { store, clock, options } = lockInMemory();
                await RunLock.acquire(options(BOB));
                store.failures = Infinity;
                const lock = await RunLock.acquire(options(ANN, { isInOutage: async () => store.failures > 0 }));
                if (changes > 0) await clock.pause(60_000).then(() => lock.guard(async () => undefined));
                store.failures = 0;
                await clock.pause(1000);
                await assert.rejects(
                    lock.guard(async () => undefined),
                    LockLostError,
                );
            });

        it("the lock lasts as long as the outage, and is lost if another run has the Lease afterwards", async () => {
            const { store, clock, options } = lockInMemory();
            await RunLock.acquire(options(BOB));
            store.failures = Infinity;
            const lock = await RunLock.acquire(options(ANN, { isInOutage: async () => store.failures > 0 }));
            await clock.pause(3_600_000);
            assert.equal(await lock.guard(async () => "changed"), "changed");
            store.failures = 0;
            await clock.pause(30_000);
            await assert.rejects(
                lock.guard(async () => "changed"),
                LockLostError,
            );
        });
    });
});
