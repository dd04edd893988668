import assert from "node:assert/strict";
import { openPound } from "../../../../../../maintenance/adapters/loadBalancers/pound/pound";
import { inService } from "../../../../../../model/inventory";
import { FakeRemote } from "../../../../../fakes/fakeRemote";
import { inventoryWithPound } from "../../../../../fakes/sampleCluster";

const HAPROXY = "1\n# be_id be_name\n\n# pxname,svname\n\n";

describe("a load balancer with Pound", () => {
    it("names the server of a host that is out of service, so that the gates can excuse it", async () => {
        const fullInventory = inventoryWithPound();
        const { name, servers } = fullInventory.loadBalancers[0].backends.find(({ name }) => name === "ingress-http");
        const backends = servers.map(({ address, port }) => ({
            address: `${address}:${port}`,
            alive: true,
            enabled: true,
        }));
        const stdout = JSON.stringify({ listeners: [{ name, services: [{ name, backends }] }] });
        const inventory = inService(fullInventory, ["cp1"]);
        const remote = new FakeRemote({ poundctl: { stdout }, "": { stdout: HAPROXY } });
        const listed = await openPound({ remote, inventory }, inventory.loadBalancers[0]).servers();
        assert.deepEqual(
            listed.filter(({ backend }) => backend === name).map((server) => server.name),
            ["cp1", "cp2", "cp3"],
        );
    });
});
