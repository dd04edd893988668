import assert from "node:assert/strict";
import { constants, setPriority } from "node:os";
import type { ClusterLab } from "../clusterLab";
import { applied } from "../preparedCluster";
import { APPLICATION, whileProbing } from "../probing";
import { moveAddressTo, vipLocationsDuring } from "./addressOwners";
import { HeldRun } from "./backgroundProcess";
import { assertClean } from "./changed";
import { healthy } from "./healthy";
import { removeHosts, replaceHost } from "./inventory";

/** 100 requests a second to the application, plus API probes, as in `npm run lab -- reboot`. */
const LOAD = [...APPLICATION, "--rate", "100"];

/** Test cases that remove w3 and replace lb2 with lb3. They permanently lower this process's CPU priority. */
export function upDuringRebootCases(lab: ClusterLab): void {
    it("removes no load balancer or worker while the run is in progress, and removes them afterwards", async () => {
        assert.equal((await lab.lab("power", "lb3", "on")).status, 0);
        await moveAddressTo(lab, "lb2");
        await healthy(lab);
        // In production Pulumi runs on another machine, so it must take no CPU time from the cluster here.
        setPriority(constants.priority.PRIORITY_LOW);
        const measured = () => whileProbing(lab, "up-beside-reboot", upDuringAndAfterReboot, LOAD);
        const locations = await vipLocationsDuring(lab, ["lb1", "lb2", "lb3"], measured);
        const route = locations.map((now) => now.join(" and ") || "nowhere").join(", then ");
        console.log(`      the virtual address: ${route}`);
        assert.match(route, /^lb2\/.*, then lb[13]\/\w+$/);
        assert.doesNotMatch(route, /nowhere/);
        for (const host of ["w3", "lb2"]) await assertClean(lab, host);
    });

    /** Runs `pulumi up` during a paused reboot, which must refuse it, and again after the reboot has finished. */
    async function upDuringAndAfterReboot(): Promise<void> {
        const run = await HeldRun.start(lab, "w1");
        try {
            replaceHost(lab, "lb2", "lb3");
            removeHosts(lab, ["w3"]);
            const { status, stdout, stderr } = await lab.pulumi("up", "--yes", "--skip-preview");
            assert.notEqual(status, 0);
            assert.match(stdout + stderr, new RegExp(`pid ${run.pid} run ${run.id}`));
            assert.match(stdout + stderr, /exit status 75/);
        } finally {
            run.releaseHook();
        }
        assert.equal(await run.ended, 0, run.output);
        await applied(lab);
        await healthy(lab);
    }
}
