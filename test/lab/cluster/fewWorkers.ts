import assert from "node:assert/strict";
import type { ClusterLab } from "../clusterLab";
import { applied } from "../preparedCluster";
import { whileQueryingDns } from "./queryingDns";
import { healthy } from "./healthy";
import { addHosts } from "./inventory";
import { bootIds } from "./traces";

/** The hosts of the smallest cluster. */
export const SMALLEST = ["lb1", "lb2", "cp1", "w1"];

/** Creates a prepared cluster of {@link SMALLEST}, and adds w2, which must be running. */
export function fewWorkerCases(lab: ClusterLab): void {
    /** Reboots all workers, and asserts that DNS keeps responding and that only the workers have booted, once each. */
    async function rebootWorkers(workers: readonly string[]): Promise<void> {
        const before = await bootIds(lab, [...SMALLEST, "w2"]);
        await whileQueryingDns(lab, "cp1", async () => {
            const { status, stdout, stderr } = await lab.quorate("reboot", "--role", "worker");
            assert.equal(status, 0, stderr + stdout);
        });
        const after = await bootIds(lab, [...before.keys()]);
        assert.deepEqual(
            [...before.keys()].filter((host) => after.get(host) !== before.get(host)),
            workers,
        );
        await healthy(lab);
    }

    it("is created with one worker", async () => {
        await applied(lab);
        await healthy(lab);
    });

    it("reboots its only worker", async () => rebootWorkers(["w1"]));

    it("adds a second worker", async () => {
        addHosts(lab, ["w2"]);
        await applied(lab);
        await healthy(lab);
    });

    it("reboots both workers", async () => rebootWorkers(["w1", "w2"]));
}
