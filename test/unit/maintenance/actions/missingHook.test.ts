import assert from "node:assert/strict";
import { compactJob, defragJob } from "../../../../maintenance/actions/etcd/defrag";
import { replaceJob } from "../../../../maintenance/actions/etcd/members";
import { repairJob } from "../../../../maintenance/actions/etcd/repair";
import { recoverJob } from "../../../../maintenance/actions/recover/recover";
import { Duration } from "../../../../model/duration";
import { inventoryWithHook } from "../../../fakes/sampleCluster";

describe("a machine without the load balancer hook", () => {
    for (const [name, job] of Object.entries({
        "quorate etcd replace": (cluster) => replaceJob(cluster, "cp1", { evenHealthy: false }),
        "quorate recover": (cluster) => recoverJob(cluster, { gone: ["cp2", "cp3"] }),
        "quorate etcd defrag": (cluster) => defragJob(cluster, { force: false }),
        "quorate etcd compact": (cluster) => compactJob(cluster, { keep: Duration.seconds(120) }),
        "quorate etcd repair": (cluster) => repairJob(cluster),
    })) {
        it(`is refused ${name} before any host is contacted`, () => {
            assert.throws(
                () => job({ inventory: inventoryWithHook("/nowhere/none"), recovery: {} }),
                new RegExp(`^RefusedError: ${name} refused: the balancer hook /nowhere/none is missing`),
            );
        });
    }
});
