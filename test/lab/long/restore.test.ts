import assert from "node:assert/strict";
import type { ChildProcess } from "node:child_process";
import { writeFileSync } from "node:fs";
import path from "node:path";
import { ageKeys } from "../../contract/steps/snapshotHost";
import { hungUp } from "../cluster/heals";
import { healthy } from "../cluster/healthy";
import { lockHolder } from "../cluster/traces";
import { ClusterLab, madeCluster, orSkip, untilPrinted } from "../clusterLab";
import { applied } from "../preparedCluster";
import { APPLICATION, PATIENT, probeBeside } from "../probing";

const OBJECTS = 10_000;
/** Objects of one file: kubectl asks in turn, and several of it side by side. */
const AT_ONCE = 1000;

describe("a cluster that goes back to a snapshot", function () {
    this.timeout(30 * 60_000);
    const lab = new ClusterLab();
    let snapshot: string;
    const keyFile = () => path.join(lab.state, "snapshots.key");
    const restoring = () => ["restore", snapshot, "--key", keyFile(), "--yes"];
    const uids = () =>
        lab.on("cp1", `${KUBECTL} get configmaps -n bulk -o 'jsonpath={.items[*].metadata.uid}' | md5sum`);

    before(async function () {
        await orSkip(this);
        await lab.start();
        await madeCluster(lab);
        const { identity, recipient } = ageKeys();
        writeFileSync(keyFile(), identity, { mode: 0o600 });
        lab.configure((cluster) => ({ ...cluster, snapshots: { recipients: [recipient] } }));
        await applied(lab);
    });
    after(async () => lab.stop());

    it("has every object of then with its UID, and its application has lost no request", async () => {
        await lab.on("cp1", MAKE_OBJECTS);
        const before = await uids();
        const created = await lab.quorate("snapshot", "create", "--host", "cp2");
        assert.equal(created.status, 0, created.stderr);
        snapshot = created.stdout.trim();
        await lab.on("cp1", `${KUBECTL} create configmap later && ${KUBECTL} delete namespace bulk --wait=false`);
        const { report, said } = await probeBeside(
            lab,
            "restore",
            async () => {
                const { status, stdout, stderr } = await lab.quorate(...restoring());
                assert.equal(status, 0, stderr + stdout);
                assert.match(stdout, /its API was away for \d+ s/);
                console.log(`      ${stdout.split("\n")[0]}`);
            },
            [...APPLICATION, "--no-api", ...PATIENT],
        );
        assert.equal(report.verdict, "within budget", said);
        assert.equal(await uids(), before);
        assert.equal(await lab.on("cp1", `${KUBECTL} get configmap later --ignore-not-found`), "");
        await worksOn();
    });

    it("stays as it is at a signal before the data is exchanged, and is restored at one after that", async () => {
        const words = ["restore", snapshot, "--key", keyFile()];
        const kept = () => lab.on("cp1", `${KUBECTL} get configmap kept --ignore-not-found -o name`);
        await lab.on("cp1", `${KUBECTL} create configmap kept`);
        const early = await hungUp(lab, /makes data of the snapshot/, ...words);
        assert.equal(early.status, 130, early.said);
        assert.deepEqual([await kept(), await lockHolder(lab)], ["configmap/kept", ""]);
        await healthy(lab);
        const late = await hungUp(lab, /API servers and etcd end/, ...words);
        assert.equal(late.status, 0, late.said);
        assert.equal(await kept(), "");
        await worksOn();
    });

    for (const moment of ["API servers and etcd end", "etcd gets the data", "begin again"]) {
        it(`goes on when the restore was killed as "${moment}" was said`, async () => {
            const killed = lab.startQuorate(...restoring());
            await saying(killed, moment);
            killed.kill("SIGKILL");
            const again = await lab.quorate(...restoring());
            assert.equal(again.status, 0, again.stderr);
            await worksOn();
        });
    }

    it("has what it had before, when the restore is undone", async () => {
        await lab.on("cp1", `${KUBECTL} create configmap after`);
        const { status, stderr } = await lab.quorate("restore", "--undo", "--key", keyFile(), "--yes");
        assert.equal(status, 0, stderr);
        assert.equal(await lab.on("cp1", `${KUBECTL} get configmap after --ignore-not-found`), "");
        await worksOn();
    });

    /** Controllers act, without a restart by hand. */
    async function worksOn(): Promise<void> {
        await healthy(lab);
        await lab.on("cp1", `${KUBECTL} rollout restart deployment/web`);
        await untilPrinted(
            "a restarted application",
            180_000,
            () => lab.kubectl("rollout", "status", "deployment/web", "--timeout=3s"),
            /successfully rolled out/,
        );
    }
});

/** Waits until a program says something. */
function saying(program: ChildProcess, text: string): Promise<void> {
    return new Promise((resolve, reject) => {
        let said = "";
        program.stderr?.on("data", (data: Buffer) => {
            said += data.toString();
            if (said.includes(text)) resolve();
        });
        program.once("close", () => reject(new Error(`it ended without saying "${text}": ${said}`)));
    });
}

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
