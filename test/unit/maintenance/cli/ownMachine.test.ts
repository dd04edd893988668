import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { rebootCluster, upgradeCluster } from "../../../../maintenance/cli/session";
import { fakeIo } from "../../../fakes/fakeIo";
import { runOn } from "../../../fakes/ownMachine";
import { sampleInventory } from "../../../fakes/sampleCluster";
import { OLD_RELEASE } from "../../../fakes/sampleReleases";
import { REBOOT_W1 } from "../actions/reboot/sampleRebootOptions";
import { random } from "../engine/simulation/random";
import { simPorts } from "../engine/simulation/simPorts";
import { stage } from "../engine/simulation/simReleases";
import { idleWorld } from "../engine/simulation/world";
import { simCluster } from "./simExecution";

describe("quorate running on a host of the cluster", () => {
    let state, world, ports;
    beforeEach(() => {
        state = mkdtempSync(join(tmpdir(), "quorate-own-"));
        const release = { ...OLD_RELEASE, cniPlugins: "1.9.9" };
        world = idleWorld({ ...sampleInventory(), release });
        stage(world, OLD_RELEASE, release);
        ports = simPorts(world, random(1), () => undefined);
    });
    afterEach(() => rmSync(state, { recursive: true }));

    async function quorate(command, options, environment = {}, ask = undefined) {
        const { io, printed } = fakeIo({ environment: { XDG_STATE_HOME: state, ...environment }, ask });
        const code = await command(simCluster(world, ports), { ...REBOOT_W1, ...options }, io);
        return { code, ...printed() };
    }
    const boots = (...names) => names.map((name) => world.hosts.get(name).boots);
    const UPGRADE = { host: ["cp1", "w1"], reboot: "always", dryRun: true, json: true };
    const reboots = (out) => JSON.parse(out).hosts.map(({ host, reboot }) => `${host} ${reboot}`);

    it("reboots the other hosts, and explains how to finish", async function () {
        runOn(this, ports, "cp1");
        const { code, err } = await quorate(rebootCluster, { host: ["cp1", "w1"] });
        assert.deepEqual([code, ...boots("cp1", "w1")], [0, 0, 1]);
        assert.match(err, /cp1 is skipped: .*`quorate reboot cp1` from another machine/);
    });

    it("does not reboot that host even if it is in the plan", async function () {
        const ask = async () => (runOn(this, ports, "lb2"), "yes");
        await assert.rejects(
            quorate(rebootCluster, { host: ["lb2"] }, {}, ask),
            /lb2 was not rebooted: quorate runs on it/,
        );
        assert.deepEqual(boots("lb2"), [0]);
    });

    it("upgrades that host without a reboot", async function () {
        runOn(this, ports, "cp1");
        const { out, err } = await quorate(upgradeCluster, UPGRADE);
        assert.deepEqual(reboots(out), ["cp1 never", "w1 always"]);
        assert.match(err, /cp1: it is not rebooted: .*`quorate reboot cp1`/);
    });

    it("does not drain the node of its own pod", async function () {
        runOn(this, ports, "w1");
        const { out, err } = await quorate(upgradeCluster, UPGRADE, { KUBERNETES_SERVICE_HOST: "192.0.2.1" });
        assert.deepEqual(reboots(out), ["cp1 always"]);
        assert.match(err, /w1 is skipped: .*`quorate upgrade w1`/);
    });
});
