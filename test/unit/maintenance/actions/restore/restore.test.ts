import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { defragJob } from "../../../../../maintenance/actions/etcd/defrag";
import { removeJob, replaceJob } from "../../../../../maintenance/actions/etcd/members";
import { restoreJob, undoRestoreJob } from "../../../../../maintenance/actions/restore/restore";
import { RemoteError, UnreachableError } from "../../../../../maintenance/adapters/ssh/remote";
import { runIds, runsFolder } from "../../../../../maintenance/engine/journal/runFolder";
import type { SshCluster } from "../../../../../maintenance/engine/session";
import { type EtcdFaultPlan, EtcdWorld, failing, killAt, SNAPSHOT } from "../../engine/simulation/etcdWorld";

const restore = (cluster: SshCluster) => restoreJob(cluster, SNAPSHOT, { identities: "key" });
const signalAt = (change: RegExp): EtcdFaultPlan => ({
    before: (title, signal) => void (change.test(title) && signal()),
});

describe("a restore", () => {
    let world: EtcdWorld;
    beforeEach(() => (world = new EtcdWorld()));

    it("prints one JSON document, and logs its phases in the run's directory", async () => {
        const home = mkdtempSync(join(tmpdir(), "state-"));
        try {
            const io = { environment: { XDG_STATE_HOME: home } };
            const { out } = await world.run(restore, { io, options: { json: true } });
            assert.deepEqual(Object.keys(JSON.parse(out)), ["snapshot", "id", "awaySeconds"]);
            const runs = runsFolder("sample", io.environment);
            assert.match(readFileSync(join(runs, runIds(runs)[0]!, "run.log"), "utf8"), /cluster: swap-data: /);
        } finally {
            rmSync(home, { recursive: true });
        }
    });

    for (const [isApiBroken, expected] of [
        [false, /Revoked users stay revoked[^]*finished, advanced or been deleted come back suspended/],
        [true, /The API is down, so[^]*get their access back[^]*Every Job that was running .* suspended/],
    ] as const)
        it(`says in its plan what happens to users and Jobs if the API is ${isApiBroken ? "down" : "up"}`, async () => {
            world.isApiBroken = isApiBroken;
            assert.match((await world.run(restore, { options: { dryRun: true } })).out, expected);
            assert.deepEqual(world.changes, []);
        });

    for (const [isKnown, expected] of [
        [true, /stay revoked: ann\n.*would repeat their work, and are suspended: shop\/a, shop\/b; /],
        [false, /not known, so all its users are back: ann; .*\n.*may have finished, and are suspended: shop\/a, /],
    ] as const)
        it(`names the users and Jobs, whose fate is ${isKnown ? "known" : "not known"}`, async () => {
            world.carried = { isKnown, users: ["ann"], jobs: ["shop/a", "shop/b"], unreadable: [] };
            assert.match((await world.run(restore)).err, expected);
        });

    it("is refused during a key rotation, unless the API is down", async () => {
        world.host("cp2").isRotating = true;
        assert.match((await world.run(restore)).error, /a key rotation is not finished/);
        world.assertHealthy("own");
        world.isApiBroken = true;
        assert.equal((await world.run(restore)).error, "");
        world.assertHealthy("snapshot");
    });

    it("is refused and unlocked when a host cannot stage the data", async () => {
        const { code, error } = await world.run(restore, failing(/^makeData cp2/, new Error("the disk is full")));
        assert.match(error, /the disk is full; no member was touched/);
        assert.equal(code, 4);
        world.assertHealthy("own");
    });

    for (const change of ["stop cp2", "exchangeData cp3", "writeOwnObjects cp1"])
        it(`is rolled back when this fails: ${change}`, async () => {
            world.founding = "another";
            let hasFailed = false;
            const before = (title: string) => {
                if (title === change && !hasFailed) throw ((hasFailed = true), new Error("no response"));
            };
            const job = (cluster: SshCluster) =>
                restoreJob(cluster, SNAPSHOT, { identities: "key", fromCluster: "sample" });
            const { code, err } = await world.run(job, { before });
            assert.deepEqual([code, /cluster: rolled back: no response/.test(err)], [1, true]);
            world.assertHealthy("own");
        });

    it("stops on a signal while it stages the data, but finishes on a later signal", async () => {
        assert.equal((await world.run(restore, signalAt(/^makeData/))).code, 130);
        world.assertHealthy("own");
        assert.equal((await world.run(restore, signalAt(/^stop /))).code, 0);
        world.assertHealthy("snapshot");
    });

    it("releases its lock when the verification fails", async () => {
        world.watchResponse = "nothing";
        assert.match((await world.run(restore)).error, /is restored and unlocked, but a watch from before/);
        assert.deepEqual(world.locks, []);
    });

    it("keeps its lock for one more attempt when the restored API refuses it, and no longer", async () => {
        const refusal = failing(/^settle/, new RemoteError("cp1", "kubectl failed", 1, "failed calling webhook"));
        assert.match(
            (await world.run(restore, refusal)).error,
            /failed calling webhook.*keeps its lock.*`quorate resume`/,
        );
        assert.equal(world.locks.length, 3);
        await world.continue("resume", failing(/^settle/, new UnreachableError("cp1", "no SSH")));
        assert.equal(world.locks.length, 3);
        assert.match(
            (await world.continue("resume", refusal)).error,
            /is restored and unlocked, but .*calling webhook/,
        );
        assert.deepEqual(world.locks, []);
    });

    it("names the command that works when hosts are lost or certificates have expired", async () => {
        world.host("cp1").hasExpired = true;
        assert.match(
            (await world.run(restore)).error,
            /refused: certificates of cp1 have expired; .*`quorate certs renew`/,
        );
        world.lose("cp2", "cp3");
        assert.match((await world.run(restore)).error, /refused: cp2: no SSH; cp3: no SSH; .*`quorate recover`/);
        assert.deepEqual([world.changes, world.locks], [[], []]);
    });

    it("is refused after an interrupted replacement, whose member its rollback would start without data", async () => {
        await killAt(world, (cluster) => replaceJob(cluster, "cp2", { evenHealthy: true }), /^removeMember/);
        const { code } = await world.run(restore, failing(/^makeData cp3/));
        assert.deepEqual([code, world.host("cp2").isHeld, world.locks], [4, true, ["quorate etcd replace cp2"]]);
    });

    it("from another cluster restarts one API server at a time without the other key, after rewriting the Secrets", async () => {
        world.founding = "another";
        await world.run((cluster) => restoreJob(cluster, SNAPSHOT, { identities: "key", fromCluster: "sample" }));
        const restarts = world.members.flatMap((host) => [`stopServer ${host}`, `removeKeys ${host}`, `start ${host}`]);
        assert.deepEqual(world.changes.slice(-10), ["renewSecrets cp1", ...restarts]);
    });

    it("gives the workloads' stacks this cluster's identifier only after another cluster's snapshot", async () => {
        world = new EtcdWorld({ ...world.inventory, foundingId: "0b" });
        assert.doesNotMatch((await world.run(restore)).out, /clusterIdentifier/);
        world.founding = "0a";
        const { out } = await world.run((cluster) =>
            restoreJob(cluster, SNAPSHOT, { identities: "key", fromCluster: "sample" }),
        );
        assert.match(out, /^ {2}pulumi stack export .*clusterIdentifier = "0b".* pulumi stack import /m);
    });

    for (const [when, secretsWithoutToken, warning] of [
        ["a Secret gets no new token", () => Promise.resolve(["team/robot"]), /team\/robot.*kube-controller-manager/],
        ["the tokens cannot be checked", () => Promise.reject(new RemoteError("cp1", "no SSH")), /token.*no SSH/],
    ] as const)
        it(`from another cluster succeeds with a warning when ${when}`, async () => {
            Object.assign(world, { founding: "another", secretsWithoutToken });
            const { code, err } = await world.run((cluster) =>
                restoreJob(cluster, SNAPSHOT, { identities: "key", fromCluster: "sample" }),
            );
            assert.deepEqual([code, world.locks], [0, []]);
            assert.match(err, warning);
        });

    for (const [when, componentsWithoutLeader, warning] of [
        ["the scheduler gets no leader", () => Promise.resolve(["kube-scheduler"]), /no leader yet for kube-scheduler/],
        ["the leaders cannot be checked", () => Promise.reject(new RemoteError("cp1", "no SSH")), /leader.*no SSH/],
    ] as const)
        it(`succeeds with a warning when ${when}`, async () => {
            Object.assign(world, { componentsWithoutLeader });
            const { code, err } = await world.run((cluster) => restoreJob(cluster, SNAPSHOT, { identities: "key" }));
            assert.deepEqual([code, world.locks], [0, []]);
            assert.match(err, warning);
        });

    describe("with v1.36.3 declared", () => {
        const onAllControlPlanes = (version: string) => ({ cp1: version, cp2: version, cp3: version });
        for (const [snapshot, running, expected] of [
            ["v1.36.3", onAllControlPlanes("1.36.3"), "accepted"],
            ["v1.35.4", onAllControlPlanes("1.36.3"), "accepted with a hint"],
            ["v1.36.1", onAllControlPlanes("1.36.3"), "accepted with a hint"],
            ["v1.34.3", onAllControlPlanes("1.36.3"), "refused"],
            ["v1.37.0", onAllControlPlanes("1.36.3"), "refused"],
            ["v1.35.4", onAllControlPlanes("1.35.4"), "accepted"],
            ["v1.34.3", onAllControlPlanes("1.35.4"), "accepted with a hint"],
            ["v1.36.3", onAllControlPlanes("1.35.4"), "refused"],
            ["v1.34.3", { ...onAllControlPlanes("1.35.4"), cp2: "1.36.3" }, "refused"],
            ["v1.35.4", { cp3: "1.35.4" }, "accepted"],
            ["v1.34.3", {}, "refused"],
        ] as const)
            it(`of ${snapshot} onto ${Object.values(running).join(", ") || "unknown versions"} is ${expected}`, async () => {
                Object.assign(world, { snapshotVersion: snapshot, kubernetes: running });
                const { code, out, error } = await world.run(restore);
                if (expected === "refused") {
                    assert.ok(error.includes(`it had Kubernetes ${snapshot}, this cluster has`), error);
                    assert.deepEqual([code, world.changes, world.locks], [4, [], []]);
                } else assert.deepEqual([code, out.includes("run `quorate upgrade`")], [0, expected !== "accepted"]);
            });
    });

    describe("that was interrupted", () => {
        it("is refused, and stays locked, when a host cannot stage the data", async () => {
            await killAt(world, restore, /^makeData/);
            assert.deepEqual([(await world.run(restore, failing(/^makeData/))).code, world.locks.length], [4, 3]);
        });

        it("needs the key only until every member has staged its data", async () => {
            await killAt(world, restore, /^makeData cp3/);
            const { code, error } = await world.continue("resume");
            assert.deepEqual([code, /--key: is missing.*`quorate abort`/.test(error)], [2, true]);
            await killAt(world, restore, /^keepNodes/);
            assert.equal((await world.continue("resume")).code, 0);
            world.assertHealthy("snapshot");
        });

        it("keeps its lock when it fails again, and finishes despite a signal", async () => {
            await killAt(world, restore, /^makeData cp3/);
            assert.match((await world.run(restore, failing(/^makeData/))).error, /keeps its lock.*`quorate abort`/);
            assert.equal(world.locks.length, 3);
            assert.equal((await world.run(restore, signalAt(/^makeData/))).code, 0);
            world.assertHealthy("snapshot");
        });

        it("does not stop a majority that has the new data, which may have served", async () => {
            await killAt(world, restore, /^exchangeData cp3/);
            for (const host of ["cp1", "cp2"]) Object.assign(world.host(host), { etcdRuns: true, apiRuns: true });
            assert.match(
                (await world.continue("abort")).error,
                /is serving already.*finish the restore with `quorate resume`/,
            );
            world.changes.length = 0;
            await world.continue("resume");
            assert.deepEqual(
                world.changes.filter((change) => change.startsWith("stop")),
                ["stop cp3"],
            );
            world.assertHealthy("snapshot");
        });

        it("is rolled back by --undo, without stopping anything if no data was swapped", async () => {
            await killAt(world, restore, /^keepNodes/);
            assert.equal((await world.run((cluster) => undoRestoreJob(cluster, {}))).code, 0);
            assert.ok(!world.changes.some((change) => change.startsWith("stop")));
            world.assertHealthy("own");
        });

        it("is rolled back and unlocked even if the previous data does not serve", async () => {
            for (const host of ["cp2", "cp3"]) Object.assign(world.host(host), { data: undefined, etcdRuns: false });
            await killAt(world, restore, /^exchangeData cp2/);
            const { code, err } = await world.continue("abort");
            assert.deepEqual([code, world.locks, /warning: cp1: not ready/.test(err)], [0, [], true]);
        });

        it("refuses another snapshot and every other change to etcd", async () => {
            await killAt(world, restore, /^startEtcd/);
            const other = await world.run((cluster) => restoreJob(cluster, "other", { identities: "key" }));
            assert.match(other.error, /`quorate restore sample-\S+` was interrupted; finish it with `quorate resume`/);
            assert.equal((await world.run((cluster) => defragJob(cluster, { force: true }))).code, 4);
            assert.equal((await world.run((cluster) => removeJob(cluster, "cp3"))).code, 4);
        });
    });
});
