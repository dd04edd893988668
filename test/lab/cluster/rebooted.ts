import assert from "node:assert/strict";
import type { ClusterLab } from "../clusterLab";
import { countedText, underLoad, ROUTE } from "../probing";
import { bootIds, HOSTS, noDrift, nothingLeft } from "./traces";

/** @param rate requests a second to the application */
export function rebooted(lab: ClusterLab, rate: number): void {
    it(`fails no request, of ${rate} a second to the application and those to the API, while every host reboots`, async () => {
        const before = await bootIds(lab);
        const { status, stdout, stderr } = await lab.quorate("reboot", ...ROUTE, ...underLoad(rate));
        console.log(`      ${countedText(lab)}`);
        assert.equal(status, 0, stderr + stdout);
        const after = await bootIds(lab);
        for (const host of HOSTS) assert.notEqual(after.get(host), before.get(host), host);
        await nothingLeft(lab);
    });

    it("has no drift after the reboot, which has recorded Events on the nodes", async () => {
        await noDrift(lab);
        const events = await lab.kubectl("get", "events", "--field-selector", "source=quorate,involvedObject.name=w1");
        for (const reason of ["MaintenanceStarted", "MaintenanceFinished"])
            assert.match(events.stdout, new RegExp(`${reason} .*quorate reboot`), events.stderr);
    });
}
