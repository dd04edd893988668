import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { createSnapshot } from "../../maintenance/cli/commands/snapshot/runSnapshotCreate";
import { listSnapshots } from "../../maintenance/cli/commands/snapshot/runSnapshotList";
import { pruneSnapshots } from "../../maintenance/cli/commands/snapshot/runSnapshotPrune";
import { pullSnapshot } from "../../maintenance/cli/commands/snapshot/runSnapshotPull";
import { verifySnapshot } from "../../maintenance/cli/commands/snapshot/runSnapshotVerify";
import type { SnapshotCluster } from "../../maintenance/ports/findSnapshot";
import type { ClusterOptions } from "../../maintenance/cli/options/commonOptions";
import { EXIT } from "../../maintenance/base/exitCodes";
import { openSnapshots } from "../../maintenance/adapters/host/snapshotProgram";
import type { SnapshotList } from "../../maintenance/report/snapshotList";
import { systemClock } from "../../maintenance/base/clock";
import type { ClusterConfigInput } from "../../model/clusterConfig";
import { Duration } from "../../model/duration";
import { RECIPIENTS } from "../fakes/ageKeys";
import { fakeIo } from "../fakes/fakeIo";
import { bashHost } from "../unit/steps/bashHost";
import { ensureS3Server, S3Server } from "../contract/steps/s3Server";
import { ageKeys, snapshotHost } from "../contract/steps/snapshotHost";
import { remoteTo } from "../contract/maintenance/remoteTo";

const timeout = Duration.seconds(60);
const OPTIONS: ClusterOptions = { cwd: "/", json: false, timeout };

describe("quorate snapshot", function () {
    this.timeout(20 * 60_000);
    const host = bashHost();
    const member = snapshotHost(host);
    let s3: S3Server;
    let directory: string;
    let sent: string[];
    before(async () => {
        s3 = await S3Server.start(await ensureS3Server());
    });
    after(() => s3?.stop());
    beforeEach(() => {
        sent = [];
        directory = mkdtempSync(path.join(os.tmpdir(), "quorate-pulled-"));
        member().etcdctl("put", "/registry/namespaces/default", "{}");
    });
    afterEach(() => rmSync(directory, { recursive: true }));

    const keys = () => {
        const { identity, recipient } = ageKeys();
        const file = path.join(directory, "snapshots.key");
        writeFileSync(file, identity);
        return { file, recipient };
    };

    function open(
        name: string,
        stores: NonNullable<ClusterConfigInput["snapshots"]>["stores"] = [],
        recipient: string = RECIPIENTS[0],
    ): SnapshotCluster {
        const inventory = member().install((input) => (input.snapshots = { recipients: [recipient], stores }), {
            stores: { offsite: s3.secretAccessKey },
        });
        const snapshots = openSnapshots(remoteTo(name, host(), sent), { inventory, clock: systemClock, timeout });
        return { inventory, snapshots };
    }
    const withStore = (recipient?: string) => {
        const { endpoint, accessKeyId } = s3;
        return open("cp2", [{ kind: "s3", name: "offsite", endpoint, bucket: "snapshots", accessKeyId }], recipient);
    };
    /** A command's output and exit code. */
    async function runCommand(command: (io: ReturnType<typeof fakeIo>["io"]) => Promise<number>) {
        const { io, printed } = fakeIo();
        return { code: await command(io), ...printed() };
    }

    it("creates, lists, verifies and fetches through the first reachable control plane", async () => {
        const cluster = withStore();
        const created = await runCommand((io) => createSnapshot(cluster, OPTIONS, io));
        const name = created.out.trim();
        assert.equal(created.code, EXIT.ok);

        const listed = await runCommand((io) => listSnapshots(cluster, { ...OPTIONS, json: true }, io));
        assert.equal(listed.code, EXIT.ok);
        const [first, ...others] = (JSON.parse(listed.out) as SnapshotList).snapshots;
        assert.deepEqual([first?.name, first?.places, first?.own, others], [name, ["offsite"], true, []]);
        assert.match(
            (await runCommand((io) => listSnapshots(cluster, OPTIONS, io))).out,
            new RegExp(`^ {2}${name} .* offsite$`, "m"),
        );

        const verified = await runCommand((io) => verifySnapshot(cluster, undefined, { ...OPTIONS, deep: false }, io));
        assert.equal(verified.code, EXIT.ok);
        assert.ok(verified.out.startsWith(`${name}\n  offsite: checksum matches\n  contents: not checked;`));

        const pulled = await runCommand((io) => pullSnapshot(cluster, name, { ...OPTIONS, to: directory }, io));
        assert.equal(pulled.out, `${directory}/${name}.tar.zst.age\n`);
        assert.deepEqual(readdirSync(directory).sort(), [`${name}.json`, `${name}.tar.zst.age`]);
        for (const file of readdirSync(directory).filter((entry) => entry.endsWith(".age"))) {
            assert.ok(readFileSync(path.join(directory, file)).equals(readFileSync(path.join(s3.bucket, file))));
        }
        assert.deepEqual(
            JSON.parse(readFileSync(path.join(directory, `${name}.json`), "utf8")),
            JSON.parse(readFileSync(path.join(s3.bucket, `${name}.json`), "utf8")),
        );
    });

    it("lists the label of an on-demand snapshot as it was given", async () => {
        const cluster = open("cp1");
        const create = (label: string) => runCommand((io) => createSnapshot(cluster, { ...OPTIONS, label }, io));
        for (const wrong of ["", "two\nlines", "x".repeat(64)]) await assert.rejects(create(wrong), /--label: must be/);
        const label = `Jörg's "v2" \\ $(id) & 100%`;
        const { out, err } = await create(label);
        assert.match(out, /Z-cp1\.on-demand\n$/);
        assert.doesNotMatch(err, /warning/);
        assert.ok((await runCommand((io) => listSnapshots(cluster, OPTIONS, io))).out.includes(`cp1  ${label}\n`));
    });

    it("detects a copy that was modified in its store, and keeps no local file of it", async () => {
        const cluster = withStore();
        const name = (await runCommand((io) => createSnapshot(cluster, OPTIONS, io))).out.trim();
        const file = path.join(s3.bucket, `${name}.tar.zst.age`);
        const bytes = readFileSync(file);
        bytes[bytes.length - 1]! ^= 1;
        writeFileSync(file, bytes);
        const { code, out } = await runCommand((io) => verifySnapshot(cluster, name, { ...OPTIONS, deep: false }, io));
        assert.equal(code, EXIT.unhealthy);
        assert.match(out, /offsite: damaged: its sha256 is [0-9a-f]{64}, expected/);
        await assert.rejects(
            runCommand((io) => pullSnapshot(cluster, name, { ...OPTIONS, to: directory }, io)),
            /is damaged/,
        );
        assert.deepEqual(readdirSync(directory), []);
    });

    it("decrypts one with a key that stays local, and counts what a restore would bring back", async () => {
        const key = keys();
        const cluster = withStore(key.recipient);
        for (const name of ["a", "b"]) member().etcdctl("put", `/registry/pods/default/${name}`, "{}");
        member().etcdctl("put", "/registry/example.org/widgets/default/a", "{}");
        await runCommand((io) => createSnapshot(cluster, OPTIONS, io));
        const verify = (file: string) =>
            runCommand((io) => verifySnapshot(cluster, undefined, { ...OPTIONS, key: file, deep: true }, io));
        const { code, out } = await verify(key.file);
        assert.match(
            out,
            /contents: the database and the cluster's keys are intact\n +2 pods\n +1 namespaces\n +1 widgets\.example\.org\n$/,
        );
        assert.equal(code, EXIT.ok);
        const given = host()
            .calls()
            .filter((call) => call.includes("AGE-SECRET-KEY"));
        assert.deepEqual(given, []);
        const other = await verify(keys().file);
        assert.equal(other.code, EXIT.unhealthy);
        assert.match(other.out, /contents: verification failed: no identity matched any of the file's recipients/);
    });

    it("names the control planes whose local snapshots could not be listed", async () => {
        const cluster = open("cp1");
        await runCommand((io) => createSnapshot(cluster, { ...OPTIONS, host: "cp1" }, io));
        const { code, out } = await runCommand((io) => listSnapshots(cluster, OPTIONS, io));
        assert.equal(code, EXIT.unhealthy);
        assert.match(out, / cp1\nNOT READ cp2: cp2: no SSH\nNOT READ cp3/);
        const pruned = await runCommand((io) => pruneSnapshots(cluster, { ...OPTIONS, dryRun: true }, io));
        assert.match(pruned.out, /^keep sample-0f1e2d3c-\S+ in cp1: on-demand\n$/);
    });

    it("reports the host's error when no snapshot was taken", async () => {
        const cluster = open("cp1");
        host().fake("df", 'echo "Avail 1B-blocks"; echo "100000 1000000"');
        await assert.rejects(
            runCommand((io) => createSnapshot(cluster, OPTIONS, io)),
            /cp1: snapshot create failed with exit status 1: .*free up disk space; cp2: no SSH/,
        );
    });
});
