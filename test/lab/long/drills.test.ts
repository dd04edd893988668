import { passesAllDrills } from "../cluster/drilled";
import { suiteCluster } from "../clusterLab";

for (const [profile, repeat, skipped] of [
    ["default", 3, []],
    ["compact", 1, ["worker-isolated", "worker-reset"]],
    ["external-etcd", 1, []],
] as const) {
    describe(`the ${profile} lab under quorate drill`, function () {
        this.timeout(90 * 60_000);
        passesAllDrills(suiteCluster("--profile", profile, "--etcd-disk"), repeat, skipped);
    });
}
