import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { inspectSnapshot, type SnapshotInspection } from "../../maintenance/actions/restore/inspectSnapshot";
import { verifySnapshot } from "../../maintenance/cli/commands/snapshot/runSnapshotVerify";
import type { SnapshotCluster } from "../../maintenance/ports/findSnapshot";
import { restoreId } from "../../maintenance/ports/recoveryPorts";
import { openRestoreControl } from "../../maintenance/adapters/host/restoreControl";
import { openSnapshots } from "../../maintenance/adapters/host/snapshotProgram";
import type { Remote } from "../../maintenance/adapters/ssh/remote";
import { systemClock } from "../../maintenance/base/clock";
import { restorePlanText } from "../../maintenance/report/restoreText";
import { Duration } from "../../model/duration";
import { remoteTo } from "../contract/maintenance/remoteTo";
import { ageKeys, externalEtcd, snapshotHost } from "../contract/steps/snapshotHost";
import { DetachedHost } from "../fakes/detachedHost";
import { fakeIo } from "../fakes/fakeIo";
import { bashHost } from "../unit/steps/bashHost";

const DIRECTORY = "/var/backups/quorate";
const UID = "8f14e45f-ceea-467f-ab3c-1c0c5a2b7d11";
const ignore = () => undefined;

describe("a snapshot that is to be restored", function () {
    this.timeout(20 * 60_000);
    const host = bashHost();
    const member = snapshotHost(host);
    let directory: string;
    let cluster: SnapshotCluster;
    let name: string;
    beforeEach(() => {
        directory = mkdtempSync(path.join(os.tmpdir(), "quorate-key-"));
        member().etcdctl("put", "/registry/namespaces/default", `k8s v1 Namespace default ${UID}`);
        member().etcdctl("put", "/registry/pods/default/a", "{}");
        const recipient = newKey("right");
        const inventory = member().install((input) => (input.snapshots = { recipients: [recipient] }));
        cluster = { inventory, snapshots: openSnapshots(remote(), options(inventory)) };
        name = member().create();
    });
    afterEach(() => rmSync(directory, { recursive: true }));

    const options = (inventory: SnapshotCluster["inventory"]) => ({
        inventory,
        clock: systemClock,
        timeout: Duration.seconds(60),
    });
    const remote = () => remoteTo("cp1", host());
    const ports = () => openRestoreControl(remote(), options(cluster.inventory));
    const file = (ending: string) => host().at(`${DIRECTORY}/${name}${ending}`);

    function newKey(keyName: string): string {
        const { identity, recipient } = ageKeys();
        writeFileSync(path.join(directory, keyName), identity);
        return recipient;
    }
    const keyIn = (keyName: string) => readFileSync(path.join(directory, keyName), "utf8");
    const inspect = (key = "right") =>
        inspectSnapshot(cluster, ports(), { name, identities: keyIn(key), options: {}, hosts: ["cp1"] }, ignore);
    const restoreDataDirectory = ({ snapshot, place, identities }: SnapshotInspection, id = "0a") =>
        ports().makeData("cp1", { id, snapshot, place, identities, token: `restored-${id}`, fromOther: false }, ignore);
    const restoredRevision = (id = "0a") => {
        const database = host().at(`/var/lib/etcd/restored-${id}/member/snap/db`);
        const args = ["snapshot", "status", "-w", "json", database];
        const status = execFileSync(member().tool("etcdutl"), args, { encoding: "utf8" });
        return (JSON.parse(status) as { revision: number }).revision;
    };

    it("reports what would be lost", async () => {
        member().etcdctl("put", "/registry/pods/default/b", "{}");
        member().etcdctl("put", "/registry/configmaps/default/b", "{}");
        const { plan, uids } = await inspect();
        assert.equal(plan.changesLost, 2);
        assert.deepEqual(plan.objects, [
            { kind: "configmaps", before: 0, now: 1, newer: 1 },
            { kind: "pods", before: 1, now: 2, newer: 1 },
        ]);
        assert.deepEqual(uids, { default: UID });
    });

    it("becomes a data directory with much higher revisions, while the old member keeps running", async () => {
        await restoreDataDirectory(await inspect());
        await restoreDataDirectory(await inspect());
        member().etcdctl("put", "/registry/pods/default/b", "{}");
        assert.ok(restoredRevision("0a") >= 1_000_000_000);
    });

    it("gets higher revisions each time it is restored, whatever the cluster has written in between", async () => {
        const inspection = await inspect();
        const [first, later] = ["2026-11-28T10:00:00Z", "2026-11-28T10:01:00Z"].map((time) =>
            restoreId(new Date(time)),
        );
        await restoreDataDirectory(inspection, first);
        await restoreDataDirectory(inspection, later);
        assert.ok(restoredRevision(later) > restoredRevision(first) + 100_000);
    });

    it("can be created from a member's previous data, to undo a restore", async () => {
        cpSync(host().at("/var/lib/etcd/member"), host().at("/var/lib/etcd/before-0a"), { recursive: true });
        member().etcdctl("del", "/registry/namespaces/default");
        assert.ok((await ports().formerRevision("cp1", "0a")) > 1);
        assert.equal(await ports().formerRevision("cp1", "0b"), 0);
        name = await ports().snapshotOfFormer("cp1", "0a", ignore);
        assert.deepEqual((await inspect()).uids, { default: UID });
    });

    it("is decrypted on a control plane for members of external etcd", async () => {
        const recipient = newKey("right");
        const inventory = member().install((input) => {
            externalEtcd(input);
            input.snapshots = { recipients: [recipient] };
        });
        // One directory simulates both hosts.
        const both: Remote = {
            ...remote(),
            exec: (host, command, ...rest) =>
                remote().exec(
                    { ...host, name: "cp1" },
                    command.replaceAll("https://127.0.0.1:2379", member().url),
                    ...rest,
                ),
        };
        const sharedRemote = new DetachedHost(both);
        cluster = { inventory, snapshots: openSnapshots(sharedRemote, options(inventory)) };
        host().write("/etc/kubernetes/quorate/encryption.yaml", "- secretbox:\n  - name: one\n    secret: b25l\n");
        name = member().create();
        const ports = openRestoreControl(sharedRemote, options(inventory));
        member().etcdctl("put", "/registry/pods/default/b", "{}");
        const { snapshot, place, identities, plan, uids } = await inspectSnapshot(
            cluster,
            ports,
            { name, identities: keyIn("right"), options: {}, hosts: ["e3"] },
            ignore,
        );
        assert.deepEqual(
            [plan.changesLost, plan.objects, uids],
            [1, [{ kind: "pods", before: 1, now: 2, newer: 1 }], { default: UID }],
        );
        const source = { id: "0a", snapshot, place, identities, token: "restored-0a", fromOther: false };
        for (let time = 0; time < 2; time++) await ports.makeData("e3", source, ignore);
        assert.ok(restoredRevision("0a") >= 1_000_000_000);

        await ports.stageKeys("cp2", { ...source, id: "0b", fromOther: true }, ignore);
        const staged = "/var/lib/quorate/keys-0b";
        assert.match(host().read(staged), /secret: b25l[^]*secret: b25l/);
        assert.equal(host().run(`stat -c %a ${staged}`).stdout, "600\n");
        assert.equal(host().exists("/var/lib/quorate/database-0b"), false);

        // The data that a restore set aside on an etcd host becomes a snapshot on a control plane.
        cpSync(host().at("/var/lib/etcd/member"), host().at("/var/lib/etcd/before-0c"), { recursive: true });
        utimesSync(host().at("/var/lib/etcd/before-0c/snap/db"), 0, new Date("2026-01-02T03:04:05Z"));
        assert.ok((await ports.formerRevision("e3", "0c")) > 1);
        assert.match(await ports.snapshotOfFormer("e3", "0c", ignore), /-20260102T030405Z-cp1$/);
        assert.equal(host().exists("/var/lib/quorate/snapshots/uploads/previous/before-0c/snap/db"), false);
    });

    const damages: Readonly<Record<string, (bytes: Buffer) => Buffer>> = {
        "is empty": () => Buffer.alloc(0),
        "is truncated": (bytes) => bytes.subarray(0, bytes.length / 2),
        "has trailing bytes": (bytes) => Buffer.concat([bytes, Buffer.alloc(512)]),
        "has a flipped bit": (bytes) => {
            const changed = Buffer.from(bytes);
            changed[bytes.length - 100]! ^= 1;
            return changed;
        },
    };
    for (const [damage, change] of Object.entries(damages)) {
        it(`is refused when it ${damage}, also if that happens after the check`, async () => {
            const inspection = await inspect();
            writeFileSync(file(".tar.zst.age"), change(readFileSync(file(".tar.zst.age"))));
            // A file of another size does not belong to this snapshot.
            await assert.rejects(inspect(), /no snapshot was found|refused: cp1 has no intact copy/);
            await assert.rejects(restoreDataDirectory(inspection), /cannot be decrypted|has no age header/);
            assert.ok(!existsSync(host().at("/var/lib/etcd/restored-0a")));
        });
    }

    it("is refused with the wrong key", async () => {
        newKey("other");
        await assert.rejects(
            inspect("other"),
            /refused: .*no identity matched.*; pass --key with the secret key of age1/,
        );
    });

    it("is refused when it is of an earlier cluster of the same name", async () => {
        cluster = { ...cluster, inventory: { ...cluster.inventory, foundingId: "00ff" } };
        await assert.rejects(
            inspect(),
            /refused: it is of an earlier cluster named sample.* add --from-cluster sample/,
        );
    });

    describe("into a cluster that was recreated", () => {
        const keys = (...secrets: readonly string[]) =>
            [
                "kind: EncryptionConfiguration\nresources:\n  - resources: [secrets]\n    providers:\n      - secretbox:\n          keys:",
                ...secrets.map((secret) => `            - name: founding\n              secret: ${secret}`),
                "      - identity: {}\n",
            ].join("\n");
        const recreate = (change: Partial<SnapshotCluster["inventory"]> = {}) => {
            const inventory = { ...cluster.inventory, foundingId: "00ff", ...change };
            cluster = { inventory, snapshots: openSnapshots(remote(), options(inventory)) };
        };
        const lookFrom = (fromCluster: string) => {
            const given = { identities: keyIn("right"), options: { fromCluster } };
            return inspectSnapshot(cluster, ports(), { name, ...given, hosts: ["cp1"] }, ignore);
        };
        beforeEach(() => {
            host().write("/etc/kubernetes/quorate/encryption.yaml", keys("of-then"));
            name = member().create();
            host().write("/etc/kubernetes/quorate/encryption.yaml", keys("of-now"));
        });

        it("adds the key of its Secrets after the key that encrypts new writes", async () => {
            const { hosts } = cluster.inventory;
            recreate({ hosts: hosts.filter((each) => each.name !== "w1") });
            const { snapshot, place, identities, plan, other } = await lookFrom("sample");
            assert.deepEqual(other?.lostNodes, ["w1"]);
            const text = restorePlanText(plan, new Date());
            assert.match(text, /It is a snapshot of another cluster, sample\.[^]*w1 are gone/);
            assert.doesNotMatch(text, /changes since|newer/);
            const source = { id: "0a", snapshot, place, identities, token: "restored-0a", fromOther: true };
            await ports().makeData("cp1", source, ignore);
            assert.equal(host().read("/var/lib/etcd/restored-0a/encryption.yaml"), keys("of-now", "of-then"));
        });

        it("is refused if the service CIDR or the cluster name differs", async () => {
            recreate({ network: { ...cluster.inventory.network, services: "10.50.0.0/16" } });
            await assert.rejects(lookFrom("sample"), /refused: its Service CIDR was .*, here it is 10\.50/);
            await assert.rejects(lookFrom("other"), /no snapshot was found/);
        });

        it("is not treated as another cluster's if it is from this one", async () => {
            await assert.rejects(lookFrom("sample"), /it is a snapshot of this cluster; leave --from-cluster out/);
        });
    });

    it("is verified, planned and restored exactly when the control planes have its encryption keys", async () => {
        const KEYS = "/etc/kubernetes/quorate/encryption.yaml";
        const original = host().read(KEYS);
        const verify = async () => {
            const { io, printed } = fakeIo();
            const given = { cwd: "/", json: false, timeout: Duration.seconds(60), deep: false };
            const code = await verifySnapshot(cluster, name, { ...given, key: path.join(directory, "right") }, io);
            return { code, out: printed().out };
        };
        host().write(KEYS, `# edited\r\n${original}secret: another\n`);
        assert.equal((await verify()).code, 0);
        const inspection = await inspect();
        await restoreDataDirectory(inspection);

        host().write(KEYS, "secret: another\n");
        const missing = /its Secrets are encrypted with a key that is missing from \S+encryption\.yaml/;
        const { code, out } = await verify();
        assert.equal(code, 4);
        assert.match(out, missing);
        assert.doesNotMatch(out, /c2VjcmV0/);
        await assert.rejects(inspect(), missing);
        await assert.rejects(restoreDataDirectory(inspection, "0b"), missing);

        host().write(KEYS, "- name: quorate-1\n  secret: another\n");
        assert.equal((await verify()).code, 0);
        assert.equal((await inspect()).hasRetiredKeys, true);

        // Only a control plane that does not decrypt it lacks the key.
        host().write(KEYS, original);
        const withCp3: Remote = {
            ...remote(),
            exec: (to, command, ...rest) =>
                to.name === "cp3"
                    ? Promise.resolve({ code: 0, stdout: "key 0a\n", stderr: "" })
                    : remote().exec(to, command, ...rest),
        };
        cluster = { ...cluster, snapshots: openSnapshots(withCp3, options(cluster.inventory)) };
        assert.match((await verify()).out, /encryption\.yaml on cp3; add that key there/);
    });

    it("is refused if its manifest does not match its contents", async () => {
        const manifest = readFileSync(file(".json"), "utf8");
        writeFileSync(file(".json"), manifest.replace(/"databaseSha256":"./, '"databaseSha256":"x'));
        await assert.rejects(inspect(), /refused: its database is not the one that was taken/);
    });
});
