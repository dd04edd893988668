import assert from "node:assert/strict";
import type { ClusterLab } from "../clusterLab";
import { applied } from "../preparedCluster";
import { EXPIRE_SOON, untilExpired } from "./broken";
import { healthy } from "./healthy";
import { addHosts } from "./inventory";
import { bootIds } from "./traces";

const OTHERS = ["cp2", "cp3"];

/** For a cluster whose only control plane is cp1. Adds cp2 and cp3, which must be running. */
export function expiredCertificateCases(lab: ClusterLab): void {
    async function expireAndRecover(controlPlanes: string[]): Promise<void> {
        const boots = await bootIds(lab, controlPlanes);
        await Promise.all(controlPlanes.map((host) => lab.on(host, EXPIRE_SOON)));
        await untilExpired(lab);

        const { status, stderr } = await lab.quorate("certs", "renew", "--no-probe");
        assert.equal(status, 0, stderr);
        assert.match(stderr, /the API responds again/);
        await healthy(lab);
        assert.deepEqual(await bootIds(lab, controlPlanes), boots);
    }

    it("renews the certificates of a single control plane before they expire, and keeps running", async () => {
        const { status, stderr } = await lab.quorate("certs", "renew", "--no-probe", "--accept-downtime");
        assert.equal(status, 0, stderr);
        assert.match(stderr, /because it is the only control plane/);
        await healthy(lab);
    });

    it("recovers with one command, with a single control plane", async () => expireAndRecover(["cp1"]));

    it("recovers with one command, with three control planes", async () => {
        addHosts(lab, OTHERS);
        await applied(lab);
        await expireAndRecover(["cp1", ...OTHERS]);
    });
}
