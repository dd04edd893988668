import assert from "node:assert/strict";
import { profiles } from "../../../lab/profiles";
import { healthy } from "../cluster/healthy";
import { addHosts } from "../cluster/inventory";
import { assertRestored, enableSnapshots, type MarkedSnapshot, markedSnapshot, restore } from "../cluster/restored";
import { bootIds } from "../cluster/traces";
import {
    assertEmptyPreview,
    assertNothingToUpgrade,
    assertPatched,
    offerUpdates,
    olderCluster,
    PROCESSES,
    releaseOf,
    stage,
    upgrade,
} from "../cluster/upgraded";
import { ClusterLab, orSkip } from "../clusterLab";
import { applied, startHosts } from "../preparedCluster";
import { RATE, underLoad } from "../probing";

for (const profile of ["default", "compact", "external-etcd", "local-balancer", "pound"] as const) {
    describe(`an upgrade by one minor version, profile ${profile}`, function () {
        this.timeout(30 * 60_000);
        this.bail(true);
        const lab = new ClusterLab();
        const hosts = [...profiles[profile].hosts];
        const isDefault = profile === "default";
        let snapshot: MarkedSnapshot;

        before(async function () {
            await orSkip(this);
            await olderCluster(lab, profile);
            if (!isDefault) return;
            await enableSnapshots(lab);
            snapshot = await markedSnapshot(lab);
        });
        after(async () => lab.stop());

        it("is staged by a pulumi up that restarts nothing", async () => {
            const processes = () => Promise.all(hosts.map(async (host) => `${host}\n${await lab.on(host, PROCESSES)}`));
            const before = await processes();
            assert.match(await stage(lab, "current"), /run `quorate upgrade` afterwards/);
            assert.deepEqual(await processes(), before);
            assert.match((await lab.quorate("status")).stdout, /run `quorate upgrade`/);
            await assertEmptyPreview(lab);
        });

        it("fails no request, with package updates and a reboot of every host", async () => {
            await offerUpdates(lab, hosts);
            const before = await bootIds(lab, hosts);
            await upgrade(lab, "--packages", "all", ...(isDefault ? [] : ["--no-snapshot"]), ...underLoad(RATE.full));
            const after = await bootIds(lab, hosts);
            for (const host of hosts) assert.notEqual(after.get(host), before.get(host), host);
            for (const host of hosts.filter((name) => /^(cp|w)/.test(name)))
                assert.equal(await releaseOf(lab, host), "current");
            await assertPatched(lab, hosts);
            if (profile === "local-balancer")
                assert.match(await lab.on("cp1", "ss -Htnp state established dst 127.0.0.1:7443"), /"kubelet"/);
            await healthy(lab);
            await assertNothingToUpgrade(lab);
            await assertEmptyPreview(lab);
        });

        if (!isDefault) return;

        it("has a snapshot from before restored, and then upgrades the add-ons again", async () => {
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
}
