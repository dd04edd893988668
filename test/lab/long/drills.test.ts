import { passesAllDrills } from "../cluster/drilled";
import { suiteCluster } from "../clusterLab";

for (const [profile, skipped] of [
    ["default", []],
    ["compact", ["worker-isolated", "worker-reset"]],
    ["external-etcd", []],
] as const) {
    describe(`the ${profile} lab under quorate drill`, function () {
        this.timeout(90 * 60_000);
        passesAllDrills(suiteCluster("--profile", profile, "--etcd-disk"), skipped);
    });
}
