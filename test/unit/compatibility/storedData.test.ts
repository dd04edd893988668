import assert from "node:assert/strict";
import { cpSync, readdirSync } from "node:fs";
import path from "node:path";
import { parse } from "yaml";
import { ownership } from "../../../maintenance/actions/leave/ownership";
import { openHostTeardown } from "../../../maintenance/adapters/host/hostTeardown";
import { openRestoreControl } from "../../../maintenance/adapters/host/restoreControl";
import { readSnapshotStatus } from "../../../maintenance/adapters/host/snapshotStatus";
import { readInventoryRecord } from "../../../maintenance/adapters/kubernetes/inventoryRecord";
import { CORDONED_BY } from "../../../maintenance/ports/nodes";
import { AVOIDED_TAINT } from "../../../maintenance/adapters/kubernetes/nodeControl";
import { openRunLease, openRunMirror } from "../../../maintenance/adapters/kubernetes/runRecords";
import { parseOutputs } from "../../../maintenance/adapters/pulumi/stackOutputs";
import { readClusterFile } from "../../../maintenance/adapters/readClusterFile";
import { systemClock } from "../../../maintenance/base/clock";
import { LockHeldError } from "../../../maintenance/base/errors";
import { isPlanning, isUpRun, parseHolder } from "../../../maintenance/ports/runStore";
import { lockedCommand } from "../../../maintenance/ports/restore";
import { mirroredJournal } from "../../../maintenance/engine/journal/mirroredJournal";
import { RunLock } from "../../../maintenance/engine/lock/runLock";
import { MARKER } from "../../../maintenance/export/exportFolder";
import { readObjects } from "../../../maintenance/export/readObjects";
import { parseEvents } from "../../../maintenance/probe/maintenanceEvents";
import { parseProbeReport } from "../../../maintenance/probe/reportShape";
import { sampleSchema } from "../../../maintenance/probe/sample";
import { availabilityPage } from "../../../maintenance/report/availabilityPage";
import { parseClusterConfig } from "../../../model/clusterConfig";
import { clusterFileInventory, parseClusterFile } from "../../../model/clusterFile";
import { Duration } from "../../../model/duration";
import { parseInventory } from "../../../model/inventory";
import { parseLeaveRequest } from "../../../model/leaveRequest";
import { renderHostScript } from "../../../steps/hostScript";
import { restoreNodesScript } from "../../../steps/restore/restoreScripts";
import { remoteTo } from "../../contract/maintenance/remoteTo";
import { fakeClock } from "../../fakes/fakeClock";
import { bashHost } from "../steps/bashHost";
import { accept, makeAcceptable, contents } from "../steps/host/acceptableHost";
import { PROGRAMS, script as resetScript, resettable } from "../steps/host/resettableHost";
import { apiWith } from "./objectStore";
import {
    leaveCommands,
    lostFields,
    PROFILES,
    RELEASED,
    releasedJson,
    releasedNames,
    releasedStack,
    releasedText,
} from "./released";

const ndjson = (name: string) =>
    releasedText(name)
        .trimEnd()
        .split("\n")
        .map((line) => JSON.parse(line));

describe("what the released version stored", () => {
    describe("as a stack's outputs and requests", () => {
        for (const profile of PROFILES) {
            it(`is read with every field: ${profile}`, () => {
                const { inventory, kubeconfig } = releasedStack(profile).outputs;
                const stored = { inventory, kubeconfig };
                assert.deepEqual(lostFields(stored, parseOutputs(JSON.stringify(stored), profile)), []);
                const requests = leaveCommands(profile).map(({ inputs }) => inputs!.stdin);
                const count = (wanted) => requests.filter((text) => JSON.parse(text).purpose === wanted).length;
                assert.deepEqual(["leave", "destroy", "change"].map(count), [inventory.hosts.length, 1, 1]);
                for (const request of requests) {
                    // Nothing reads it; a new value makes the command run again.
                    const { turn: _, ...fields } = JSON.parse(request);
                    assert.deepEqual(lostFields(fields, parseLeaveRequest(request)), []);
                }
            });
        }

        for (const file of releasedNames("inventory").filter((name) => name !== "configmap.json")) {
            it(`is read with every field: ${file}`, () => {
                const stored = releasedJson(`inventory/${file}`);
                assert.deepEqual(lostFields(stored, parseInventory(stored)), []);
            });
        }
    });

    it("is accepted as a stack's configuration, with the keys that version 0.5.0 added", () => {
        const stored = releasedJson("config-0.5.0.json");
        const config = parseClusterConfig(stored);
        assert.deepEqual(lostFields({ security: stored.security, disposable: stored.disposable }, config), []);
        assert.ok(config.snapshots.areDeclined);
    });

    describe("as a cluster file", () => {
        for (const name of releasedNames("cluster-file")) {
            it(`is read with every field: ${name}`, () => {
                const stored = parse(releasedText(`cluster-file/${name}`));
                const { inventory } = readClusterFile(path.join(RELEASED, "cluster-file", name));
                assert.equal(inventory.hosts.length, stored.hosts.length);
                assert.deepEqual(lostFields(stored, parseClusterFile(stored, name)), []);
            });

            it(`describes the same cluster as in its release: ${name}`, () => {
                const released = releasedJson(`cluster-file-inventory/${path.basename(name, ".yaml")}.json`);
                const file = parseClusterFile(parse(releasedText(`cluster-file/${name}`)), name);
                const inventory = clusterFileInventory(file, name);
                assert.deepEqual(lostFields(released, inventory), []);
                assert.equal(inventory.etcd.members.length, released.etcd.members.length);
                assert.equal(inventory.loadBalancers.length, released.loadBalancers.length);
            });
        }
    });

    describe("in the cluster", () => {
        const { runId } = ndjson("journals/lab-reboot/journal.ndjson")[0];
        const claim = (lease: string, run: string) => {
            const { api, objects } = apiWith(releasedJson(`cluster/${lease}.json`));
            const { machine } = parseHolder(releasedJson("cluster/lease.json").spec.holderIdentity)!;
            const holder = { user: "ann", machine, pid: 1, runId: run };
            const options = { clock: fakeClock(), holder, isAlive: () => false, hasEnded: isUpRun };
            return RunLock.acquire({ ...options, store: openRunLease(api) }).then(() => objects[0]);
        };

        it("is read: the inventory", async () => {
            const stored = releasedJson("inventory/configmap.json");
            assert.deepEqual(
                lostFields(JSON.parse(stored.data.inventory), await readInventoryRecord(apiWith(stored).api)),
                [],
            );
        });

        it("is read: the Lease, with its holder and lender", async () => {
            const stored = releasedJson("cluster/lease-lent.json");
            const { holder, lender, acquiredAt, renewedAt, durationSeconds } = (await openRunLease(
                apiWith(stored).api,
            ).read())!;
            assert.deepEqual(
                [parseHolder(holder)?.runId, isPlanning(holder), parseHolder(lender)?.runId],
                ["change", true, runId],
            );
            assert.deepEqual(
                [acquiredAt, renewedAt, durationSeconds],
                [new Date(stored.spec.acquireTime), new Date(stored.spec.renewTime), 60],
            );
        });

        for (const lease of ["lease", "lease-lent"]) {
            it(`keeps the cluster locked for all but the stopped run: ${lease}`, async () => {
                await assert.rejects(
                    claim(lease, "another"),
                    (error) => error instanceof LockHeldError && error.holder.endsWith(runId),
                );
                assert.match((await claim(lease, runId)).spec.holderIdentity, /^ann@/);
            });
        }

        it("does not lock the cluster after the release", async () => {
            assert.match((await claim("lease-released", "another")).spec.holderIdentity, /^ann@/);
        });

        it("is read, and written with the same fields: quorate-run", async () => {
            const stored = releasedJson("cluster/quorate-run.json");
            const mirror = openRunMirror(apiWith(stored).api);
            assert.equal(await mirror.read(), stored.data.run);
            const { hosts, ...header } = JSON.parse(stored.data.run);
            const journal = mirroredJournal({ entries: [], append: async () => undefined }, mirror, header);
            const [phase, state] = hosts.w1.split(" ");
            await mirror.write("");
            await journal.append({ kind: "phase", host: "w1", phase, state });
            await journal.settle({ remove: false });
            assert.equal(await mirror.read(), stored.data.run);
        });

        it("is recognized: the cordon and the taint of a stopped run", () => {
            const { metadata, spec } = releasedJson("cluster/node.json");
            assert.equal(metadata.annotations[CORDONED_BY], runId);
            assert.ok(spec.taints.some(({ key }) => key === AVOIDED_TAINT));
        });
    });

    describe("on a host", () => {
        const host = bashHost();
        const inventory = parseInventory(releasedStack("snapshots").outputs.inventory);
        const cp1 = inventory.hosts.find(({ name }) => name === "cp1")!;
        const cluster = { name: "lab", foundingId: inventory.foundingId! };
        const remote = () => remoteTo("cp1", host());
        const control = () =>
            openRestoreControl(remote(), { inventory, clock: systemClock, timeout: Duration.seconds(60) });
        beforeEach(() => cpSync(path.join(RELEASED, "host"), host().at("/var/lib/quorate"), { recursive: true }));

        it("still matches: the owner file, for the preflight checks, for steps and for host removal", async () => {
            const before = contents(makeAcceptable(host()));
            const accepted = accept(host(), {
                name: "cp1",
                founding: cluster.foundingId,
                change: (input) => (input.name = "lab"),
            });
            assert.deepEqual([accepted.code, accepted.stdout], [0, releasedText("host/owner")], accepted.stderr);
            assert.deepEqual(contents(host()), before);
            const step = host().run(
                renderHostScript({ step: "test", body: "", bringsLibrary: true }, { cluster: "lab", host: "cp1" }),
            );
            assert.equal(step.code, 0, step.stderr);
            assert.deepEqual(ownership(cp1, await openHostTeardown(remote()).storedState(cp1), cluster), {
                kind: "ours",
            });
        });

        it("is removed by a reset, with the files that it lists", () => {
            resettable(host());
            const listed = releasedText("host/files")
                .trimEnd()
                .split("\n")
                .filter((file) => file.startsWith("/etc/"));
            assert.ok(listed.length > 3);
            for (const file of listed) host().write(file, "");
            host().write("/var/lib/quorate/files", listed.map((file) => `${host().at(file)}\n`).join(""));
            const { code, stderr } = host().runWith(PROGRAMS, `set -- lab ${cluster.foundingId}\n${resetScript}`);
            assert.equal(code, 0, stderr);
            assert.deepEqual(
                [...listed, "/var/lib/quorate"].filter((file) => host().exists(file)),
                [],
            );
        });

        it("is read, taken over and released: the host lock", async () => {
            const stored = releasedJson("host/restore");
            const { claim } = await control().storedState("cp1");
            assert.deepEqual(claim, stored);
            assert.equal(lockedCommand(claim!), `quorate restore ${stored.snapshot}`);
            assert.equal(parseHolder(claim!.holder)?.runId, `restore-${stored.id}`);
            const ours = { ...claim!, holder: "ann@bastion pid 1 run restore" };
            assert.deepEqual(await control().claim("cp1", ours), stored);
            assert.deepEqual(await control().claim("cp1", ours, claim), ours);
            await control().claim("cp1", claim!, ours);
            assert.equal(host().read("/var/lib/quorate/restore"), releasedText("host/restore"));
            await control().release("cp1", claim!);
            assert.deepEqual(
                readdirSync(host().at("/var/lib/quorate")).filter((file) => /^(restore|nodes-before-.*)$/.test(file)),
                [],
            );
        });

        it("is applied: the node labels from before a restore", () => {
            host().fake("kubectl", 'case "$*" in *jsonpath*) echo w1 ;; esac');
            const { code, stderr } = host().run(restoreNodesScript(releasedJson("host/restore").id, [], []));
            assert.equal(code, 0, stderr);
            assert.match(host().calls().join("\n"), /label node w1 --overwrite quorate\.dev\/pool=default/);
        });

        it("is read: the result of the last snapshot check", async () => {
            const status = await readSnapshotStatus(remote(), cp1);
            const { takenAt } = releasedJson(`snapshot/${releasedJson("host/restore").snapshot}.json`);
            assert.deepEqual([status?.newest, status?.failure], [{ "own disk": new Date(takenAt) }, undefined]);
            assert.ok(status!.lookedAt >= new Date(takenAt));
        });
    });

    describe("on the operator's machine", () => {
        for (const [name, version] of Object.entries({ "report-1": 1, "report-2": 2, "0.4.0-report": 2 })) {
            it(`is read with every field, and shown: ${name}.json, version ${version}`, () => {
                const file = `probe/${name}.json`;
                const { schemaVersion, ...stored } = releasedJson(file);
                const report = parseProbeReport(releasedText(file), file);
                assert.deepEqual([schemaVersion, lostFields(stored, report)], [version, []]);
                assert.ok(report.failures.length > 0 && report.phases.length > 0);
                assert.match(availabilityPage(report), /404/);
            });
        }

        it("is read with every field, and today's name of its verdict: an inconclusive report in version 2", () => {
            const file = "probe/4e8aa270-inconclusive.json";
            const report = parseProbeReport(releasedText(file), file);
            assert.deepEqual(lostFields(releasedJson(file), report), ["/schemaVersion", "/verdict"]);
            assert.equal(report.verdict, "inconclusive");
            assert.match(availabilityPage(report), /class="verdict warn"><strong>inconclusive</);
        });

        it("is read with every field, and shown: an inconclusive report with an announced outage in version 3", () => {
            const file = "probe/0.5.0-report.json";
            const { schemaVersion, ...stored } = releasedJson(file);
            const report = parseProbeReport(releasedText(file), file);
            assert.deepEqual([schemaVersion, lostFields(stored, report)], [3, []]);
            assert.equal(report.announcedOutages?.[0]?.workload, "StatefulSet shop/db");
            assert.match(availabilityPage(report), /class="verdict warn"><strong>inconclusive</);
        });

        it("is read with every field: samples and events", () => {
            const samples = ["probe/samples.ndjson", "probe/0.4.0-samples.ndjson.br"].flatMap(ndjson);
            assert.deepEqual(
                lostFields(
                    samples,
                    samples.map((sample) => sampleSchema.parse(sample)),
                ),
                [],
            );
            const { phases, lanes, unreadableLines } = parseEvents(releasedText("journals/lab-reboot/events.ndjson"));
            assert.equal(unreadableLines, 0);
            assert.ok(phases.length > 0 && lanes.length > 0);
        });

        it("is read with every object: an export", async () => {
            const directory = path.join(RELEASED, "export");
            const files = readdirSync(directory, { recursive: true, encoding: "utf8" }).filter((file) =>
                file.endsWith(".yaml"),
            );
            assert.ok(files.includes(MARKER));
            const stored = files
                .filter((file) => file !== MARKER)
                .sort()
                .map((file) => parse(releasedText(`export/${file}`)));
            assert.ok(stored.length > 5);
            assert.deepEqual(await readObjects(directory), stored);
        });
    });
});
