import assert from "node:assert/strict";
import { runWithHangup } from "../cluster/heals";
import { carriedOverCases, changeAfterSnapshot, startBeforeSnapshot } from "../cluster/carriedOver";
import { healthy } from "../cluster/healthy";
import { killedRestoreCases } from "../cluster/killedRestore";
import { assertControllersWork, enableSnapshots, restoreUnderLoad, snapshotKey } from "../cluster/restored";
import { lockHolder } from "../cluster/traces";
import { suiteCluster } from "../clusterLab";

const OBJECTS = 10_000;
/** Objects per file. kubectl sends one request at a time, so several run in parallel. */
const AT_ONCE = 1000;

describe("a cluster that is restored from a snapshot", function () {
    this.timeout(30 * 60_000);
    const lab = suiteCluster();
    let snapshot: string;
    let restoreOutput = "";
    const uids = () =>
        lab.on("cp1", `${KUBECTL} get configmaps -n bulk -o 'jsonpath={.items[*].metadata.uid}' | md5sum`);

    before(() => enableSnapshots(lab));

    // First, because the 10,000 objects below slow every restore down.
    describe("in a restore that is killed", () => killedRestoreCases(lab));

    describe("with 10,000 objects", () => {
        it("has every object of the snapshot with its UID, and fails no request to its application", async () => {
            await lab.on("cp1", MAKE_OBJECTS);
            await startBeforeSnapshot(lab);
            const before = await uids();
            const created = await lab.quorate("snapshot", "create", "--host", "cp2");
            assert.equal(created.status, 0, created.stderr);
            snapshot = created.stdout.trim();
            await changeAfterSnapshot(lab);
            await lab.on("cp1", `${KUBECTL} create configmap later && ${KUBECTL} delete namespace bulk --wait=false`);
            restoreOutput = await restoreUnderLoad(lab, snapshot);
            assert.equal(await uids(), before);
            assert.equal(await lab.on("cp1", `${KUBECTL} get configmap later --ignore-not-found`), "");
            await assertControllersWork(lab);
        });

        carriedOverCases(lab, () => restoreOutput);

        it("is unchanged after a signal before the data swap, and is restored after a later signal", async () => {
            const args = ["restore", snapshot, "--key", snapshotKey(lab)];
            const kept = () => lab.on("cp1", `${KUBECTL} get configmap kept --ignore-not-found -o name`);
            await lab.on("cp1", `${KUBECTL} create configmap kept`);
            const early = await runWithHangup(lab, /stage-data/, ...args);
            assert.equal(early.status, 130, early.output);
            assert.deepEqual([await kept(), await lockHolder(lab)], ["configmap/kept", ""]);
            await healthy(lab);
            const late = await runWithHangup(lab, /stop-etcd/, ...args);
            assert.equal(late.status, 0, late.output);
            assert.equal(await kept(), "");
            await assertControllersWork(lab);
        });

        it("has its previous data after the restore is undone", async () => {
            await lab.on("cp1", `${KUBECTL} create configmap after`);
            const { status, stderr } = await lab.quorate("restore", "--undo", "--key", snapshotKey(lab), "--yes");
            assert.equal(status, 0, stderr);
            assert.equal(await lab.on("cp1", `${KUBECTL} get configmap after --ignore-not-found`), "");
            await assertControllersWork(lab);
        });
    });
});

const KUBECTL = "kubectl --kubeconfig /etc/kubernetes/admin.conf";
const MAKE_OBJECTS = `set -e
${KUBECTL} create namespace bulk
for file in $(seq ${OBJECTS / AT_ONCE}); do
    for number in $(seq ${AT_ONCE}); do
        printf -- '---\\napiVersion: v1\\nkind: ConfigMap\\nmetadata: {namespace: bulk, name: object-%s-%s}\\n' $file $number
    done >/tmp/objects-$file.yaml
    ${KUBECTL} create -f /tmp/objects-$file.yaml >/dev/null &
done
wait`;
