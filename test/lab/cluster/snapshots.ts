import assert from "node:assert/strict";
import type { SnapshotList } from "../../../maintenance/report/snapshotList";
import { type ClusterLab, untilPrinted } from "../clusterLab";
import { applied } from "../preparedCluster";
import { SnapshotStore } from "../snapshotStore";
import { healthy } from "./healthy";

/**
 * Test cases for a cluster that has never had snapshots. They remove the policy again, and leave the snapshots in the
 * store.
 */
export function snapshotCases(lab: ClusterLab): void {
    const store = new SnapshotStore(lab);

    before(() => store.start());
    after(() => store.stop());

    async function listSnapshots(): Promise<SnapshotList["snapshots"]> {
        const { status, stdout, stderr } = await lab.quorate("snapshot", "list", "--json");
        assert.equal(status, 0, stderr);
        return (JSON.parse(stdout) as SnapshotList).snapshots;
    }
    const runSnapshotCheck = (host: string) => lab.on(host, "systemctl start quorate-snapshot.service; true");

    it("starts with the next pulumi up, and restarts nothing", async () => {
        const runningProcesses = () =>
            lab.on("cp1", "ctr -n k8s.io tasks ls -q | sort; systemctl show -p MainPID kubelet containerd");
        const before = await runningProcesses();
        await store.configure();
        await applied(lab);
        await healthy(lab);
        assert.equal(await runningProcesses(), before);
        assert.equal((await listSnapshots()).length, 1);
        const again = await lab.pulumi("preview", "--expect-no-changes");
        assert.equal(again.status, 0, again.stdout);
    });

    it("takes a snapshot on demand, which a restore would choose", async () => {
        const { status, stdout, stderr } = await lab.quorate("snapshot", "create", "--host", "cp2");
        assert.equal(status, 0, stderr);
        assert.equal((await listSnapshots())[0]?.name, stdout.trim());
        const proof = await lab.quorate("snapshot", "verify", "--key", store.keyFile, "--deep");
        assert.equal(proof.status, 0, proof.stderr + proof.stdout);
        assert.match(proof.stdout, /contents: the database and the cluster's keys are intact\n[^]* pods\n/);
    });

    it("is unhealthy while its store is down, and healthy once the store is back", async () => {
        store.stop();
        await runSnapshotCheck("cp1");
        const failed = /PROBLEM cp1: its last snapshot failed: offsite cannot be listed/;
        const { status, stdout } = await lab.quorate("status");
        assert.equal(status, 4);
        assert.match(stdout, failed);
        await store.start();
        await untilPrinted("the store to be back", 60_000, () => lab.quorate("snapshot", "list"), / offsite\n/);
        // The other hosts may have checked the store while it was down.
        for (const host of ["cp1", "cp2", "cp3"]) await runSnapshotCheck(host);
        await healthy(lab);
    });

    it("stops when the policy is removed, and keeps its snapshots", async () => {
        const { length } = await listSnapshots();
        lab.configure((cluster) => ({ ...cluster, snapshots: { recipients: [] } }));
        await applied(lab);
        await healthy(lab);
        const left = "ls -d /usr/local/lib/quorate/snapshot /var/lib/quorate/snapshots 2>/dev/null; true";
        assert.equal(await lab.on("cp1", left), "");
        const { stdout } = await lab.program("ls", store.folder);
        assert.equal(stdout.split("\n").filter((name) => name.endsWith(".tar.zst.age")).length, length);
    });
}
