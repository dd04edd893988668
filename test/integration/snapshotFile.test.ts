import assert from "node:assert/strict";
import { readdirSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { openRestoreControl } from "../../maintenance/adapters/host/restoreControl";
import { withSnapshotFile } from "../../maintenance/adapters/host/snapshotFile";
import { openSnapshots } from "../../maintenance/adapters/host/snapshotProgram";
import { BrokenConnectionError, type Remote } from "../../maintenance/adapters/ssh/remote";
import { systemClock } from "../../maintenance/base/clock";
import { pullSnapshot } from "../../maintenance/cli/commands/snapshot/runSnapshotPull";
import { verifySnapshot } from "../../maintenance/cli/commands/snapshot/runSnapshotVerify";
import { findSnapshot } from "../../maintenance/ports/findSnapshot";
import { Duration } from "../../model/duration";
import { remoteTo } from "../contract/maintenance/remoteTo";
import { ageKeys, externalEtcd, snapshotHost } from "../contract/steps/snapshotHost";
import { DetachedHost } from "../fakes/detachedHost";
import { fakeIo } from "../fakes/fakeIo";
import { bashHost } from "../unit/steps/bashHost";

const UPLOADS = "/var/lib/quorate/snapshots/uploads";
const timeout = Duration.seconds(60);
const OPTIONS = { cwd: "/", json: true, timeout };
const STORE = { kind: "s3", name: "gone", endpoint: "http://127.0.0.1:1", bucket: "etcd", accessKeyId: "id" } as const;
const ignore = () => undefined;

describe("a snapshot of which only the pulled files are left", function () {
    this.timeout(10 * 60_000);
    const host = bashHost();
    const member = snapshotHost(host);
    const uploads = () => readdirSync(host().at(UPLOADS), { recursive: true }).filter((name) => name.includes(".age"));

    /**
     * Simulates all hosts with one directory.
     * @param intercept sees each command first
     */
    async function disaster({ stores = [], topology = ignore, intercept = ignore } = {}) {
        const { identity, recipient } = ageKeys();
        const install = (configured: []) =>
            member().install((input) => {
                topology(input);
                input.snapshots = { recipients: [recipient], stores: configured };
            });
        const localRemote = remoteTo("cp1", host());
        const everywhere: Remote = {
            ...localRemote,
            async exec(to, command, options) {
                intercept(command);
                return localRemote.exec({ ...to, name: "cp1" }, command, options);
            },
        };
        const open = (inventory) => {
            const [remote, options] = [new DetachedHost(everywhere), { inventory, clock: systemClock, timeout }];
            return { inventory, snapshots: openSnapshots(remote, options), ports: openRestoreControl(remote, options) };
        };
        member().etcdctl("put", "/registry/pods/default/a", "{}");
        const before = open(install([]));
        const name = member().create();
        await pullSnapshot(before, name, { ...OPTIONS, to: host().at("/usb") }, fakeIo().io);
        writeFileSync(host().at("/usb/key"), identity);
        host().fake("rclone", "exit 1");
        const cluster = open(install(stores));
        const file = host().at(`/usb/${name}.tar.zst.age`);
        const pulled = await withSnapshotFile(cluster.snapshots, file);
        const { snapshot, places } = findSnapshot(await pulled.contents(), cluster.inventory, pulled.name);
        const source = { id: "0a", snapshot, place: places[0]!, identities: identity, token: "t", fromOther: false };
        const lose = () => rmSync(host().at("/var/backups/quorate"), { recursive: true });
        return { cluster, file, source, lose };
    }

    it("is verified and restored on any control plane without contacting a store", async () => {
        const { cluster, file, source, lose } = await disaster({ stores: [STORE] });
        lose();
        const { io, printed } = fakeIo();
        const options = { ...OPTIONS, file, key: host().at("/usb/key"), deep: true };
        assert.equal(await verifySnapshot(cluster, undefined, options, io), 0, printed().out);
        assert.deepEqual(JSON.parse(printed().out).opened.objects, { pods: 1 });
        await cluster.ports.makeData("cp2", source, ignore);
        assert.ok(host().exists("/var/lib/etcd/restored-0a/member/snap/db"));
        const rclone = host()
            .calls()
            .filter((call) => call.startsWith("rclone"));
        assert.deepEqual([uploads(), rclone], [[], []]);
    });

    it("is uploaded again after an interruption, survives the timer, and expires after a day", async () => {
        let isDown = false;
        let onHeader = () => void (isDown = true);
        const intercept = (command: string) => {
            if (/snapshot header /.test(command)) onHeader();
            if (isDown) throw new BrokenConnectionError("cp1", "the connection broke");
        };
        const { cluster, source } = await disaster({ intercept });
        await assert.rejects(cluster.ports.makeData("cp1", source, ignore), /the connection broke/);
        const [leftover] = uploads();
        host().write(`${UPLOADS}/verify/old.tar.zst.age`, "");
        utimesSync(host().at(`${UPLOADS}/verify/old.tar.zst.age`), 0, Date.now() / 1000 - 25 * 3600);
        host().write(`${UPLOADS}/${leftover}`, "x".repeat(source.snapshot.bytes + 1));
        isDown = false;
        onHeader = () => void assert.equal(member().snapshot("look").code, 0);
        await cluster.ports.makeData("cp1", source, ignore);
        assert.deepEqual([host().exists("/var/lib/etcd/restored-0a"), uploads()], [true, []]);

        // A copy between two control planes' disks uses the same code.
        onHeader = () => assert.equal(uploads().length, 1);
        const place = { name: "cp1", host: "cp1", store: "own disk" };
        await cluster.ports.makeData("cp2", { ...source, id: "0b", place }, ignore);
        assert.deepEqual([host().exists("/var/lib/etcd/restored-0b"), uploads()], [true, []]);
    });

    it("is uploaded once for all members of external etcd", async () => {
        let parts = 0;
        const intercept = (command: string) => void (parts += Number(/snapshot lay /.test(command)));
        const { cluster, source, lose } = await disaster({ topology: externalEtcd, intercept });
        lose();
        await Promise.all(["e2", "e3"].map((name) => cluster.ports.makeData(name, source, ignore)));
        assert.deepEqual([host().exists("/var/lib/etcd/restored-0a"), parts, uploads()], [true, 1, []]);
    });
});
