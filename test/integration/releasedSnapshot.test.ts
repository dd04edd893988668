import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { inspectSnapshot } from "../../maintenance/actions/restore/inspectSnapshot";
import { openRestoreControl } from "../../maintenance/adapters/host/restoreControl";
import { withSnapshotFile } from "../../maintenance/adapters/host/snapshotFile";
import { openSnapshots } from "../../maintenance/adapters/host/snapshotProgram";
import { systemClock } from "../../maintenance/base/clock";
import { verifySnapshot } from "../../maintenance/cli/commands/snapshot/runSnapshotVerify";
import { parseClusterConfig } from "../../model/clusterConfig";
import { Duration } from "../../model/duration";
import { parseInventory } from "../../model/inventory";
import { readInput } from "../../steps/remoteCommand";
import { renderSnapshots, SNAPSHOT_PROGRAM } from "../../steps/snapshot/snapshotScripts";
import { remoteTo } from "../contract/maintenance/remoteTo";
import { fakeEtcdImage } from "../contract/steps/fakeEtcdImage";
import { snapshotTools } from "../contract/steps/snapshotHost";
import { startedForEachTest } from "../contract/steps/startedForEachTest";
import { fakeIo } from "../fakes/fakeIo";
import {
    lostFields,
    RELEASED,
    releasedBytes,
    releasedJson,
    releasedNames,
    releasedStack,
    releasedText,
} from "../unit/compatibility/released";
import { bashHost } from "../unit/steps/bashHost";
import { fakeSystemd } from "../unit/steps/fakeServices";

const ignore = () => undefined;

/** The cases for every released snapshot, in a directory of the fixtures. @param profile the stack of its cluster */
function snapshotCases(directory: string, profile: string) {
    const key = path.join(RELEASED, directory, "throwaway.key");
    const keyText = releasedText(`${directory}/throwaway.key`);
    const host = bashHost();
    const tools = startedForEachTest({ tools: snapshotTools, start: async (found) => found, stop: ignore });
    const files = releasedNames(directory).filter((file) => file.startsWith("lab-"));
    const manifest = releasedJson(`${directory}/${files[0]}`);
    const { name } = manifest;

    /** Sets up cp1 of that cluster with the current snapshot script, the snapshot on its disk, and no etcd running. */
    function controlPlane() {
        const stack = releasedStack(profile);
        const config = parseClusterConfig(JSON.parse(stack.config["quorate:cluster"]!));
        const inventory = parseInventory(stack.outputs.inventory);
        fakeSystemd(host(), {});
        for (const [tool, program] of tools()) host().fake(tool, `exec ${program} "$@"`);
        fakeEtcdImage(host(), tools().get("etcd")!);
        const cp1 = config.hosts.find(({ name }) => name === "cp1")!;
        host().changes(renderSnapshots(config, cp1, { inventory, hasCredentials: false }));
        for (const file of files)
            cpSync(path.join(RELEASED, directory, file), host().at(`/var/backups/quorate/${file}`));
        mkdirSync(host().at("/var/lib/etcd"), { recursive: true });
        // A restore compares the host's keys with those in the snapshot.
        mkdirSync(host().at("/etc/kubernetes"), { recursive: true });
        const unpack = `age -d -i "$1" "$2" | zstd -dq | tar -x -C "$3"`;
        execFileSync("bash", [
            "-o",
            "pipefail",
            "-c",
            unpack,
            "-",
            key,
            path.join(RELEASED, directory, files[1]!),
            host().at("/etc/kubernetes"),
        ]);
        const options = { inventory, clock: systemClock, timeout: Duration.seconds(60) };
        const remote = remoteTo("cp1", host());
        const ports = {
            ...openRestoreControl(remote, options),
            newerThan: () => Promise.reject(new Error("etcd is down")),
        };
        return { cluster: { inventory, snapshots: openSnapshots(remote, options) }, ports };
    }

    const status = (database: string) =>
        JSON.parse(
            execFileSync(tools().get("etcdutl")!, ["snapshot", "status", "-w", "json", host().at(database)], {
                encoding: "utf8",
            }),
        );

    it("is listed and decrypted, and an etcd started on it has the objects that the released version counted", async () => {
        const { cluster } = controlPlane();
        const [own] = await cluster.snapshots.contents();
        assert.deepEqual(lostFields([manifest], own?.snapshots), []);
        const { io, printed } = fakeIo();
        const options = { cwd: "/", json: true, timeout: Duration.seconds(60), key, deep: true };
        assert.equal(await verifySnapshot(cluster, name, options, io), 0, printed().out);
        assert.deepEqual(lostFields(releasedJson(`${directory}/verify.json`), JSON.parse(printed().out)), []);
    });

    it("is restored into a member's data directory, with every key", async () => {
        const { cluster, ports } = controlPlane();
        const { snapshot, place, identities } = await inspectSnapshot(
            cluster,
            ports,
            { name, identities: keyText, options: {}, hosts: ["cp1"] },
            ignore,
        );
        await ports.makeData(
            "cp1",
            { id: "0a", snapshot, place, identities, token: "restored-0a", fromOther: false },
            ignore,
        );
        const { totalKey, revision } = status("/var/lib/etcd/restored-0a/member/snap/db");
        // etcdutl adds an empty key to raise the revision.
        assert.equal(totalKey, manifest.database.totalKey + 1);
        assert.ok(revision > manifest.database.revision);
        const opened = await cluster.snapshots.open(place, snapshot, { identities, deep: false }, ignore);
        const inventory = JSON.parse(opened.inventory);
        assert.deepEqual(lostFields(inventory, parseInventory(inventory)), []);
    });

    return { host, files, manifest, keyText, controlPlane };
}

describe("a snapshot of 0.5.0 from after a rotation of all keys", function () {
    this.timeout(20 * 60_000);
    snapshotCases("snapshot-0.5.0", "5510f1c9-rotated");
});

describe("a snapshot of the first release", function () {
    this.timeout(20 * 60_000);
    const { host, files, manifest, keyText, controlPlane } = snapshotCases("snapshot", "snapshots");
    const { name } = manifest;

    /** Replaces the host's snapshot script with the released one, as it is before the next `pulumi up`. */
    function installReleasedScript(): void {
        const step = releasedStack("snapshots").resources.find(({ urn }) => urn.endsWith("::cp1-snapshots"));
        const { script } = readInput(String(step?.inputs?.stdin))!;
        const [content] = /^#!\/bin\/bash\n[^]*?^QUORATE_FILE$/m.exec(script)!;
        assert.equal(host().run(`cat >${SNAPSHOT_PROGRAM} <<'QUORATE_FILE'\n${content}`).code, 0);
    }

    it("is restored from a file, with an edited encryption configuration, by a host with the released script", async () => {
        const { cluster, ports } = controlPlane();
        installReleasedScript();
        host().run("rm /var/backups/quorate/*; echo '# edited' >>/etc/kubernetes/quorate/encryption.yaml");
        const snapshots = await withSnapshotFile(cluster.snapshots, path.join(RELEASED, "snapshot", files[0]!));
        const request = { name, identities: keyText, options: {}, hosts: ["cp1"] };
        const { snapshot, place, identities } = await inspectSnapshot(
            { ...cluster, snapshots },
            ports,
            request,
            ignore,
        );
        await ports.makeData("cp1", { id: "0a", snapshot, place, identities, token: "t", fromOther: false }, ignore);
        assert.ok(host().exists("/var/lib/etcd/restored-0a/member/snap/db"));
    });

    it("is listed and never pruned by the released script, once it has an on-demand name and a label", async () => {
        const { cluster } = controlPlane();
        installReleasedScript();
        const onDemand = { ...manifest, name: `${name}.on-demand`, label: "before upgrade" };
        host().write(`/var/backups/quorate/${onDemand.name}.json`, `${JSON.stringify(onDemand)}\n`);
        host().run(`cp /var/backups/quorate/${name}{,.on-demand}.tar.zst.age`);
        const [own] = await cluster.snapshots.contents();
        assert.ok(own?.snapshots.some(({ label }) => label === onDemand.label));
        assert.deepEqual(
            (await cluster.snapshots.retentionDecisions(own.place)).map((each) => each.name),
            [name],
        );
    });

    it("can be created from the data that a restore of that version set aside, to undo the restore", async () => {
        const { cluster, ports } = controlPlane();
        const [directory = ""] = releasedNames("etcd");
        mkdirSync(host().at(`/var/lib/etcd/${directory}/snap`), { recursive: true });
        writeFileSync(host().at(`/var/lib/etcd/${directory}/snap/db`), releasedBytes(`etcd/${directory}/snap/db.br`));
        const { id } = releasedJson("host/restore");
        assert.deepEqual((await ports.storedState("cp1")).kept, [id]);
        const revision = await ports.formerRevision("cp1", id);
        assert.ok(revision > manifest.database.revision);
        const request = {
            name: await ports.snapshotOfFormer("cp1", id, ignore),
            identities: keyText,
            options: {},
            hosts: ["cp1"],
        };
        assert.equal((await inspectSnapshot(cluster, ports, request, ignore)).snapshot.database.revision, revision);
    });
});
