import assert from "node:assert/strict";
import { ClusterLab } from "../clusterLab";
import { EXPIRE_SOON, untilExpired } from "../cluster/broken";
import { healthy } from "../cluster/healthy";
import { bootIds } from "../cluster/traces";
import { addHosts } from "../cluster/inventory";
import { applied, preparedCluster } from "../preparedCluster";

const FOUNDERS = ["lb1", "lb2", "cp1", "w1"];
const OTHERS = ["cp2", "cp3"];

/** One cluster for all of it, in this order. */
describe("a cluster whose certificates have ended", function () {
    this.timeout(20 * 60_000);
    const lab = new ClusterLab();

    before(async function () {
        const hosts = Object.fromEntries([...FOUNDERS, ...OTHERS].map((name) => [name, ""]));
        await preparedCluster(this, lab, hosts, FOUNDERS);
        await applied(lab);
    });
    after(async () => lab.stop());

    async function revived(controlPlanes: string[]): Promise<void> {
        const boots = await bootIds(lab, controlPlanes);
        await Promise.all(controlPlanes.map((host) => lab.on(host, EXPIRE_SOON)));
        await untilExpired(lab);

        const { status, stderr } = await lab.quorate("certs", "renew", "--no-probe");
        assert.equal(status, 0, stderr);
        assert.match(stderr, /the API responds again/);
        await healthy(lab);
        assert.deepEqual(await bootIds(lab, controlPlanes), boots);
    }

    it("renews those of a single control plane before they end, and goes on", async () => {
        const { status, stderr } = await lab.quorate("certs", "renew", "--no-probe");
        assert.equal(status, 0, stderr);
        assert.match(stderr, /cp1 is the only control plane/);
        await healthy(lab);
    });

    it("is there again after one command, with a single control plane", async () => revived(["cp1"]));

    it("is there again after one command, with three control planes", async () => {
        addHosts(lab, OTHERS);
        await applied(lab);
        await revived(["cp1", ...OTHERS]);
    });
});
