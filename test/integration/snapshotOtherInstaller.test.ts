import assert from "node:assert/strict";
import { cpSync, renameSync, rmSync } from "node:fs";
import { stringify } from "yaml";
import { inspectSnapshot } from "../../maintenance/actions/restore/inspectSnapshot";
import { openRestoreControl } from "../../maintenance/adapters/host/restoreControl";
import { withSnapshotFile } from "../../maintenance/adapters/host/snapshotFile";
import { openSnapshots } from "../../maintenance/adapters/host/snapshotProgram";
import { systemClock } from "../../maintenance/base/clock";
import { pruneSnapshots } from "../../maintenance/cli/commands/snapshot/runSnapshotPrune";
import { pullSnapshot } from "../../maintenance/cli/commands/snapshot/runSnapshotPull";
import { findSnapshot } from "../../maintenance/ports/findSnapshot";
import { Duration } from "../../model/duration";
import type { HostLayout } from "../../model/hostLayout";
import { remoteTo } from "../contract/maintenance/remoteTo";
import { ageKeys, snapshotHost } from "../contract/steps/snapshotHost";
import { fakeIo } from "../fakes/fakeIo";
import { kubeadmInventory } from "../fakes/kubeadmCluster";
import { bashHost } from "../unit/steps/bashHost";

const FILE = "/etc/kubernetes/enc/enc.yaml";
const SECRET = "c2VjcmV0IG9mIHRoZSBjbHVzdGVy";
const OLD = { aescbc: { keys: [{ name: "old", secret: SECRET }] } };
const NEW = { aesgcm: { keys: [{ name: "new", secret: "bmV3" }] } };
const encryption = (...providers: object[]) => stringify({ resources: [{ resources: ["secrets"], providers }] });
const ignore = () => undefined;

describe("a snapshot of another installer's cluster", function () {
    this.timeout(20 * 60_000);
    const host = bashHost();
    const member = snapshotHost(host);
    let keys: ReturnType<typeof ageKeys>;
    let caHash: string;

    beforeEach(() => {
        keys = ageKeys();
        caHash = member().caHash();
        rmSync(host().at("/etc/kubernetes/quorate"), { recursive: true });
        host().write(FILE, encryption(OLD), 0o600);
        const manifest = `    - --encryption-provider-config=${FILE}\n    image: registry.k8s.io/kube-apiserver:v1.34.3\n`;
        host().write("/etc/kubernetes/manifests/kube-apiserver.yaml", manifest);
        host().fake("kubectl");
        // The binaries are only in the image.
        for (const name of ["etcd", "etcdctl", "etcdutl"]) {
            host().write(`/image/${name}`, `#!/bin/sh\nexec ${member().tool(name)} "$@"\n`, 0o755);
            rmSync(host().at(`/fakes/${name}`));
        }
        host().fake(
            "ctr",
            `[ "$4" != mount ] || { mkdir -p "$6/usr/local" && cp -r ${host().at("/image")} "$6/usr/local/bin"; }
            [ "$4" != unmount ] || rm -rf "$6/usr"`,
        );
        // Otherwise it is the empty cluster of a member that has lost its data.
        member().etcdctl("put", "/other/configmaps/kube-system/kubeadm-config", "");
        member().etcdctl("put", "/registry/secrets/default/a", "k8s:enc:aescbc:v1:old:");
    });

    function open(layout: Partial<HostLayout> = { encryptionFile: FILE }, recipients = [keys.recipient]) {
        const base = kubeadmInventory({ etcdEndpoint: member().url, ...layout });
        const members = base.etcd.members.map((each, index) => ({ ...each, name: `etcd${index + 1}` }));
        const inventory = {
            ...base,
            etcd: { ...base.etcd, members },
            caHash,
            foundingId: "0f1e2d3c4b",
            snapshotRecipients: recipients,
            snapshotKeep: { last: 1, hourly: 0, daily: 0, weekly: 0, onDemand: 1 },
        };
        const options = { inventory, clock: systemClock, timeout: Duration.seconds(60) };
        const remote = remoteTo("cp1", host());
        return { inventory, snapshots: openSnapshots(remote, options), ports: openRestoreControl(remote, options) };
    }
    const inspect = (cluster: ReturnType<typeof open>, name: string) =>
        inspectSnapshot(
            cluster,
            cluster.ports,
            { name, identities: keys.identity, options: {}, hosts: ["cp1"] },
            ignore,
        );
    const useHostEtcdctl = () => host().fake("etcdctl", `exec ${member().tool("etcdctl")} "$@"`);

    it("has format 1 and the cluster's encryption file, and installs nothing", async () => {
        const before = host().tree();
        const cluster = open();
        const name = await cluster.snapshots.create("cp1", ignore, "it's mine");
        const { snapshot } = findSnapshot(await cluster.snapshots.contents(), cluster.inventory, undefined);
        assert.deepEqual(
            [snapshot.name, snapshot.format, snapshot.kubernetes, snapshot.label],
            [name, 1, "v1.34.3", "it's mine"],
        );
        const added = [...host().tree()].filter(([path, what]) => !before.has(path) && !what.endsWith(" folder"));
        assert.deepEqual(
            added
                .map(([path]) => path)
                .filter((path) => !/^\/(run|calls|var\/lib\/etcd)/.test(path))
                .toSorted(),
            [`/var/backups/quorate/${name}.json`, `/var/backups/quorate/${name}.tar.zst.age`],
        );
        host().write("/var/key", keys.identity);
        const extract = `age -d -i /var/key /var/backups/quorate/${name}.tar.zst.age | zstd -d | tar -xO quorate/encryption.yaml`;
        assert.equal(host().run(extract).stdout, encryption(OLD));
    });

    it("is pruned once there is a newer one, while other control planes are unreachable", async () => {
        const cluster = open();
        const name = await cluster.snapshots.create("cp1", ignore);
        const older = name.replace(/-\d{8}T/, "-20240101T");
        const pathOf = (file: string) => host().at(`/var/backups/quorate/${file}`);
        for (const ending of [".json", ".tar.zst.age"]) cpSync(pathOf(name + ending), pathOf(older + ending));
        const { io, printed } = fakeIo();
        assert.equal(await pruneSnapshots(cluster, { dryRun: false } as never, io), 4);
        assert.equal(printed().out, `removed ${older} in cp1: outside the retention policy\n`);
        assert.equal(host().run("ls /var/backups/quorate").stdout, `${name}.json\n${name}.tar.zst.age\n`);
    });

    it("is refused without a recipient, or without the encryption file that the API server uses", async () => {
        await assert.rejects(open(undefined, []).snapshots.create("cp1", ignore), /snapshots\.recipients.*age-keygen/);
        await assert.rejects(open({}).snapshots.create("cp1", ignore), /has --encryption-provider-config/);
        rmSync(host().at(FILE));
        await assert.rejects(open().snapshots.create("cp1", ignore), /enc\.yaml cannot be read/);
        assert.equal(host().run("ls -A /var/backups/quorate").stdout, "");
    });

    it("is restored from a download while etcd is down, also with an external CA", async () => {
        rmSync(host().at("/etc/kubernetes/pki/ca.key"));
        const der = "openssl x509 -in /etc/kubernetes/pki/ca.crt -noout -pubkey | openssl pkey -pubin -outform DER";
        caHash = `sha256:${host().run(`${der} | sha256sum`).stdout.split(" ")[0]}`;
        const cluster = open();
        const name = await cluster.snapshots.create("cp1", ignore);
        await pullSnapshot(cluster, name, { to: host().at("/pulled") } as never, fakeIo().io);
        rmSync(host().at("/var/backups"), { recursive: true });
        await member().stop();
        const snapshots = await withSnapshotFile(cluster.snapshots, host().at(`/pulled/${name}.json`));
        const source = await inspect({ ...cluster, snapshots }, name);
        await cluster.ports.makeData("cp1", { ...source, id: "0a", token: "restored-0a", fromOther: false }, ignore);
        assert.deepEqual((await cluster.ports.storedState("cp1")).made, ["0a"]);
    });

    it("is refused until the operator has added a key that was rotated out", async () => {
        useHostEtcdctl();
        const cluster = open();
        const name = await cluster.snapshots.create("cp1", ignore);
        host().write(FILE, encryption(NEW));
        await assert.rejects(inspect(cluster, name), (error: Error) => {
            assert.match(
                error.message,
                /on cp1, \S+enc\.yaml lacks the aescbc key old for secrets.*tar -xO quorate\/encryption\.yaml/,
            );
            return !error.message.includes(SECRET);
        });
        assert.equal(host().read(FILE), encryption(NEW));
        host().write(FILE, encryption(NEW, OLD));
        member().etcdctl("put", "/registry/secrets/default/b", "");
        assert.deepEqual((await inspect(cluster, name)).plan.objects, [
            { kind: "secrets", before: 1, now: 2, newer: 1 },
        ]);
    });

    it("has its objects and namespaces counted below an --etcd-prefix", async () => {
        useHostEtcdctl();
        const manifest = "/etc/kubernetes/manifests/kube-apiserver.yaml";
        host().write(manifest, `    - --etcd-prefix=/clusters/prod\n${host().read(manifest)}`);
        const uid = "0a1b2c3d-0000-4000-8000-0123456789ab";
        member().etcdctl("put", "/clusters/prod/namespaces/shop", uid);
        const cluster = open();
        const name = await cluster.snapshots.create("cp1", ignore);
        member().etcdctl("put", "/clusters/prod/example.com/widgets/shop/a", "");
        const { plan, uids } = await inspect(cluster, name);
        assert.deepEqual(plan.objects, [{ kind: "widgets.example.com", before: 0, now: 1, newer: 1 }]);
        assert.deepEqual(uids, { shop: uid });
    });

    it("is created from the data from before a restore, to undo that", async () => {
        // etcd commits to its database file every 100 ms, and before a defragmentation.
        member().etcdctl("defrag");
        cpSync(host().at("/var/lib/etcd/member"), host().at("/var/lib/etcd/before-0a"), { recursive: true });
        const cluster = open();
        assert.ok((await cluster.ports.formerRevision("cp1", "0a")) > 0);
        assert.equal(await cluster.ports.formerRevision("cp1", "0b"), 0);
        const { snapshot } = await inspect(cluster, await cluster.ports.snapshotOfFormer("cp1", "0a", ignore));
        assert.ok(snapshot.contents.includes("quorate/encryption.yaml"));
    });

    it("reports what to install where etcd is a unit without its tools", async () => {
        renameSync(host().at("/etc/kubernetes/manifests/etcd.yaml"), host().at("/var/etcd.yaml"));
        useHostEtcdctl();
        const { snapshots } = open({ encryptionFile: FILE, etcdUnit: "etcd" });
        await assert.rejects(snapshots.create("cp1", ignore), /lacks etcdutl; install/);
        host().fake("etcdutl", `exec ${member().tool("etcdutl")} "$@"`);
        assert.match(await snapshots.create("cp1", ignore), /-cp1\.on-demand$/);
    });
});
