import { doctorCases } from "../cluster/doctor";
import { drainForecastCases } from "../cluster/drainForecast";
import { driftCases } from "../cluster/drift";
import { suiteCluster } from "../clusterLab";

/** One cluster for all groups. None needs another; the first case needs a cluster that has never been broken. */
describe("diagnosis and repair", function () {
    this.timeout(20 * 60_000);
    const lab = suiteCluster();

    describe("quorate doctor", () => doctorCases(lab));
    describe("what doctor says about kubectl drain", () => drainForecastCases(lab));
    describe("configuration drift (F59, G1, G2)", () => driftCases(lab));
});
