import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { defragJob } from "../../../../../maintenance/actions/etcd/defrag";
import { moveLeaderJob, replaceJob } from "../../../../../maintenance/actions/etcd/members";
import { recoverJob } from "../../../../../maintenance/actions/recover/recover";
import { restoreJob } from "../../../../../maintenance/actions/restore/restore";
import { machineName } from "../../../../../maintenance/base/machineName";
import { unlockRun } from "../../../../../maintenance/cli/commands/runResume";
import { rebootCluster } from "../../../../../maintenance/cli/session";
import type { SshCluster } from "../../../../../maintenance/engine/session";
import { fakeIo } from "../../../../fakes/fakeIo";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { REBOOT_W1 } from "../../actions/reboot/sampleRebootOptions";
import { simCluster } from "../../cli/simExecution";
import { EtcdWorld, failing, KEY_FILE, killAt, SNAPSHOT } from "../simulation/etcdWorld";
import { random } from "../simulation/random";
import { simPorts } from "../simulation/simPorts";
import { idleWorld } from "../simulation/world";

const restore = (cluster: SshCluster) => restoreJob(cluster, SNAPSHOT, { identities: "key" });
const replace = (host: string) => (cluster: SshCluster) => replaceJob(cluster, host, { evenHealthy: true });
const lockOf = (holder: string, snapshot = SNAPSHOT) => ({ id: "0a", snapshot, holder, since: "2026-11-28T10:00:00Z" });
const ELSEWHERE = "bob@laptop pid 12 run restore-0a";

describe("the host lock", () => {
    let world: EtcdWorld;
    beforeEach(() => (world = new EtcdWorld()));
    const holders = () => [...world.hosts.values()].map(({ lock }) => lock?.holder);

    it("is withdrawn from all hosts if one host fails to take it", async () => {
        assert.match((await world.run(restore, failing(/^claim cp3/))).error, /it failed/);
        assert.deepEqual([world.locks, world.changes], [[], []]);
    });

    it("returns to the interrupted command in that case, because its data is on the hosts", async () => {
        await killAt(world, restore, /^stop /);
        const before = holders();
        await world.run(restore, failing(/^claim cp3/));
        assert.deepEqual(holders(), before);
    });

    it("stays with a concurrent command that took it over first", async () => {
        await killAt(world, restore, /^stop /);
        const [dead] = holders();
        const before = () => ["cp2", "cp3"].forEach((host) => (world.host(host).lock = lockOf(ELSEWHERE)));
        assert.equal((await world.run(restore, { before })).code, 75);
        assert.deepEqual(holders(), [dead, ELSEWHERE, ELSEWHERE]);
    });

    it("never lets two replacements that start concurrently stop two members", async () => {
        const outcomes = await Promise.all([world.run(replace("cp1")), world.run(replace("cp2"))]);
        assert.ok(outcomes.some(({ code }) => code === 75));
        assert.ok(world.changes.filter((change) => change.startsWith("stop")).length < 2);
        world.assertHealthy("own");
    });

    it("is released when a member has died between the plan and the gate", async () => {
        const before = (change: string) => void (change.startsWith("claim") && (world.host("cp3").etcdRuns = false));
        const { code, error } = await world.run(replace("cp1"), { before });
        assert.deepEqual([code, world.changes, world.locks], [4, [], []], error);
    });

    it("of another machine is taken over only with --take-over", async () => {
        for (const host of world.hosts.values()) host.lock = lockOf(ELSEWHERE);
        const { code, error } = await world.run(restore);
        assert.deepEqual([code, /`quorate resume --take-over`/.test(error)], [75, true]);
        assert.equal((await world.continue("resume", { options: { takeOver: true, key: KEY_FILE } })).code, 0);
        world.assertHealthy("snapshot");
    });

    it("of an interrupted replacement stays while a member command unblocks that", async () => {
        await killAt(world, replace("cp2"), /^removeMember/);
        assert.equal((await world.run((cluster) => moveLeaderJob(cluster, "cp3"))).code, 0);
        assert.deepEqual([world.leader, world.locks], ["cp3", ["quorate etcd replace cp2"]]);
    });

    it("of the run that --run names is the only one that abort and resume touch", async () => {
        await killAt(world, replace("cp2"), /^removeMember/);
        world.host("cp1").lock = lockOf(ELSEWHERE, "quorate etcd move-leader cp3");
        const options = { run: "restore-0a", takeOver: true };
        const changes = [...world.changes];
        assert.equal((await world.continue("abort", { options })).error, "");
        assert.deepEqual([world.changes, world.locks], [changes, ["quorate etcd replace cp2"]]);
        world.host("cp1").lock = lockOf(ELSEWHERE, "quorate etcd move-leader cp3");
        assert.equal((await world.continue("resume", { options })).code, 0);
        assert.deepEqual([world.leader, world.locks], ["cp3", ["quorate etcd replace cp2"]]);
    });

    it("of a replacement that was killed on another machine does not block a member command", async () => {
        world.host("cp2").lock = lockOf(ELSEWHERE, "quorate etcd replace cp2");
        assert.equal((await world.run((cluster) => moveLeaderJob(cluster, "cp3"))).code, 0);
    });

    for (const [name, job, lost] of [
        ["recovery", (cluster: SshCluster) => recoverJob(cluster, { gone: [] }), ["cp1", "cp3"]],
        ["restore", restore, []],
    ] as const)
        it(`of a killed defragmentation does not block a ${name}, which undrains its API server`, async () => {
            await killAt(world, (cluster) => defragJob(cluster, { force: true }), /^defragment cp2/);
            world.lose(...lost);
            assert.equal((await world.run(job)).code, 0);
            assert.deepEqual([...world.apiDrained], lost);
        });

    it("of a compaction that does not name its retention is released without compacting", async () => {
        for (const host of world.hosts.values()) host.lock = lockOf(ELSEWHERE, "quorate etcd compact");
        assert.equal((await world.continue("resume", { options: { takeOver: true } })).code, 0);
        assert.deepEqual([world.changes, world.locks], [[], []]);
    });

    it("outlasts failed reads of its only host", async () => {
        let failures = 0;
        const job = (cluster: SshCluster) => {
            const { restore: hosts } = cluster.recovery;
            const storedState = (host: string) =>
                world.changes.length > 0 && failures++ < 3
                    ? Promise.reject(new Error("no SSH"))
                    : hosts.storedState(host);
            return replace("cp2")({
                ...cluster,
                recovery: { ...cluster.recovery, restore: { ...hosts, storedState } },
            });
        };
        const { code, error } = await world.run(job);
        assert.deepEqual([code, failures > 3], [0, true], error);
    });

    it("is released by quorate unlock, but not from a running process of this machine", async () => {
        const unlockWith = (holder: string) => {
            for (const host of world.hosts.values()) host.lock = lockOf(holder);
            return world.process({}, (cluster, _, io) => unlockRun(cluster, "restore-0a", io));
        };
        assert.equal((await unlockWith(`ann@${machineName()} pid ${process.ppid} run restore-0a`)).code, 4);
        assert.equal(world.locks.length, 3);
        assert.match((await unlockWith(ELSEWHERE)).out, /the lock was taken from bob@laptop/);
        assert.deepEqual(world.locks, []);
    });

    describe("and a rolling run", () => {
        let home: string;
        beforeEach(() => (home = mkdtempSync(join(tmpdir(), "state-"))));
        afterEach(() => rmSync(home, { recursive: true }));

        function rollingRun() {
            const hosts = idleWorld(sampleInventory());
            const ports = simPorts(hosts, random(1), () => undefined);
            ports.hosts.hostLock = (name) => Promise.resolve(world.host(name).lock);
            const { io } = fakeIo({ environment: { XDG_STATE_HOME: home } });
            return { hosts, ports, io, reboot: () => rebootCluster(simCluster(hosts, ports), REBOOT_W1, io) };
        }

        it("refuses a reboot, and names the command that finishes the restore", async () => {
            await killAt(world, restore, /^settle/);
            const { hosts, reboot } = rollingRun();
            await assert.rejects(
                reboot(),
                /`quorate restore sample-\S+` was interrupted: finish it with `quorate resume`/,
            );
            assert.deepEqual([hosts.lease, hosts.hosts.get("w1")!.boots], [undefined, 0]);
        });

        it("stops a reboot at its next gate", async () => {
            const { hosts, ports, reboot } = rollingRun();
            const { create } = ports.lease;
            ports.lease.create = (record) => ((world.host("cp2").lock = lockOf(ELSEWHERE)), create(record));
            assert.equal(await reboot(), 4);
            assert.equal(hosts.hosts.get("w1")!.boots, 0);
        });

        it("makes resume finish the restore, not an older stopped reboot", async () => {
            const { hosts, io, reboot } = rollingRun();
            hosts.hosts.get("w1")!.trouble = "never-back";
            await assert.rejects(reboot(), /failed in phase reboot/);
            await killAt(world, restore, /^settle/);
            assert.equal((await world.continue("resume", { io: { environment: io.environment } })).code, 0);
            world.assertHealthy("snapshot");
        });
    });
});
