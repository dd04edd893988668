import assert from "node:assert/strict";
import type { ClusterLab } from "../clusterLab";
import { assertClean } from "./changed";

/** Test cases for `pulumi destroy` on a cluster with the default hosts. */
export function destroyCases(lab: ClusterLab): void {
    it("leaves clean hosts, and tolerates a lost host", async () => {
        assert.equal((await lab.lab("power", "w1", "off")).status, 0);
        const { status, stdout, stderr } = await lab.pulumi("destroy", "--yes", "--skip-preview");
        assert.equal(status, 0, stderr + stdout);
        assert.match(stderr + stdout, /w1.*(unreachable|not reachable|cannot be reached|no answer|skipped)/i);
        for (const host of ["lb1", "lb2", "cp1", "cp2", "cp3", "w2", "w3"]) await assertClean(lab, host);
    });
}
