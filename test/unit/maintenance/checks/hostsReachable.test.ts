import assert from "node:assert/strict";
import { hostsReachable } from "../../../../maintenance/checks/hostsReachable";
import { sampleInventory } from "../../../fakes/sampleCluster";

describe("when no host is reachable", () => {
    it("the advice is about this machine, and not to remove hosts", () => {
        const inventory = sampleInventory();
        const unreachable = Object.fromEntries(inventory.hosts.map(({ name }) => [name, "timed out"]));
        const findings = hostsReachable.findings({ inventory, unreachable });
        assert.equal(findings.length, inventory.hosts.length);
        for (const { next } of findings) assert.match(next, /this machine's network.*--timeout$/);
    });
});
