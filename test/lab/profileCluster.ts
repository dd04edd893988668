import { prepareLab } from "../../lab/prepare";
import type { ProfileName } from "../../lab/profiles";
import { Progress } from "../../lab/progress";
import { creationCases, minorUpgradeCases, rebootCases } from "./cluster/topology";
import { type ClusterLab, orSkip, suiteCluster } from "./clusterLab";

/**
 * For a suite: the cluster of a profile, which is created with the release `older`, upgraded and rebooted. The suite's own cases
 * belong in a `describe`, because mocha runs any others before these.
 */
export function profileCluster(profile: ProfileName): ClusterLab {
    before(async function () {
        await orSkip(this);
        // The lab's network namespace cannot download anything.
        await prepareLab(new Progress(), "older");
    });
    const lab = suiteCluster("--profile", profile, "--release", "older");

    describe("once it is created", () => creationCases(lab));
    describe("in an upgrade by one minor version", function () {
        this.bail(true);
        minorUpgradeCases(lab, profile, "--no-snapshot");
    });
    describe("in a reboot", () => rebootCases(lab, profile));
    return lab;
}
