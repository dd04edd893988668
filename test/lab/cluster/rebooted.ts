import assert from "node:assert/strict";
import { ORDINARY } from "../../../lab/cluster/ordinaryApplication";
import { brokenWorkloads } from "../../../lab/stateful/objects";
import type { ClusterLab } from "../clusterLab";
import { Longhorn } from "../operators/longhorn";
import { OperatorManager } from "../operators/manager";
import { pinnedDeployment } from "../operators/objects";
import { countedText, underLoad, ROUTE } from "../probing";
import { applyObjects, kubectlOk } from "./pods";
import { bootIds, HOSTS, assertNoDrift, assertNoLeftovers } from "./traces";

const NAMESPACE = "in-use";

/**
 * Reboots a cluster with a pinned pod, PDBs that are deleted after the cordon, and broken pods, and then removes those.
 * @param rate requests a second to the application
 */
export function rebootUnderLoadCases(lab: ClusterLab, rate: number): void {
    const longhorn = new Longhorn(["w1", "w2"]);
    const operators = new OperatorManager(lab, [longhorn]);

    before(async () => {
        await applyObjects(lab, [...brokenWorkloads(NAMESPACE), pinnedDeployment(NAMESPACE, "pinned", "w2")]);
        await operators.start();
        await kubectlOk(lab, "-n", NAMESPACE, "rollout", "status", "deployment/pinned-w2", "--timeout=120s");
        longhorn.copies.outages = [];
    });
    after(() => Promise.all([operators.stop(), kubectlOk(lab, "delete", "namespace", NAMESPACE, "--timeout=120s")]));

    it(`fails no request, of ${rate} a second over HTTPS to an application without preStop or PDB and those to the API, while every host reboots`, async () => {
        const before = await bootIds(lab);
        const { status, stdout, stderr } = await lab.quorate(
            "reboot",
            ...ROUTE,
            ...underLoad(rate, ORDINARY.host, "https"),
        );
        console.log(`      ${countedText(lab)}`);
        assert.equal(status, 0, stderr + stdout);
        for (const warning of [/pinned-w2/, /instance-manager-w1/, /crash-loop/, /never-ready/])
            assert.match(stdout + stderr, warning);
        assert.deepEqual(longhorn.copies.outages.toSorted(), ["w1", "w2"]);
        assert.match(await kubectlOk(lab, "-n", NAMESPACE, "get", "pods"), /^pinned-w2-\S+ +1\/1 +Running +0 /m);
        const after = await bootIds(lab);
        for (const host of HOSTS) assert.notEqual(after.get(host), before.get(host), host);
        await assertNoLeftovers(lab);
    });

    it("has no drift after the reboot, which has recorded Events on the nodes", async () => {
        await assertNoDrift(lab);
        const selector = "--field-selector=source=quorate,involvedObject.name=w1";
        const events = await kubectlOk(lab, "get", "events", selector, "--sort-by=.firstTimestamp");
        const reasons = [...events.matchAll(/(Maintenance\w+) .*quorate reboot/g)].map(([, reason]) => reason);
        assert.deepEqual(reasons.slice(-2), ["MaintenanceStarted", "MaintenanceFinished"], events);
    });
}
