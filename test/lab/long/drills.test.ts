import { drillCluster, passesAllDrills } from "../cluster/drilled";

for (const [profile, etcdHost, repeat, skipped] of [
    ["default", "cp3", 3, []],
    ["compact", "cp3", 1, ["worker-isolated", "worker-reset"]],
    ["external-etcd", "e3", 1, []],
] as const) {
    describe(`the ${profile} lab under quorate drill`, function () {
        this.timeout(90 * 60_000);
        passesAllDrills(drillCluster(profile, etcdHost), repeat, skipped);
    });
}
