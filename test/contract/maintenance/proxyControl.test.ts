import assert from "node:assert/strict";
import { openProxyControl } from "../../../maintenance/adapters/host/proxyControl";
import { sampleInventory } from "../../fakes/sampleCluster";
import { bashRemote } from "../../unit/maintenance/adapters/bashRemote";
import { bashHost } from "../../unit/steps/bashHost";
import { list, refusal, startRebootApi } from "./rebootApi";

/** From kube-proxy 1.36.3. */
const LIVEZ =
    '{"lastUpdated":"2027-01-04T13:37:24.394208502Z","currentTime":"2027-01-04T13:37:24.394195748Z","healthy":true,"status":{"IPv4":{"lastUpdated":"2027-01-04T13:37:17.516652936Z","healthy":true},"IPv6":{"lastUpdated":"2027-01-04T13:37:00.260731561Z","healthy":true}}}';

describe("kube-proxy over the API and its health port", () => {
    const host = bashHost();
    let server;
    afterEach(() => server?.close());
    async function open(answer) {
        server = await startRebootApi(answer);
        return openProxyControl(bashRemote(host), sampleInventory(), server.api);
    }
    const pod = (nodeName, hostIP, ready = "True") => ({
        spec: { nodeName },
        status: { hostIP, conditions: [{ type: "Ready", status: ready }], containerStatuses: [{ containerID: "c" }] },
    });

    it("leaves out the pod of a dead node", async () => {
        const proxies = await open(() => list(pod("w1", "10.89.0.31"), pod("w2", "10.89.0.32", "False")));
        assert.deepEqual(await proxies.list(), [
            { node: "w1", address: "10.89.0.31", families: ["IPv4"], instance: "c" },
        ]);
    });

    it("reads the last sync of those that report one, and queries only IP addresses", async () => {
        const responses = {
            "10.89.0.3": "",
            "10.89.0.31": LIVEZ,
            "10.89.0.32": LIVEZ.replaceAll("true", "false"),
            "10.89.0.33": LIVEZ.replace(/,"status".*/, "}"),
            "10.89.0.34": "<html>\n</html>",
        };
        const cases = Object.entries(responses).map(
            ([address, body]) => `*//${address}:10256/livez) echo '${body}' ;;`,
        );
        host().fake("curl", `case "$*" in ${cases.join("\n")} esac`);
        const addresses = [...Object.keys(responses), "example.org"];
        const proxies = await open(() => list(...addresses.map((address) => pod(address, address))));
        const syncs = await proxies.lastSyncs("w1", await proxies.list());
        assert.deepEqual([...syncs], [["10.89.0.31", { at: Date.parse("2027-01-04T13:37:17.516Z"), age: 6878 }]]);
        assert.equal(host().calls().length, 5);
    });

    it("awaits both families on a dual-stack node, also with IPv6 first", async () => {
        host().fake("curl", `[[ $* != *"//[fd00::31]:10256/livez" ]] || echo '${LIVEZ}'`);
        const own = pod("w1", "fd00::31");
        own.status.hostIPs = [{ ip: "fd00::31" }, { ip: "10.89.0.31" }];
        const proxies = await open(({ method }) => (method === "GET" ? list(own) : { body: {} }));
        const listed = await proxies.list();
        const older = { at: Date.parse("2027-01-04T13:37:00.260Z"), age: 24134 };
        assert.deepEqual([...(await proxies.lastSyncs("w1", listed))], [["w1", older]]);
        await proxies.sendChange(listed);
        assert.deepEqual(server.requests.flatMap(({ body }) => body?.addressType ?? []).sort(), ["IPv4", "IPv6"]);
    });

    it("deletes its EndpointSlice, also one that a killed run has left", async () => {
        const proxies = await open(({ method }) => (method === "POST" ? refusal(409, "exists") : { body: {} }));
        await proxies.sendChange([{ families: ["IPv4"] }]);
        assert.deepEqual(
            server.requests.map(({ method }) => method),
            ["POST", "DELETE"],
        );
        assert.ok(server.requests[1].path.endsWith(`/endpointslices/${server.requests[0].body.metadata.name}`));
    });
});
