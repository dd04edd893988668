import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:net";
import { PassThrough } from "node:stream";
import { dialDirectly } from "../../../../../../maintenance/adapters/kubernetes/client/dial";
import { isRelayed } from "../../../../../../maintenance/adapters/kubernetes/client/sshFallback";
import { clusterDial } from "../../../../../../maintenance/cli/clusterAccess";
import { Duration } from "../../../../../../model/duration";
import { sampleInventory } from "../../../../../fakes/sampleCluster";

const sample = sampleInventory();
const inventory = { ...sample, endpoint: { ...sample.endpoint, name: "api.example.org" } };
const VIP = inventory.endpoint.address;
const workingDial = async () => new PassThrough();
const hangingDial = () => new Promise(() => undefined);
const refusingDial = () => Promise.reject(new Error("refused"));

function network(routes) {
    const [tried, reported] = [[], []];
    const open = (route, address) => (tried.push(route), (routes[route] ?? workingDial)(address));
    const tunnels = { connect: ({ name }, _port, address) => open(name, address) };
    const dial = clusterDial((address) => open("direct", address), inventory, {
        tunnels,
        report: (line) => reported.push(line),
    });
    return {
        routes,
        tried,
        reported,
        dial: (address = VIP, signal = new AbortController().signal) => dial(address, 6443, signal),
    };
}

describe("the route to an API server", () => {
    it("stays direct during an outage of an address that was reachable", async () => {
        const { routes, tried, dial } = network({});
        await dial();
        routes.direct = refusingDial;
        await assert.rejects(dial(), /refused/);
        assert.deepEqual(tried, ["direct", "direct"]);
    });

    it("is found once behind a firewall that drops packets, and moves on when its host reboots", async () => {
        const { routes, tried, reported, dial } = network({ direct: hangingDial });
        await Promise.all([dial(), dial()]);
        assert.deepEqual(tried.splice(0), ["direct", "cp1", "cp1"]);
        const late = new PassThrough();
        let respond;
        routes.cp1 = () => new Promise((resolve) => (respond = resolve));
        await dial();
        await dial();
        assert.deepEqual(tried, ["cp1", "direct", "cp2", "cp2"]);
        assert.equal(reported.length, 1);
        respond(late);
        await once(late, "close");
    });

    it("leads through a control plane's own sshd where only the VIP is reachable", async () => {
        const { tried, dial } = network({ direct: (address) => (address === VIP ? workingDial() : refusingDial()) });
        await dial();
        await dial(inventory.hosts.find(({ name }) => name === "cp3").address);
        assert.deepEqual(tried, ["direct", "direct", "cp3"]);
    });

    it("tunnels the endpoint's name only if its address is unreachable too", async () => {
        await network({ direct: refusingDial }).dial("api.example.org");
        await assert.rejects(
            network({ direct: (address) => (address === VIP ? workingDial() : refusingDial()) }).dial(
                "api.example.org",
            ),
        );
    });

    it("is abandoned at the deadline", () =>
        assert.rejects(network({ direct: hangingDial }).dial(VIP, AbortSignal.timeout(1)), /no response/));

    it("counts as relayed only while the server is up and not directly reachable", async () => {
        const listener = createServer().listen(0, "127.0.0.1");
        await once(listener, "listening");
        const server = `https://127.0.0.1:${listener.address().port}`;
        const relayed = (dial) => isRelayed({ server, dial }, Duration.seconds(60));
        const whileListening = await relayed(workingDial);
        listener.close();
        assert.deepEqual(
            [whileListening, await relayed(workingDial), await relayed(dialDirectly)],
            [false, true, false],
        );
    });
});
