import assert from "node:assert/strict";
import { openDrainedServices } from "../../../../../maintenance/adapters/host/drainedServices";
import { holdScript, startUnitScript } from "../../../../../steps/drain/drainScripts";
import { sampleInventory } from "../../../../fakes/sampleCluster";

describe("the services of a drained host", () => {
    async function scripts(inventory) {
        const sent: string[] = [];
        const exec = async (_host, script) => (sent.push(script), { code: 0, stdout: "", stderr: "" });
        const services = openDrainedServices({ exec }, inventory);
        await services.hold("cp1");
        for (const service of ["etcd", "keepalived"]) await services.start("cp1", service);
        return sent;
    }

    it("include no unit on quorate's own hosts", async () => {
        assert.deepEqual(await scripts(sampleInventory()), [holdScript([])]);
    });

    it("include another installer's etcd and keepalived", async () => {
        const hosts = [{ name: "cp1", layout: { etcdUnit: "etcd" } }];
        const sent = await scripts({ hosts, loadBalancers: [{ host: "cp1", keepalivedUnit: "vrrp" }] });
        assert.deepEqual(sent, [holdScript(["vrrp", "etcd"]), startUnitScript("etcd"), startUnitScript("vrrp")]);
    });
});
