import { exampleApplicationCases } from "../application/cases";
import { awkwardPodCases } from "../cluster/awkward";
import { drainedPodCases } from "../cluster/emptied";
import { rebootUnderLoadCases } from "../cluster/rebooted";
import { renewalCases } from "../cluster/renewed";
import { storageOperatorCases } from "../cluster/storageOperators";
import { suiteCluster } from "../clusterLab";
import { RATE } from "../probing";

/** One cluster for all groups. None needs another, and each but the last removes its workloads. */
describe("maintenance of a cluster that is in use", function () {
    this.timeout(20 * 60_000);
    const lab = suiteCluster();

    // For a quiet machine; `npm run test:lab` has the same under a light load.
    describe("under full load", () => {
        describe("a reboot", () => rebootUnderLoadCases(lab, RATE.full));
        describe("a certificate renewal", () => renewalCases(lab, RATE.full));
    });
    describe("with a StatefulSet", () => drainedPodCases(lab));
    describe("with the example application", () => exampleApplicationCases(lab));
    describe("with storage operators like Rook, Longhorn and Strimzi", () => storageOperatorCases(lab));
    describe("with awkward pods", () => awkwardPodCases(lab));
});
