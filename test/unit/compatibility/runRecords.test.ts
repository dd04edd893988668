import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import path from "node:path";
import { restoreNotes } from "../../../maintenance/rolling/drainRecord";
import { readJson } from "../../../maintenance/adapters/kubernetes/client/apiRequests";
import {
    openDrainStore,
    openFaultStore,
    openUnattendedStore,
} from "../../../maintenance/adapters/kubernetes/runRecords";
import { markDrained } from "../../../maintenance/ports/drains";
import { activePause } from "../../../maintenance/ports/unattended";
import { takeLocalLock } from "../../../maintenance/engine/lock/clusterLock";
import { OwnRuns } from "../../../maintenance/engine/unattended/ownRuns";
import { LOCAL_PODS_NOTE } from "../../../maintenance/phases/node/localPodsNote";
import { REACHABLE_NOTE } from "../../../maintenance/phases/node/verifyNetwork";
import { parseWorkloads, WORKLOADS_NOTE } from "../../../maintenance/phases/workloadRecord";
import { rollBackScript, showProgressScript } from "../../../steps/kubeadmUpgrade/upgradeScripts";
import { sampleInventory } from "../../fakes/sampleCluster";
import { bashHost } from "../steps/bashHost";
import { apiWith } from "./objectStore";
import { lostFields, RELEASED, releasedJson, releasedText } from "./released";
import { loadHostFiles } from "./releasedHost";
import { heldHere, storedRuns } from "./releasedRuns";

describe("what runs of version 0.3.0 stored", () => {
    const [faults, drained, unattended] = ["faults", "drained", "unattended"].map((name) =>
        releasedJson(`cluster/0.3.0-quorate-${name}.json`),
    );
    const fault = JSON.parse(unattended.data.fault);

    describe("in the cluster", () => {
        const { api } = apiWith(faults, drained, unattended);

        it("is read with every field that a later run checks: quorate-faults", async () => {
            const stored = JSON.parse(faults.data.runs);
            // Version 0.3.0 writes this field, but does not read it either.
            for (const { nodes } of Object.values(stored)) delete nodes[0].reached.pods;
            assert.deepEqual(lostFields(stored, await openFaultStore(api).read()), []);
        });

        it("keeps the host out of service: quorate-drained", async () => {
            const record = await openDrainStore(api).read();
            assert.deepEqual(lostFields(JSON.parse(drained.data.hosts), record), []);
            assert.deepEqual(markDrained(sampleInventory(), record).outOfService, ["w1"]);
        });

        it("is written back whole, in the current version: quorate-drained", async () => {
            const own = apiWith(drained).api;
            const store = openDrainStore(own);
            const path = "/api/v1/namespaces/kube-system/configmaps/quorate-drained";
            const version = async () => (await readJson(own, path)).metadata.annotations["quorate.dev/format-version"];
            const record = await store.read();
            await store.write(record);
            assert.deepEqual([await version(), await store.read()], ["2", record]);
        });

        it("gives undrain the notes for its verification: quorate-drained", async () => {
            const notes = new Map();
            await restoreNotes({
                host: { name: "w1" },
                ports: { drains: openDrainStore(api), hosts: { bootId: async () => "after the repair" } },
                notes: { write: async (key, value) => notes.set(key, value) },
                settings: {},
            });
            assert.ok(notes.has(LOCAL_PODS_NOTE) && notes.has(REACHABLE_NOTE));
            assert.deepEqual(
                parseWorkloads(notes.get(WORKLOADS_NOTE)).map(({ owner, bound }) => [owner, bound[0].name]),
                [["StatefulSet/db", "db-0"]],
            );
        });

        it("keeps its pause, fault and schedule: quorate-unattended", async () => {
            const state = await openUnattendedStore(api).read();
            const [pause, reboot] = ["pause", "schedule.reboot"].map((key) => JSON.parse(unattended.data[key]));
            assert.deepEqual(lostFields({ pause, fault, schedules: { reboot } }, state), []);
            assert.equal(activePause(state, new Date(reboot.seenAt))?.reason, "change freeze");
        });
    });

    describe("in a run's directory", () => {
        const { home } = storedRuns();

        for (const [name, pending] of Object.entries({ pending: fault, published: undefined })) {
            it(`marks an unattended run that has stopped at a fault: ${name}`, () => {
                const runs = new OwnRuns(path.join(RELEASED, "unattended-0.3.0", name));
                assert.deepEqual(
                    [runs.list(), runs.pendingFault(), runs.isUnfinished(fault.runId)],
                    [[fault.runId], pending, false],
                );
            });
        }

        it("shows whether the run's earlier process is known to be dead", () => {
            const stored = releasedText("journals/reboot-downtime-0.3.0/processes");
            const isDead = (processes: string) => {
                writeFileSync(path.join(home(), "processes"), processes);
                return takeLocalLock(home(), "run");
            };
            assert.deepEqual([isDead(stored), isDead(heldHere(stored))], [false, true]);
        });
    });

    describe("on a kubeadm host", () => {
        const host = bashHost();

        it("is found and rolled back: the backup of an upgrade", () => {
            loadHostFiles(host(), "0.3.0-kubeadm-backup");
            const files = () =>
                ["manifests/kube-apiserver.yaml", "pki/apiserver.crt"].map((file) =>
                    host().read(`/etc/kubernetes/${file}`),
                );
            assert.deepEqual(files(), ["image: kube-apiserver:v1.36.3\n", "renewed\n"]);
            assert.equal(host().run(showProgressScript("run-1")).stdout, "version v1.36.3\nprepared yes\n");
            assert.deepEqual(host().run(rollBackScript("run-1", [])), { code: 0, stdout: "", stderr: "" });
            assert.deepEqual(files(), ["image: kube-apiserver:v1.35.4\n", "previous\n"]);
        });
    });
});
