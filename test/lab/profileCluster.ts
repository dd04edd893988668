import assert from "node:assert/strict";
import { type ProfileName, profiles } from "../../lab/profiles";
import { healthy } from "./cluster/healthy";
import { bootIds, noDrift } from "./cluster/traces";
import { type ClusterLab, suiteCluster } from "./clusterLab";
import { countedText, ROUTE, underLoad } from "./probing";

/** For a suite: the cluster of a profile, made before its tests and gone after them, with what every topology must do. */
export function profileCluster(profile: ProfileName): ClusterLab {
    const lab = suiteCluster("--profile", profile);

    it("is as declared: the next preview changes nothing, and everything is healthy", async () => {
        const preview = await lab.pulumi("preview", "--expect-no-changes");
        assert.equal(preview.status, 0, preview.stdout + preview.stderr);
        await healthy(lab);
    });

    it("fails no request while every host reboots", async () => {
        const { hosts } = profiles[profile];
        const before = await bootIds(lab, [...hosts]);
        const { status, stdout, stderr } = await lab.quorate("reboot", ...ROUTE, ...underLoad(50));
        assert.equal(status, 0, stderr + stdout);
        console.log(`      ${countedText(lab)}`);
        const after = await bootIds(lab, [...hosts]);
        for (const host of hosts) assert.notEqual(after.get(host), before.get(host), host);
        await healthy(lab);
        await noDrift(lab);
    });
    return lab;
}
