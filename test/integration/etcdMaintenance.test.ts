import assert from "node:assert/strict";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { until } from "../../lab/wait";
import { compactJob, defragJob } from "../../maintenance/actions/etcd/defrag";
import { moveLeaderJob } from "../../maintenance/actions/etcd/members";
import { repairJob } from "../../maintenance/actions/etcd/repair";
import { EXIT } from "../../maintenance/base/exitCodes";
import { InterruptedError, LockHeldError, RefusedError } from "../../maintenance/base/errors";
import type { Io } from "../../maintenance/base/io";
import { machineName } from "../../maintenance/base/machineName";
import { checkEtcd } from "../../maintenance/cli/commands/runEtcdCheck";
import { listMembers } from "../../maintenance/cli/commands/runEtcdMembers";
import { Duration } from "../../model/duration";
import { loopbackEtcd } from "../contract/maintenance/loopbackEtcd";
import { debianEtcdTools, etcdTools } from "../contract/steps/etcdTools";
import { freePort } from "../contract/steps/freePort";
import { runJob, sshCluster } from "../contract/steps/runOnHosts";
import { fakeIo } from "../fakes/fakeIo";
import { storedLease } from "../fakes/storedLease";

const QUOTA = 6 * 2 ** 20;
const HOSTS = ["cp1", "cp2", "cp3"];
const CLAIM = "/var/lib/quorate/restore";
const OPTIONS = { cwd: "/", json: false, timeout: Duration.seconds(60) };

for (const [title, installer, tools] of [
    ["etcd", undefined, etcdTools],
    ["kubeadm's etcd 3.6", "kubeadm", etcdTools],
    ["Kubespray's etcd 3.5", "kubespray", debianEtcdTools],
] as const) {
    describe(`the maintenance of ${title}`, function () {
        this.timeout(20 * 60_000);
        cases(loopbackEtcd(QUOTA, installer, tools), installer);
    });
}

function cases(etcd: ReturnType<typeof loopbackEtcd>, installer: string | undefined): void {
    const large = Buffer.alloc(500_000, "x");
    const put = (key: string, value: string | Buffer = large, name = "cp1") =>
        etcd().etcdctl(name, ["put", key], value);

    // Only another installer's API servers can have an --etcd-prefix.
    const root = installer === "kubeadm" ? "/clusters/prod" : "/registry";
    beforeEach(() => {
        // cp1 has lost its manifest.
        for (const name of installer === undefined ? [] : ["cp2", "cp3"]) {
            const manifests = etcd().at(name, "/etc/kubernetes/manifests");
            mkdirSync(manifests, { recursive: true });
            writeFileSync(
                `${manifests}/kube-apiserver.yaml`,
                `    - --etcd-servers=https://127.0.0.1:2379\n    - --etcd-prefix=${root}\n`,
            );
        }
    });

    async function runCommand(command: (io: Io) => Promise<number>, change: Partial<Io> = {}) {
        const { io, printed } = fakeIo(change);
        return { code: await command(io), ...printed() };
    }
    const ssh = () => sshCluster(etcd().cluster.remote, etcd().cluster.inventory);
    const repair = (change?: Partial<Io>) => runJob(repairJob(ssh()), {}, change);
    const defrag = ({ force = false, dryRun = false }) => runJob(defragJob(ssh(), { force }), { dryRun });
    const compact = () => runJob(compactJob(ssh(), { keep: Duration.parse("2m") }));

    /** Writes until etcd refuses. */
    function fill(write: (count: number) => void): void {
        assert.throws(() => {
            for (let count = 0; count < 100; count++) write(count);
        }, /database space exceeded/);
    }

    /** Writes batches of 10 kB Events, and smaller batches near the quota, so that almost no space is left. */
    function putEvents(count: number): void {
        const events = Array.from({ length: count < 4 ? 100 : 10 }, (_, index) => `${count}-${index}`);
        const puts = events.map((name) => `put ${root}/events/default/${name} ${"x".repeat(10_000)}\n`);
        etcd().etcdctl("cp1", ["txn"], `\n${puts.join("")}\n\n`);
    }

    it("defragments one member at a time, the leader last, and reports the space that each has freed", async () => {
        for (let count = 0; count < 6; count++) put("/registry/configmaps/default/a", large.subarray(0, 250_000));
        const leader = HOSTS.find((name) => {
            const [first] = JSON.parse(etcd().etcdctl(name, ["endpoint", "status", "-w", "json"])) as [
                { Status: { leader: number; header: { member_id: number } } },
            ];
            return first.Status.leader === first.Status.header.member_id;
        });
        etcd().etcdctl("cp1", ["compact", "7", "--physical"]);

        const left = await defrag({});
        assert.deepEqual(
            [left.code, left.out],
            [EXIT.ok, "no database has much free space; --force defragments all\n"],
        );
        const planned = await defrag({ force: true, dryRun: true });
        assert.match(planned.out, /^(would defragment cp\d: \d\.\d MiB of \d\.\d MiB are free\n){3}API requests wait /);

        const { code, out } = await defrag({ force: true });
        assert.equal(code, EXIT.ok);
        assert.match(out, /^(cp\d: from [1-9]\.\d MiB to 0\.\d MiB, [1-9]\.\d MiB freed\n){3}$/);
        assert.equal(out.trim().split("\n").at(-1)?.slice(0, 3), leader);
        HOSTS.forEach((name) => assert.throws(() => readFileSync(etcd().at(name, CLAIM))));
    });

    it("compacts revisions that are older than watches may need", async () => {
        const key = `${root}/leases/kube-system/kube-controller-manager`;
        for (let minute = 0; minute < 10; minute++) {
            put(key, storedLease(new Date(Date.UTC(2026, 0, 1, 0, minute))));
            put("/registry/pods/default/a", `${minute}`);
        }
        const { code, out } = await compact();
        assert.equal(code, EXIT.ok);
        // Revision 2 belongs to minute 0, and each minute has two. The second revision of minute 7 may be too recent.
        assert.match(out, /^etcd is compacted to revision 16; /);
        assert.throws(() => etcd().etcdctl("cp2", ["get", key, "--rev=15"]), /has been compacted/);
        assert.equal(
            etcd().etcdctl("cp2", ["get", "/registry/pods/default/a", "--rev=16", "--print-value-only"]),
            "6\n",
        );
        const again = await compact();
        assert.equal(again.code, EXIT.ok);
    });

    it("finds the member in whose database a byte has changed", async () => {
        put("/registry/configmaps/default/a", "a value like no other");
        const same = await runCommand((io) => checkEtcd(etcd().cluster, OPTIONS, io));
        assert.deepEqual([same.code, same.out], [EXIT.ok, "3 of 3 members have the same data at revision 2\n"]);

        // Until then, the value may be only in the write-ahead log.
        etcd().etcdctl("cp2", ["defrag"]);
        const start = await etcd().stopMember("cp2");
        const database = etcd().at("cp2", "/var/lib/etcd/member/snap/db");
        const bytes = readFileSync(database, "latin1");
        assert.ok(bytes.includes("like no other"));
        writeFileSync(database, bytes.replaceAll("like no other", "like no othes"), "latin1");
        await start();
        const { code, out } = await runCommand((io) => checkEtcd(etcd().cluster, OPTIONS, io));
        assert.equal(code, EXIT.unhealthy);
        assert.match(out, /^cp2: its etcd member has different data from most .*\n$/);
        assert.match(out, /`quorate etcd replace cp2 --even-healthy`/);
    });

    it("restores writes after the quota was reached, also after an interruption", async () => {
        fill(() => put("/registry/configmaps/default/a"));
        await assert.rejects(repair({ onInterrupt: (stop) => stop() }), InterruptedError);
        assert.throws(() => put("/b", "b"), /database space exceeded/);
        const { code, out } = await repair();
        assert.equal(code, EXIT.ok);
        assert.match(out, /^(cp\d: from \S+ MiB to \S+ MiB, \S+ MiB freed\n){3}etcd accepts writes again\n$/);
        HOSTS.forEach((name) => put("/b", "b", name));
        assert.equal((await repair()).out, "etcd has no alarm, and nothing was changed\n");
    });

    it("reports what fills the databases if they would be full again immediately, and continues once that is deleted", async () => {
        fill(putEvents);
        await assert.rejects(repair(), (error) => {
            assert.ok(error instanceof RefusedError);
            assert.match(error.message, /full again at once; most of it: \d{3} events with about \d\.\d MiB; delete/);
            return true;
        });
        etcd().etcdctl("cp1", ["del", `${root}/events/`, "--prefix"]);
        assert.equal((await repair()).code, EXIT.ok);
        put("/b", "b");
    });

    it("transfers leadership", async () => {
        const { membership } = ssh().recovery;
        const [next] = (await membership.leadership()).successors;
        assert.equal((await runJob(moveLeaderJob(ssh(), next))).code, EXIT.ok);
        assert.equal((await membership.leadership()).leader, next);
    });

    // The remaining cases depend on neither the version nor the layout.
    if (installer !== undefined) return;

    it("lists a voter that never started", async () => {
        const add = ["member", "add", "fourth", `--peer-urls=http://127.0.0.24:${await freePort()}`];
        // etcd refuses a new member until all others have been connected for 5 s.
        await until({
            what: "a new member",
            deadlineMs: 60_000,
            satisfied: (text) => text.includes("added to"),
            describe: String,
            observe: () =>
                Promise.resolve()
                    .then(() => etcd().etcdctl("cp1", add))
                    .catch(String),
        });
        const { out } = await runCommand((io) => listMembers(etcd().cluster, { ...OPTIONS, json: true }, io));
        assert.deepEqual(
            JSON.parse(out).members.map(({ role, healthy }) => healthy || role),
            [true, true, true, "unstarted"],
        );
    });

    it("gives advice about a member that is down, and changes nothing", async () => {
        await etcd().stopMember("cp2");
        await assert.rejects(repair(), (error) => {
            assert.ok(error instanceof RefusedError);
            assert.match(error.message, /cp2: its etcd member fails .* run `quorate etcd replace cp2`/);
            return true;
        });
    });

    for (const when of ["before", "after"] as const) {
        it(`restores writes without a member that went down ${when} they were refused, and again if it comes back full`, async () => {
            // Writes that are lost with a leader would fail for another reason than the quota.
            await ssh().recovery.etcd.moveLeaderAway("cp2");
            if (when === "after") fill(() => put("/registry/configmaps/default/a"));
            const start = await etcd().stopMember("cp2");
            fill(() => put("/registry/configmaps/default/a"));
            const { code, out } = await repair();
            assert.equal(code, EXIT.ok);
            assert.match(out, /cp2 did not respond, .* run `quorate etcd repair` again\n/);
            put("/b", "b");
            await start();
            try {
                put("/b", large, "cp2");
            } catch (error) {
                // Whether it is full depends on how etcd has batched what it wrote.
                assert.match(String(error), /database space exceeded/);
                assert.match((await repair()).out, /^cp2: .* freed\n(.*\n)*etcd accepts writes again\n$/m);
                put("/b", large, "cp2");
            }
        });
    }

    it("leaves members alone while another run maintains etcd, and takes over from a dead process", async () => {
        const claimBy = (pid: number) => {
            const holder = `ann@${machineName()} pid ${pid} run etcd-0a`;
            const claim = { id: "0a", snapshot: "quorate etcd defrag", holder, since: "2026-01-01T00:00:00.000Z" };
            HOSTS.forEach((name) => etcd().write(name, CLAIM, JSON.stringify(claim)));
        };
        claimBy(process.ppid);
        await assert.rejects(defrag({ force: true }), LockHeldError);
        claimBy(2 ** 22 + 1);
        assert.equal((await defrag({ force: true })).code, EXIT.ok);
    });
}
