import assert from "node:assert/strict";
import { nodeEventReporter } from "../../../../maintenance/engine/nodeEvents";
import { sampleInventory } from "../../../fakes/sampleCluster";

describe("Kubernetes Events of a run", () => {
    it("mark the start and the end of each node's maintenance, and of no other host", async () => {
        const created: string[] = [];
        const create = async ({ node, type, reason, message }) =>
            void created.push(`${node} ${type} ${reason} ${message}`);
        const run = { inventory: sampleInventory(), action: { command: "quorate reboot" }, runId: "r1" };
        const reporter = nodeEventReporter(create, run);
        for (const host of ["lb1", "w1", "w1", "w2"]) reporter.event({ host });
        reporter.hostEnded("lb1", "done", "");
        reporter.hostEnded("w1", "done", "");
        reporter.hostEnded("w2", "failed", "it did not boot");
        await reporter.flush();
        assert.deepEqual(created, [
            "w1 Normal MaintenanceStarted quorate reboot has started (run r1)",
            "w2 Normal MaintenanceStarted quorate reboot has started (run r1)",
            "w1 Normal MaintenanceFinished quorate reboot has finished (run r1)",
            "w2 Warning MaintenanceFailed quorate reboot has failed: it did not boot (run r1)",
        ]);
    });
});
