import assert from "node:assert/strict";
import { querySucceeded } from "../../../../maintenance/checks/facts/queryResult";
import { clusterDns } from "../../../../maintenance/checks/systemWorkloads";
import { observation } from "../../../fakes/sampleFacts";

describe("the check of the cluster's DNS", () => {
    it("reports no cluster-wide failure while one control plane resolves names", () => {
        const withSecond = (failure?: string) =>
            observation(() => ({ dnsFailures: { cp1: querySucceeded("no address"), cp2: querySucceeded(failure) } }));
        assert.equal(clusterDns.findings(withSecond("no address")).length, 1);
        assert.deepEqual(clusterDns.findings(withSecond(undefined)), []);
    });
});
