import assert from "node:assert/strict";
import { writeJson } from "../../maintenance/adapters/kubernetes/client/apiRequests";
import { openNodeControl } from "../../maintenance/adapters/kubernetes/nodeControl";
import { resolveHosts } from "../../maintenance/cli/hostSelection";
import { sampleInventory } from "../fakes/sampleCluster";
import { startApiServer } from "./startApiServer";

const ZONE = "topology.kubernetes.io/zone";
const LABELS = { w1: { [ZONE]: "a", disk: "ssd" }, w2: { [ZONE]: "b", cores: "64" }, w3: { [ZONE]: "" }, cp1: {} };

describe("node labels on a real API server", function () {
    this.timeout(10 * 60_000);
    let server, nodes;
    const selectHosts = async (selector) => {
        const cluster = { inventory: sampleInventory(), ports: () => ({ nodes, drains: { read: async () => ({}) } }) };
        return (await resolveHosts({ host: [], selector }, cluster)).host.join();
    };

    before(async () => {
        server = await startApiServer();
        nodes = openNodeControl(server.api);
        for (const [name, labels] of Object.entries(LABELS))
            await writeJson(server.api, "POST", { path: "/api/v1/nodes", object: { metadata: { name, labels } } });
    });
    after(() => server?.stop());

    it("select hosts with kubectl's syntax", async () => {
        for (const [selector, hosts] of [
            ["disk=ssd", "w1"],
            ["disk!=ssd", "cp1,w2,w3"],
            [`${ZONE} in (a, b)`, "w1,w2"],
            [`${ZONE},${ZONE} notin (a)`, "w2,w3"],
            [`!${ZONE}`, "cp1"],
            [`${ZONE}=`, "w3"],
            ["cores>8", "w2"],
        ])
            assert.equal(await selectHosts(selector), hosts, selector);
    });

    it("select no host by an invalid selector", async () => {
        for (const selector of [",", "=", "disk=ssd,", "disk in (ssd", "a b", "disk=ssd&limit=1", "#", ";", "\u00a0"])
            await assert.rejects(selectHosts(selector), /is not a label selector/, selector);
    });

    it("name the zones", async () =>
        assert.deepEqual(
            (await nodes.list()).map(({ zone }) => zone),
            [undefined, "a", "b", undefined],
        ));
});
