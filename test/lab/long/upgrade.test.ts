import assert from "node:assert/strict";
import { addHosts } from "../cluster/inventory";
import { assertRestored, enableSnapshots, type MarkedSnapshot, markedSnapshot, restore } from "../cluster/restored";
import { minorUpgradeCases } from "../cluster/topology";
import { assertNothingToUpgrade, olderCluster, releaseOf, upgrade } from "../cluster/upgraded";
import { ClusterLab, orSkip } from "../clusterLab";
import { applied, startHosts } from "../preparedCluster";

/** The tests of the other profiles start with the same upgrade. */
describe("an upgrade by one minor version", function () {
    this.timeout(30 * 60_000);
    this.bail(true);
    const lab = new ClusterLab();
    let snapshot: MarkedSnapshot;

    before(async function () {
        await orSkip(this);
        await olderCluster(lab);
        await enableSnapshots(lab);
        snapshot = await markedSnapshot(lab);
    });
    after(async () => lab.stop());

    minorUpgradeCases(lab, "default");

    it("restores a snapshot from before the upgrade, and then upgrades the add-ons again", async () => {
        await restore(lab, snapshot.name);
        await assertRestored(lab, snapshot);
        const { stdout } = await lab.quorate("upgrade", "--dry-run");
        assert.match(stdout, /^Would upgrade.*\n {2}1\. kubeadm's configuration and the add-ons\nThe cluster:/);
        await upgrade(lab, "--no-probe");
        await assertNothingToUpgrade(lab);
    });

    it("lets control planes join, which serve pod logs", async () => {
        await startHosts(lab, { cp4: "", cp5: "" });
        addHosts(lab, ["cp4", "cp5"]);
        await applied(lab);
        assert.equal(await releaseOf(lab, "cp4"), "current");
        const own = "--kubeconfig /etc/kubernetes/admin.conf --server https://$(hostname -I | cut -d' ' -f1):6443";
        assert.notEqual(await lab.on("cp4", `kubectl ${own} -n kube-system logs kube-apiserver-cp1 --tail 1`), "");
    });
});
