import assert from "node:assert/strict";
import { RECORDED, record, joinedCluster, defaultCluster } from "./support/recordedCluster";

describe("steps that may restart a service of a node", () => {
    it("run on one running node at a time, workers first and the first control plane last", async () => {
        const { program } = await joinedCluster();
        let previous = ["sample-turn", "cp1-approver", "cp2-approver", "cp3-approver"];
        for (const name of ["w1", "w2", "w3", "cp2", "cp3", "cp1"]) {
            assert.deepEqual(program.get(`${name}-runtime`).dependsOn, [`${name}-prepare`, ...previous]);
            previous = [`${name}-runtime`];
        }
    });

    it("wait for no other node during creation", async () => {
        const { program } = await defaultCluster();
        for (const name of ["w2", "cp2"])
            assert.deepEqual(program.get(`${name}-runtime`).dependsOn, [`${name}-prepare`]);
    });

    it("include the node-local load balancers", async () => {
        const settled = { joining: [], recorded: RECORDED };
        const { program } = await record((input) => (input.endpoint.localBalancer = true), settled);
        assert.ok(program.get("w2-local-balancer").dependsOn.includes("w1-local-balancer"));
    });
});
