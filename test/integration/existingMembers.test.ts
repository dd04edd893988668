import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { promoteJob, removeJob, replaceJob } from "../../maintenance/actions/etcd/members";
import { recoverJob } from "../../maintenance/actions/recover/recover";
import { restoreJob } from "../../maintenance/actions/restore/restore";
import { discoverWithoutApi } from "../../maintenance/discover/withoutApi";
import { Duration } from "../../model/duration";
import { debianEtcdTools } from "../contract/steps/etcdTools";
import { DATA, type ExistingMembers, existingMembers, NAMES } from "../contract/steps/existingMembers";
import { runJob, sshCluster } from "../contract/steps/runOnHosts";
import { ageKeys, snapshotTools } from "../contract/steps/snapshotHost";
import { fakeClock } from "../fakes/fakeClock";

const TIMEOUT_MS = 20 * 60_000;

const open = (cluster: ExistingMembers, inventory = cluster.inventory()) => sshCluster(cluster.remote, inventory);
const read = (cluster: ExistingMembers, host: string) => cluster.etcdctl(host, "get", "key", "--print-value-only");
const setAside = (cluster: ExistingMembers, host: string) =>
    readdirSync(cluster.host(host).at(DATA)).map((name) => name.replace(/-.*/, ""));

async function voters(cluster: ExistingMembers): Promise<string[]> {
    const { members } = await open(cluster).recovery.etcd.view();
    return members.flatMap(({ host, learner, unhealthy }) => (learner || unhealthy ? [] : host)).sort();
}

function discover({ remote }: ExistingMembers, address: string) {
    return discoverWithoutApi({ login: { remote, ssh: {}, destinations: {}, timeout: Duration.seconds(60) } }, [
        address,
    ]);
}

async function replacesFirstMember(cluster: ExistingMembers, originalFiles: unknown): Promise<void> {
    const { err } = await runJob(replaceJob(open(cluster), "cp1", { evenHealthy: false }));
    assert.match(err, /its old data is kept there as \/var\/data\/etcd\/replaced-/);
    assert.deepEqual([await read(cluster, "cp1"), await voters(cluster)], ["acknowledged", NAMES]);
    assert.deepEqual([setAside(cluster, "cp1"), cluster.filesInEtc()], [["member", "replaced"], originalFiles]);
}

describe("kubeadm's static pods, on hosts without etcdctl", function () {
    this.timeout(TIMEOUT_MS);
    const current = existingMembers("kubeadm", snapshotTools);

    it("replaces a wiped first member, and never takes the empty cluster that it has bootstrapped for the real one", async () => {
        const cluster = current();
        const originalFiles = cluster.filesInEtc();
        await open(cluster).recovery.membership.moveLeaderTo("cp2");
        await cluster.etcdctl("cp1", "put", "key", "acknowledged");
        // Without its peer port, the leader's messages cannot crash it.
        const manifest = "/etc/kubernetes/manifests/etcd.yaml";
        const written = cluster.host("cp1").moved(cluster.host("cp1").read(manifest));
        cluster.host("cp1").write(manifest, written.replace(/(listen-peer-urls=.*):\d+/, "$1:0"), 0o600);
        cluster.wipe("cp1");
        cluster.host("cp1").write(manifest, written, 0o600);
        assert.equal(await read(cluster, "cp1"), "");
        const ids = async (host: string) =>
            /"cluster_id":\d+/.exec(await cluster.etcdctl(host, "endpoint", "status", "-w", "json"))![0];
        assert.equal(await ids("cp1"), await ids("cp2"), "the cluster ID would tell them apart");

        const { recovery } = open(cluster);
        assert.deepEqual(await voters(cluster), ["cp2", "cp3"]);
        assert.equal((await recovery.membership.leadership()).leader, "cp2");
        assert.match(await recovery.unreadyApiServer("cp1"), /an empty cluster/);
        const withKey = cluster.inventory({ snapshots: { recipients: [ageKeys().recipient] } });
        await assert.rejects(
            open(cluster, withKey).recovery.snapshots.create("cp1", () => undefined),
            /an empty cluster/,
        );
        await assert.rejects(
            runJob(replaceJob(open(cluster), "cp2", { evenHealthy: true })),
            /the member cp1 is not a healthy voter/,
        );
        await replacesFirstMember(cluster, originalFiles);
    });
});

describe("kubeadm's static pods, with an image of etcd 3.5 that lacks etcdutl", function () {
    this.timeout(TIMEOUT_MS);
    const withoutEtcdutl = async () => new Map([...(await debianEtcdTools())].filter(([name]) => name !== "etcdutl"));
    const current = existingMembers("kubeadm", withoutEtcdutl);

    it("recovers from the survivor that discovery has read, and not from the first member's empty cluster", async () => {
        const cluster = current();
        const originalFiles = cluster.filesInEtc();
        await cluster.etcdctl("cp2", "put", "key", "acknowledged");
        for (const host of ["cp1", "cp2"]) cluster.kill(host);
        cluster.lose("cp3");
        cluster.wipe("cp1");
        assert.equal(await read(cluster, "cp1"), "");
        // After a restart without quorum, a member serves no client.
        cluster.boot("cp2");

        assert.match((await discover(cluster, "127.0.2.1")).warnings.join(), /^cp1 has lost its etcd data/);
        const { inventory, warnings } = await discover(cluster, "127.0.2.2");
        assert.match(warnings.join("\n"), /^etcd has a member on cp3, which cannot be read.*$/);
        const { err } = await runJob(recoverJob(open(cluster, inventory), { gone: [] }));
        assert.match(err, /etcd is recovered from cp2.*delete node --ignore-not-found cp3\n/s);

        for (const host of ["cp1", "cp2"]) assert.equal(await read(cluster, host), "acknowledged");
        assert.deepEqual(await voters(cluster), ["cp1", "cp2"]);
        assert.deepEqual([setAside(cluster, "cp2"), cluster.filesInEtc()], [["before", "member"], originalFiles]);
    });
});

describe("Kubespray's units, with etcd 3.5", function () {
    this.timeout(TIMEOUT_MS);
    const current = existingMembers("kubespray", () => snapshotTools().then(debianEtcdTools));

    it("replaces a member that has lost its data, and removes one whose host is lost", async () => {
        const cluster = current();
        const originalFiles = cluster.filesInEtc();
        await open(cluster).recovery.membership.moveLeaderTo("cp2");
        await cluster.etcdctl("cp1", "put", "key", "acknowledged");
        cluster.wipe("cp1");
        await replacesFirstMember(cluster, originalFiles);
        assert.match((await runJob(promoteJob(open(cluster), "cp1"))).err, /is a voting member already/);

        cluster.lose("cp3");
        // The clock skips the 15 s in which a slow member could come back.
        const { inventory, recovery } = open(cluster);
        await runJob(removeJob({ inventory, recovery: { ...recovery, clock: fakeClock() } }, "cp3"));
        assert.equal((await cluster.etcdctl("cp1", "member", "list")).split("\n").length, 2);
    });

    it("recovers from the survivor that discovery has read", async () => {
        const cluster = current();
        const originalFiles = cluster.filesInEtc();
        await cluster.etcdctl("cp2", "put", "key", "acknowledged");
        for (const host of ["cp1", "cp3"]) cluster.lose(host);
        const { inventory } = await discover(cluster, "127.0.2.2");
        assert.deepEqual(inventory.etcd.members.map(({ name }) => name).sort(), ["etcd1", "etcd2", "etcd3"]);
        await runJob(recoverJob(open(cluster, inventory), { gone: [] }));
        assert.deepEqual([await read(cluster, "cp2"), await voters(cluster)], ["acknowledged", ["cp2"]]);
        assert.deepEqual([setAside(cluster, "cp2"), cluster.filesInEtc()], [["before", "member"], originalFiles]);
    });

    it("restores a snapshot", async () => {
        const cluster = current();
        const originalFiles = cluster.filesInEtc();
        const { identity, recipient } = ageKeys();
        const inventory = cluster.inventory({ snapshots: { recipients: [recipient] } });
        const ports = sshCluster(cluster.remote, inventory, {
            settle: () => Promise.resolve({ nodes: NAMES, uids: {}, watch: '{"code":410}' }),
            restoreNodes: () => Promise.resolve(),
            waitForLeaders: () => Promise.resolve([]),
        });
        await cluster.etcdctl("cp1", "put", "key", "then");
        const name = await ports.recovery.snapshots.create("cp1", () => undefined);
        await cluster.etcdctl("cp1", "put", "key", "now");
        await runJob(restoreJob(ports, name, { identities: identity }));
        for (const host of NAMES)
            assert.deepEqual([await read(cluster, host), setAside(cluster, host)], ["then", ["before", "member"]]);
        assert.deepEqual(cluster.filesInEtc(), originalFiles);
    });
});
