import { runControlCases } from "../cluster/controlled";
import { killedRebootCases } from "../cluster/killedReboot";
import { refusedRunCases } from "../cluster/refused";
import { stoppedRunCases } from "../cluster/stopped";
import { upDuringRebootCases } from "../cluster/upDuringReboot";
import { suiteCluster } from "../clusterLab";

/** One cluster for all groups. None needs another, and only the last changes its hosts. */
describe("a run of quorate reboot", function () {
    this.timeout(40 * 60_000);
    const lab = suiteCluster();

    describe("that must not start", () => refusedRunCases(lab));
    describe("with a window, hooks or a second run", () => runControlCases(lab));
    describe("that cannot continue", () => stoppedRunCases(lab));
    describe("that is killed", () => killedRebootCases(lab));
    describe("during a pulumi up, under load", () => upDuringRebootCases(lab));
});
