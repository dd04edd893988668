import assert from "node:assert/strict";
import { openNodeControl } from "../../../maintenance/adapters/kubernetes/nodeControl";
import { sampleInventory } from "../../fakes/sampleCluster";
import { OLD_RELEASE } from "../../fakes/sampleReleases";
import { rebooted } from "../../unit/maintenance/engine/simulation/gatedCluster";
import { changeable } from "../../unit/maintenance/engine/simulation/invariants";
import { random } from "../../unit/maintenance/engine/simulation/random";
import { simPorts } from "../../unit/maintenance/engine/simulation/simPorts";
import { stage } from "../../unit/maintenance/engine/simulation/simReleases";
import { idleWorld } from "../../unit/maintenance/engine/simulation/world";
import { ManagementHost } from "./managementHost";
import { list, refusal, startRebootApi } from "./rebootApi";

/**
 * The nodes that the fake API server returns for each selector. test/integration/nodeSelector.test.ts uses a real API
 * server.
 */
const MATCHES = {
    "disk=ssd": ["cp1", "w2", "w3"],
    "disk=ssd,rack in (a, b)": ["w3"],
    "rack=c": ["cp2"],
    "gpu=yes": [],
    foreign: ["stranger"],
};
const MANY_HOSTS = [["reboot"], ["upgrade", "--packages", "all"], ["certs", "renew"], ["reconcile"], ["diff"]];
const ONE_HOST = [["drain"], ["undrain"]];

describe("--selector", () => {
    let world, host, server, isApiDown;
    beforeEach(async () => {
        isApiDown = false;
        server = await startRebootApi(({ query }) => {
            const names = MATCHES[query.get("labelSelector")];
            if (isApiDown) return refusal(503, "etcd is unavailable");
            return names ? list(...names.map((name) => ({ metadata: { name } }))) : refusal(400, "found '('");
        });
        world = idleWorld({ ...sampleInventory(), release: OLD_RELEASE });
        stage(world, OLD_RELEASE, OLD_RELEASE);
        for (const each of Object.values(world.releases.hosts))
            Object.assign(each, { updates: ["linux-image"], hasKernelUpdate: true });
        const ports = simPorts(world, random(1), () => undefined);
        ports.nodes.matching = openNodeControl(server.api).matching;
        host = await new ManagementHost().start(world, ports);
    });
    afterEach(() => Promise.all([host.close(), server.close()]));

    async function exits(code, ...args) {
        const result = await host.quorate(...args);
        assert.equal(result.code, code, `${args.join(" ")}: ${result.text}`);
        return result.text;
    }
    const plannedHosts = async (...args) =>
        [...(await exits(0, ...args, "--dry-run")).matchAll(/\d\. (\w+) \(/g)].map(([, name]) => name).sort();

    for (const args of MANY_HOSTS.slice(0, 3))
        it(`selects the matching nodes: ${args[0]}`, async () =>
            assert.deepEqual(await plannedHosts(...args, "-l", "disk=ssd"), ["cp1", "w2", "w3"]));

    it("narrows the other options and itself, and skips hosts that are out of service", async () => {
        const plannedWith = (...args) => plannedHosts("reboot", "-l", "disk=ssd", ...args);
        assert.deepEqual(await plannedWith("w1", "w2"), ["w2"]);
        assert.deepEqual(await plannedWith("--role", "control-plane"), ["cp1"]);
        assert.deepEqual(await plannedWith("--pool", "default"), ["w2", "w3"]);
        assert.deepEqual(await plannedWith("--selector", "rack in (a, b)"), ["w3"]);
        assert.deepEqual(await plannedWith("--out-of-service", "w2"), ["cp1", "w3"]);
        await exits(0, "drain", "w3");
        assert.deepEqual(await plannedWith(), ["cp1", "w2"]);
    });

    for (const args of [...MANY_HOSTS, ...ONE_HOST, ["reboot", "--unattended"]])
        it(`never falls back to all hosts: ${args.join(" ")}`, async () => {
            const before = changeable(world);
            assert.match(await exits(2, ...args, "-l", " "), /expected a label selector/);
            assert.match(await exits(2, ...args, "-l", "gpu=yes"), /"gpu=yes": matches no node/);
            assert.match(await exits(2, ...args, "-l", "a in (("), /is not a label selector: found '\('/);
            assert.match(await exits(2, ...args, "-l", "foreign"), /stranger/);
            assert.match(await exits(2, ...args, "w1", "-l", "disk=ssd"), /matches (only )?cp1, w2, w3/);
            isApiDown = true;
            assert.match(await exits(1, ...args, "-l", "disk=ssd"), /name the hosts while it is unavailable/);
            assert.equal(changeable(world), before);
        });

    it("refuses a role that no matching node has", async () =>
        assert.match(await exits(2, "reboot", "-l", "rack=c", "--role", "worker"), /matches only cp2/));

    it("drains and undrains the only matching node", async () => {
        assert.match(await exits(2, "drain", "-l", "disk=ssd"), /matches 3 nodes \(cp1, w2, w3\)/);
        assert.match(await exits(2, "drain"), /missing required argument 'host'/);
        await exits(0, "drain", "-l", "rack=c");
        assert.deepEqual(Object.keys(world.drains), ["cp2"]);
        await exits(0, "undrain", "-l", "rack=c");
        assert.deepEqual(world.drains, {});
    });

    it("gives each timer its own schedule", async () => {
        await exits(0, "upgrade", "--packages", "all", "--unattended", "-l", "disk=ssd");
        assert.deepEqual(rebooted(world), ["cp1", "w2", "w3"]);
        await exits(0, "upgrade", "--packages", "all", "--unattended", "-l", "rack=c");
        const names = Object.keys((await host.store.read()).schedules);
        assert.match(names.join(" "), /^upgrade\.l-[0-9a-f]{6} upgrade\.l-[0-9a-f]{6}$/);
    });

    it("reports the drained peer to a timer that selects only a control plane", async () => {
        await exits(0, "drain", "cp1");
        assert.match(
            await exits(4, "upgrade", "--packages", "all", "--unattended", "-l", "rack=c"),
            /no second control plane/,
        );
    });
});
