import { failureDetectionCases } from "../cluster/failureDetection";
import { loadGeneratorCases } from "../cluster/loadGenerator";
import { secondFailureCases } from "../cluster/secondFailure";
import { stormCases } from "../cluster/storm";
import { suiteCluster } from "../clusterLab";

/** One cluster for all groups, in this order. None needs another, so `--grep` can select one by its title. */
describe("outages", function () {
    this.timeout(40 * 60_000);
    const lab = suiteCluster();

    describe("as quorate probe and an independent load generator count them", () => loadGeneratorCases(lab));
    describe("of a second host during a reboot", () => secondFailureCases(lab));
    describe("of all control planes at the same moment", () => stormCases(lab));
    describe("with fast failure detection, and an endpoint name", () => failureDetectionCases(lab));
});
