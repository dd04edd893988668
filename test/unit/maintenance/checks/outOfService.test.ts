import assert from "node:assert/strict";
import type { ClusterFacts } from "../../../../maintenance/checks/facts/clusterFacts";
import { statusReport } from "../../../../maintenance/report/statusReport";
import { inService } from "../../../../model/inventory";
import { sampleInventory } from "../../../fakes/sampleCluster";
import { healthyFacts, observation, sampleServer } from "../../../fakes/sampleFacts";
import { kubernetes, server } from "./changes";

describe("the status of a cluster with an ingress worker out of service", () => {
    const report = (...down: string[]) => {
        const nodesDown = kubernetes(({ nodes }) => ({
            nodes: nodes.map((node) => (down.includes(node.name) ? { ...node, ready: false, cordoned: true } : node)),
        }));
        const change = (facts: ClusterFacts) => ({
            ...nodesDown(healthyFacts(sampleInventory())),
            ...server("lb1", sampleServer("ingress-http", "w3", { operational: "down" }))(facts),
        });
        return statusReport(observation(change, inService(sampleInventory(), ["w3"])));
    };

    it("is healthy, with one warning, and still lists the node", () => {
        const { healthy, findings, nodes } = report("w3");
        assert.deepEqual(
            findings.map(({ severity, check, subject }) => `${severity} ${check} ${subject}`),
            ["warning out-of-service w3"],
        );
        assert.ok(healthy);
        assert.equal(nodes.find(({ name }) => name === "w3")?.declared, true);
    });

    it("excuses no other worker", () => {
        const problems = report("w2", "w3").findings.filter(({ severity }) => severity === "problem");
        assert.deepEqual(
            problems.map(({ subject }) => subject),
            ["w2"],
        );
    });
});
