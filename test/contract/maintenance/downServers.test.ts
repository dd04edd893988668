import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { closedIngress, ingressCheck } from "../../../maintenance/adapters/proofs/ingressCheck";
import { balancerServers } from "../../../maintenance/checks/balancerServers";
import { unservedBackends } from "../../../maintenance/adapters/loadBalancers/endpoint";
import { LOCAL_SHELL } from "../../unit/maintenance/adapters/proofs/ingressProxies";
import { idleWorld } from "../../unit/maintenance/engine/simulation/world";
import { ClusterBehindNodePort, inventoryWithNodePort } from "./clusterWithTraffic";

describe("ingress servers of an existing cluster that are down before a run", function () {
    this.timeout(120_000);
    let cluster;

    /** A DaemonSet serves the backend on these workers. */
    async function serving(workers, listed = ["w1", "w2", "w3"]) {
        const inventory = { ...inventoryWithNodePort(), installer: "kubeadm" };
        cluster = Object.assign(new ClusterBehindNodePort(), { world: idleWorld(inventory) });
        for (const backend of inventory.loadBalancers.flatMap(({ backends }) => backends))
            if (backend.purpose === "ingress")
                backend.servers = backend.servers.filter(({ name }) => listed.includes(name));
        await cluster.start();
        cluster.deploy(workers, {}, "DaemonSet/edge");
        const { observe } = cluster.ports.balancers;
        const isListed = ({ purpose, host }) => purpose === "api" || listed.includes(host);
        cluster.ports.balancers.observe = async () =>
            (await observe()).map((view) => ({ ...view, servers: view.servers.filter(isListed) }));
        cluster.ports.hosts.ingressCheck = async (host, down = []) => ({
            passed:
                (cluster.responds(host) && !cluster.firewalled.includes(host)) ||
                down.some((server) => server.host === host),
            seen: "connection refused",
        });
    }
    afterEach(async () => (cluster = void (await cluster?.close())));

    async function reboot(options, code, boots) {
        const result = await cluster.reboot(options);
        assert.deepEqual([result.code, cluster.boots()], [code, boots], result.text);
        return result.text;
    }

    it("cause a warning, get no request, and block a run only with --strict", async () => {
        await serving(["w1", "w2"]);
        await reboot({ strict: true }, 4, [0, 0, 0]);
        assert.match(await reboot({}, 0, [1, 1, 1]), /backend \S+ is down on w3/);
        assert.deepEqual([[...cluster.failures], cluster.stateOf("w3"), cluster.faultRecord], [[], "ready", undefined]);
        const view = {
            inventory: cluster.world.inventory,
            balancers: await cluster.ports.balancers.observe(),
            goingDown: [],
        };
        assert.deepEqual([...new Set(balancerServers.findings(view).map(({ severity }) => severity))], ["warning"]);
    });

    for (const listed of [["w1"], ["w1", "w2", "w3"]])
        it(`need confirmation before the only healthy server of ${listed.length} is stopped`, async () => {
            await serving(["w1"], listed);
            assert.match(await reboot({}, 4, [0, 0, 0]), /is down while w1.*--accept-downtime/);
            await reboot({ host: ["w1"], acceptDowntime: true }, 0, [1, 0, 0]);
        });

    it("warn about the only server even without an admin socket, unless its port is closed", async () => {
        await serving(["w1"], ["w1"]);
        const { observe } = cluster.ports.balancers;
        const closed = (await observe())[0].servers.filter(({ purpose }) => purpose === "ingress");
        cluster.ports.balancers.observe = async () => (await observe()).map((view) => ({ ...view, servers: [] }));
        for (const balancer of cluster.world.inventory.loadBalancers) balancer.kind = "hand-written";
        cluster.ports.hosts.closedIngress = async () => [];
        assert.match(await reboot({ dryRun: true }, 0, [0, 0, 0]), /Downtime:\n.*is down while w1/);
        cluster.ports.hosts.closedIngress = async () => closed;
        assert.doesNotMatch(await reboot({ dryRun: true }, 0, [0, 0, 0]), /Downtime:/);
    });

    it("are not waited for if they pass their health check after the boot", async () => {
        await serving(["w1", "w2", "w3"]);
        cluster.firewalled = ["w3"];
        cluster.operator = () => (cluster.firewalled = cluster.boots()[2] > 0 ? [] : ["w3"]);
        assert.doesNotMatch(await reboot({ host: ["w3"] }, 0, [0, 0, 1]), /is still up/);
    });

    it("do not include a server that fails during the run", async () => {
        await serving(["w1", "w2"]);
        cluster.operator = () => (cluster.firewalled = cluster.boots()[2] > 0 ? ["w2"] : []);
        assert.match((await cluster.reboot({ host: ["w3"] })).text, /\/w2 is down/);
    });

    it("do not include a server that an earlier run broke", async () => {
        await serving(["w1", "w2", "w3"]);
        cluster.operator = () => (cluster.firewalled = cluster.boots()[0] > 0 ? ["w1"] : []);
        await cluster.reboot({ host: ["w1"] });
        await cluster.ports.nodes.uncordon("w1", (await cluster.ports.nodes.node("w1")).cordonedByRun);
        cluster.world.lease = undefined;
        assert.match(await reboot({ host: ["w2"], dryRun: true }, 4, [1, 0, 0]), /not recovered since run .*\/w1/);
    });

    it("are found by their closed ports if HAProxy does not check them", async () => {
        await serving(["w1", "w2"]);
        const { observe } = cluster.ports.balancers;
        const withoutHealthCheck = (server) => ({ ...server, up: true, lastCheck: "" });
        cluster.ports.balancers.observe = async () =>
            (await observe()).map((view) => ({ ...view, servers: view.servers.map(withoutHealthCheck) }));
        cluster.ports.hosts.closedIngress = () => cluster.ports.balancers.ingressServers("w3");
        await reboot({ host: ["w3"] }, 0, [0, 0, 1]);
    });

    it("are left out of the verification of their node, and of a load balancer", async () => {
        const server = createServer((_, response) => response.end())
            .listen(0, "127.0.0.1")
            .unref();
        await once(server, "listening");
        const servers = [1, 2].map((at) => ({ name: `w${at}`, address: `127.0.0.${at}`, port: server.address().port }));
        const balancer = { host: "lb1", backends: [{ name: "web", purpose: "ingress", protocol: "http", servers }] };
        const options = { inventory: { ...inventoryWithNodePort(), loadBalancers: [balancer] }, route: { path: "/" } };
        const down = await closedIngress(LOCAL_SHELL, options.inventory);
        server.close();
        assert.deepEqual(down, [{ backend: "web", host: "w2" }]);
        assert.equal((await ingressCheck(LOCAL_SHELL, { ...options, down }, "w2")).passed, true);
        assert.equal((await ingressCheck(LOCAL_SHELL, { ...options, down }, "w1")).passed, false);
        const dead = servers.map(({ name }) => ({ backend: "web", name, operational: "down" }));
        assert.deepEqual(unservedBackends(balancer, dead, down), ["no server of web is up"]);
        assert.deepEqual(unservedBackends(balancer, dead.slice(1), down), []);
    });
});
