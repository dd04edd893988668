import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import path from "node:path";
import { defragJob } from "../../../maintenance/actions/etcd/defrag";
import { awaitServing } from "../../../maintenance/actions/leave/servingControlPlanes";
import { openHostTeardown } from "../../../maintenance/adapters/host/hostTeardown";
import { openRestoreControl } from "../../../maintenance/adapters/host/restoreControl";
import { readSnapshotStatus } from "../../../maintenance/adapters/host/snapshotStatus";
import { openSnapshots } from "../../../maintenance/adapters/host/snapshotProgram";
import { openRunLease, openRunMirror } from "../../../maintenance/adapters/kubernetes/runRecords";
import { listSnapshots } from "../../../maintenance/cli/commands/snapshot/runSnapshotList";
import { pruneSnapshots } from "../../../maintenance/cli/commands/snapshot/runSnapshotPrune";
import { findSnapshot } from "../../../maintenance/ports/findSnapshot";
import { refuseHostLock } from "../../../maintenance/engine/lock/hostLock";
import { RunLock } from "../../../maintenance/engine/lock/runLock";
import { unlock } from "../../../maintenance/engine/lock/unlock";
import { parseProbeReport } from "../../../maintenance/probe/reportShape";
import { Duration } from "../../../model/duration";
import { parseInventory } from "../../../model/inventory";
import { parseLeaveRequest } from "../../../model/leaveRequest";
import { STORED_FORMATS, versionProblem } from "../../../model/storedFormat";
import { renderHostScript } from "../../../steps/hostScript";
import { remoteTo } from "../../contract/maintenance/remoteTo";
import { runJob, sshCluster } from "../../contract/steps/runOnHosts";
import { fakeClock } from "../../fakes/fakeClock";
import { fakeIo } from "../../fakes/fakeIo";
import { sampleInventory } from "../../fakes/sampleCluster";
import { ANN } from "../maintenance/engine/lock/lockInMemory";
import { bashHost } from "../steps/bashHost";
import { makeAcceptable, assertRefused, contents } from "../steps/host/acceptableHost";
import { MARK, OURS, PROGRAMS, script as resetScript, resettable } from "../steps/host/resettableHost";
import leaveRequest from "../../fakes/leaveRequest.json";
import { apiWith } from "./objectStore";

const NEWER = "2; this quorate reads 1: a newer quorate wrote it; use that version or a later one";
const ANNOTATION = "quorate.dev/format-version";
const inventory = sampleInventory();
const cp1 = inventory.hosts.find(({ name }) => name === "cp1")!;
const clock = fakeClock();
const timeout = Duration.seconds(60);

const refusal = (subject: string, field: string) => (error: Error) => {
    assert.equal(error.message.slice(0, error.message.indexOf(NEWER)), `${subject}: 1 problem\n  ${field}: is `);
    return true;
};

describe("the version of a stored format", () => {
    it("may be missing, or a number or text up to the current one, and nothing else", () => {
        const isRead = (schemaVersion: unknown) => versionProblem("probeReport", { schemaVersion }) === undefined;
        assert.ok([undefined, 1, 3, "3"].every(isRead));
        assert.deepEqual([4, "4", 10, 0, -1, 1.5, "v2", "", null, [1], {}, true].filter(isRead), []);
    });

    it("is documented for each format", () => {
        const page = readFileSync(path.resolve(__dirname, "../../../docs/development/stored-formats.md"), "utf8");
        for (const [name, { field, version }] of Object.entries(STORED_FORMATS)) {
            assert.match(page, new RegExp(`\\(\`${name}\`\\).*\\| ${version} in \`${field}\``));
        }
    });

    it("of an inventory defaults to 1, and is the only error reported when newer", () => {
        const { schemaVersion: _, ...unversioned } = inventory;
        assert.deepEqual(parseInventory(unversioned), inventory);
        assert.throws(
            () => parseInventory({ schemaVersion: 2 }, "outputs.json"),
            /outputs\.json: 1 problem\n {2}schemaVersion: is 2/,
        );
    });

    it("of a leave request is refused when newer", () => {
        const newer = JSON.stringify({ ...leaveRequest, formatVersion: 2 });
        assert.throws(() => parseLeaveRequest(newer), refusal("quorate leave, standard input", "formatVersion"));
    });

    it("of report.json is refused when newer", () => {
        assert.throws(
            () => parseProbeReport('{"schemaVersion":4}', "report.json"),
            /report\.json: .*\n.*is 4; this quorate reads 3/,
        );
    });

    describe("in the cluster", () => {
        const newer = (name: string) => ({
            metadata: { namespace: "kube-system", name, annotations: { [ANNOTATION]: "2" } },
            spec: {},
            data: {},
        });
        const options = { clock, holder: ANN, isAlive: () => false, hasEnded: () => true };

        it("is written into the Lease and quorate-run", async () => {
            const { api, objects } = apiWith();
            await RunLock.acquire({ ...options, store: openRunLease(api) });
            await openRunMirror(api).write("{}");
            assert.deepEqual(
                objects.map(({ metadata }) => metadata.annotations),
                [{ [ANNOTATION]: "1" }, { [ANNOTATION]: "1" }],
            );
        });

        it("keeps a newer Lease from being taken or unlocked, even if it seems free", async () => {
            const { api, objects } = apiWith(newer("quorate-maintenance"));
            const store = openRunLease(api);
            const refused = refusal("Lease kube-system/quorate-maintenance", ANNOTATION);
            await assert.rejects(RunLock.acquire({ ...options, store }), refused);
            await assert.rejects(
                unlock({ store, clock, runId: "a", isDead: () => true, report: () => undefined }),
                refused,
            );
            assert.deepEqual(objects, [newer("quorate-maintenance")]);
        });

        it("of quorate-run is refused when newer", async () => {
            await assert.rejects(
                openRunMirror(apiWith(newer("quorate-run")).api).read(),
                refusal("ConfigMap kube-system/quorate-run", ANNOTATION),
            );
        });
    });

    describe("on a host", () => {
        const host = bashHost();
        const remote = () => remoteTo("cp1", host());
        const LOCK = "host lock /var/lib/quorate/restore on cp1";
        const claim = { id: "0a", snapshot: "name", holder: "ann", since: "2026-11-28T10:00:00Z" };

        for (const [what, text, refused] of [
            ["newer", JSON.stringify({ ...claim, formatVersion: 2 }), refusal(LOCK, "formatVersion")],
            ["newer and has another shape", '{"formatVersion":2}', refusal(LOCK, "formatVersion")],
            [
                "damaged",
                '{"id":"0a","snap',
                /restore on cp1: .*\n.*is damaged; make sure that no quorate command is running/,
            ],
        ] as const) {
            it(`stops every change, and is not mistaken for an unreachable host, when the host lock is ${what}`, async () => {
                host().write("/var/lib/quorate/restore", text);
                const control = openRestoreControl(remote(), { inventory, clock, timeout });
                const read = async (name: string) => (await control.storedState(name)).claim;
                await assert.rejects(refuseHostLock(["cp2", "cp1"], read), refused);
                await assert.rejects(
                    runJob(defragJob(sshCluster(remote(), inventory), { force: true }), { takeOver: true }),
                    refused,
                );
                await assert.rejects(control.claim("cp1", claim), refused);
                assert.equal(host().read("/var/lib/quorate/restore"), text);
            });
        }

        it("stops the preflight checks, steps, a reset and host removal when the owner file is newer", async () => {
            makeAcceptable(host()).write(MARK, `${OURS}format=2\n`);
            const expected = new RegExp(`${MARK} has format ${NEWER}`);
            assertRefused(host(), [expected]);
            resettable(host());
            host().runWith(PROGRAMS, "true");
            const before = contents(host());
            const step = renderHostScript(
                { step: "test", body: "", bringsLibrary: true },
                { cluster: "sample", host: "w1" },
            );
            for (const { code, stderr } of [host().run(step), host().runWith(PROGRAMS, resetScript)]) {
                assert.match(stderr, expected);
                assert.equal(code, 1);
            }
            assert.deepEqual(contents(host()), before);
            const queries = { storedState: openHostTeardown(remote()).storedState, whyUnready: async () => undefined };
            const progress = { report: () => undefined, warn: () => undefined };
            await assert.rejects(
                awaitServing({ controlPlanes: [cp1] }, queries, { clock, progress }, () => true),
                refusal(`${MARK} on cp1`, "format"),
            );
        });

        it("accepts an owner file with format=1", () => {
            host().write(MARK, `${OURS}format=1\n`);
            const step = renderHostScript(
                { step: "test", body: "", bringsLibrary: true },
                { cluster: "sample", host: "w1" },
            );
            assert.equal(host().run(step).code, 0);
        });

        it("of the snapshot status is refused when newer", async () => {
            const file = "/var/lib/quorate/snapshots/state";
            host().write(file, "format 2\n");
            await assert.rejects(readSnapshotStatus(remote(), cp1), refusal(`${file} on cp1`, "format"));
        });
    });

    describe("of a snapshot", () => {
        const nameAt = (day: number) => `sample-2020010${day}T000000Z-cp1`;
        const manifest = (day: number, change = {}) =>
            JSON.stringify({
                ...{
                    format: 1,
                    name: nameAt(day),
                    cluster: "sample",
                    founding: inventory.foundingId ?? "",
                    caHash: "",
                    host: "cp1",
                },
                ...{
                    takenAt: `2020-01-0${day}T00:00:00Z`,
                    kubernetes: "",
                    etcd: "",
                    databaseSha256: "",
                    bytes: 1,
                    sha256: "",
                },
                ...{ database: { revision: 1, totalKey: 1, totalSize: 1 }, recipients: [], contents: [], ...change },
            });

        /** A cluster whose store holds these manifests. */
        function storing(...manifests: string[]) {
            const queried: string[] = [];
            const files = [1, 2, 3].map((day) => `file 1 ${nameAt(day)}.tar.zst.age`);
            const exec = async (_, command: string) => {
                queried.push(command);
                return { code: 0, stdout: ["store offsite", ...files, ...manifests].join("\n"), stderr: "" };
            };
            const own = { ...inventory, snapshotPolicy: { intervalMs: 1, alarmAgeMs: 1, stores: ["offsite"] } };
            const snapshots = openSnapshots({ exec, close: () => undefined }, { inventory: own, clock, timeout });
            const find = async (name?: string) => findSnapshot(await snapshots.contents(), own, name).snapshot.name;
            return { cluster: { inventory: own, snapshots }, find, queried };
        }
        const options = { cwd: "/", json: false, timeout, dryRun: false };

        it("is 1 when missing", async () =>
            assert.equal(await storing(manifest(1, { format: undefined })).find(), nameAt(1)));

        for (const [what, line, why] of [
            ["newer", manifest(2, { format: 2 }), `${nameAt(2)}.json: format is ${NEWER}`],
            ["damaged", manifest(2).slice(0, 90), `${nameAt(2)}.json is damaged`],
        ]) {
            it(`is reported when the manifest is ${what}, and no older snapshot is used instead`, async () => {
                const { cluster, find } = storing(manifest(1), line!);
                const { io, printed } = fakeIo();
                assert.equal(await listSnapshots(cluster, options, io), 4);
                assert.match(printed().out, new RegExp(`${nameAt(1)}[^]*NOT READ offsite: ${why}`));
                await assert.rejects(find(nameAt(2)), new RegExp(`offsite: ${why}`));
                await assert.rejects(find(), new RegExp(`offsite: ${why}.*newest readable snapshot is ${nameAt(1)}`));
                assert.equal(await find(nameAt(1)), nameAt(1));
                assert.equal(await storing(manifest(3), line!).find(), nameAt(3));
            });
        }

        it("keeps quorate snapshot prune away from a store that has a newer one", async () => {
            const { cluster, queried } = storing(manifest(1), '{"format":2}');
            const { io, printed } = fakeIo();
            assert.equal(await pruneSnapshots(cluster, options, io), 4);
            assert.match(printed().err, new RegExp(`offsite: a manifest: format is ${NEWER}`));
            assert.deepEqual(
                queried.filter((command) => command.includes("prune")),
                [],
            );
        });

        it("is not required of other JSON files in a store", async () => {
            assert.equal(
                await listSnapshots(storing(manifest(1), '{"name":"notes"}').cluster, options, fakeIo().io),
                0,
            );
        });
    });
});
