import assert from "node:assert/strict";
import { ClusterLab } from "../clusterLab";
import { assertClean } from "../cluster/changed";
import { healthy } from "../cluster/healthy";
import { removeHosts } from "../cluster/inventory";
import { HOSTS, bootIds, assertNoLeftovers } from "../cluster/traces";
import { ForeignHostsFixture } from "../deploy/foreign";
import { STRANGE, throughBastion } from "../deploy/strangeHosts";
import { applied, preparedCluster } from "../preparedCluster";
import { PATIENT_RUN } from "../probing";

/** The tests share one cluster and run in this order. */
describe("a cluster of unusually configured hosts, which the user deploy reaches through a bastion", function () {
    this.timeout(20 * 60_000);
    const lab = new ClusterLab();
    const offer = new ForeignHostsFixture(lab);

    before(async function () {
        await preparedCluster(this, lab, STRANGE);
        throughBastion(lab);
    });
    after(async () => lab.stop());

    it("is created by one pulumi up, which finds nothing to change afterwards", async () => {
        const { seconds } = await applied(lab);
        console.log(`      made in ${seconds.toFixed(1)} s`);
        const { status, stdout, stderr } = await lab.pulumi("preview", "--expect-no-changes");
        assert.equal(status, 0, stderr + stdout);
    });

    it("is healthy in quorate status", async () => {
        await healthy(lab);
        const { stdout } = await lab.quorate("status", "--verbose");
        for (const host of HOSTS) assert.match(stdout, new RegExp(`\\b${host}\\b`));
    });

    it("refuses hosts that are already in use as worker, control planes and load balancer, and touches none", async () => {
        await offer.prepare();
        await offer.refused();
    });

    it("touches none of them when they are removed from the configuration", () => offer.takenBack());

    it("reboots a host of each role", async () => {
        const hosts = ["w1", "cp1", "lb1"];
        const before = await bootIds(lab, hosts);
        const chosen = hosts.flatMap((host) => ["--host", host]);
        const { status, stdout, stderr } = await lab.quorate("reboot", ...chosen, ...PATIENT_RUN);
        assert.equal(status, 0, stderr + stdout);
        const after = await bootIds(lab, hosts);
        for (const host of hosts) assert.notEqual(after.get(host), before.get(host), host);
        await assertNoLeftovers(lab);
    });

    it("removes a worker with pulumi up, which drains and resets it", async () => {
        removeHosts(lab, ["w3"]);
        await applied(lab);
        await healthy(lab);
        const { stdout } = await lab.kubectl("get", "nodes", "-o", "name");
        assert.doesNotMatch(stdout, /node\/w3/);
        await assertClean(lab, "w3");
    });

    it("is destroyed while its configuration lists foreign hosts, which stay unchanged while its own are cleaned", async () => {
        await offer.refused();
        const { status, stdout, stderr } = await lab.pulumi("destroy", "--yes", "--skip-preview");
        assert.equal(status, 0, stderr + stdout);
        for (const host of HOSTS) await assertClean(lab, host);
        await offer.untouched();
    });
});
