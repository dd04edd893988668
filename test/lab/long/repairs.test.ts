import { doctorCases } from "../cluster/doctor";
import { driftCases } from "../cluster/drift";
import { suiteCluster } from "../clusterLab";

/** One cluster for both groups. Neither needs the other; the first case needs a cluster that has never been broken. */
describe("diagnosis and repair", function () {
    this.timeout(20 * 60_000);
    const lab = suiteCluster();

    describe("quorate doctor", () => doctorCases(lab));
    describe("configuration drift (F59, G1, G2)", () => driftCases(lab));
});
