import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import path from "node:path";
import { projectDirectory } from "../../../lab/cluster/pulumi";
import { ensurePrograms } from "../../../lab/programs";
import { Progress } from "../../../lab/progress";
import { ageKeys } from "../../contract/steps/snapshotHost";
import { type ClusterLab, untilPrinted } from "../clusterLab";
import { applied } from "../preparedCluster";
import { APPLICATION, PATIENT, probeDuring } from "../probing";
import { healthy } from "./healthy";

export function restoreCases(lab: ClusterLab): void {
    it("has the objects of the snapshot and no later ones, and fails no request to the application", async () => {
        await enableSnapshots(lab);
        const snapshot = await markedSnapshot(lab);
        const kubelet = () => lab.on("w1", "systemctl show kubelet --property InvocationID");
        const before = await kubelet();
        await restoreUnderLoad(lab, snapshot.name);
        await assertRestored(lab, snapshot);
        assert.equal(await kubelet(), before, "a worker's kubelet needs no restart");
    });
}

/** The file with the key that decrypts this lab's snapshots. */
export const snapshotKey = (lab: ClusterLab): string => path.join(lab.state, "snapshots.key");

/** Gives the cluster a snapshot policy without a store. */
export async function enableSnapshots(lab: ClusterLab): Promise<void> {
    await ensurePrograms(["age"], new Progress());
    const { identity, recipient } = ageKeys();
    writeFileSync(snapshotKey(lab), identity, { mode: 0o600 });
    // Released versions do not know that key.
    const declined = lab.checkout === projectDirectory && { allowLocalOnly: true };
    lab.configure((cluster) => ({ ...cluster, snapshots: { recipients: [recipient], ...declined } }));
    await applied(lab);
}

/** A snapshot, and the UID and data of a Secret in it. */
export interface MarkedSnapshot {
    readonly name: string;
    readonly secret: string;
}

/** Takes a snapshot that differs from the cluster afterwards: it has one Secret more and one ConfigMap less. */
export async function markedSnapshot(lab: ClusterLab): Promise<MarkedSnapshot> {
    await kubectl(lab, "create secret generic earlier --from-literal=key=value");
    const secret = await kubectl(lab, SECRET);
    const { status, stdout, stderr } = await lab.quorate("snapshot", "create", "--host", "cp2");
    assert.equal(status, 0, stderr);
    await kubectl(lab, "delete secret earlier");
    await kubectl(lab, "create configmap later");
    return { name: stdout.trim(), secret };
}

/** Asserts that the cluster has the snapshot's state, and works. */
export async function assertRestored(lab: ClusterLab, { secret }: MarkedSnapshot): Promise<void> {
    assert.equal(await kubectl(lab, SECRET), secret);
    assert.equal(await kubectl(lab, "get configmap later --ignore-not-found"), "");
    await assertControllersWork(lab);
}

/** Runs `quorate restore`, which must succeed. @returns all its output */
export async function restore(lab: ClusterLab, snapshot: string): Promise<string> {
    const { status, stdout, stderr } = await lab.quorate("restore", snapshot, "--key", snapshotKey(lab), "--yes");
    assert.equal(status, 0, stderr + stdout);
    assert.match(stdout, /its API was down for \d+ s/);
    console.log(`      ${stdout.split("\n")[0]}`);
    return stderr + stdout;
}

/**
 * Runs `quorate restore`, and asserts that no request to the application fails. The application's pods must be in the
 * snapshot.
 * @returns the restore's output
 */
export async function restoreUnderLoad(lab: ClusterLab, snapshot: string): Promise<string> {
    let printed = "";
    const work = async () => void (printed = await restore(lab, snapshot));
    const load = [...APPLICATION, "--no-api", ...PATIENT];
    const { report, output } = await probeDuring(lab, "restore", work, load);
    assert.equal(report.verdict, "within budget", output);
    return printed;
}

/** The cluster is healthy, and a rollout completes without a manual restart of any controller. */
export async function assertControllersWork(lab: ClusterLab): Promise<void> {
    await healthy(lab);
    await kubectl(lab, "rollout restart deployment/web");
    await untilPrinted(
        "a restarted application",
        180_000,
        () => lab.kubectl("rollout", "status", "deployment/web", "--timeout=3s"),
        /successfully rolled out/,
    );
}

const SECRET = "get secret earlier -o 'jsonpath={.metadata.uid} {.data.key}'";
const kubectl = (lab: ClusterLab, words: string) =>
    lab.on("cp1", `kubectl --kubeconfig /etc/kubernetes/admin.conf ${words}`);
