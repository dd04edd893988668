import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { rebootCluster, renewCerts, upgradeCluster } from "../../../../maintenance/cli/session";
import { fakeIo } from "../../../fakes/fakeIo";
import { sampleInventory } from "../../../fakes/sampleCluster";
import { REBOOT_W1 } from "../actions/reboot/sampleRebootOptions";
import { random } from "../engine/simulation/random";
import { simPorts } from "../engine/simulation/simPorts";
import { idleWorld } from "../engine/simulation/world";
import { simCluster } from "./simExecution";

describe("--pool", () => {
    let directory: string;
    beforeEach(() => (directory = mkdtempSync(join(tmpdir(), "state-"))));
    afterEach(() => rmSync(directory, { recursive: true }));

    /** The hosts in the plan, for a cluster whose workers, except w1, are in the pool `gpu`. */
    async function planned(options, command = rebootCluster): Promise<string[]> {
        const sample = sampleInventory();
        const hosts = sample.hosts.map((host) =>
            host.role === "worker" ? { ...host, pool: host.name === "w1" ? "default" : "gpu" } : host,
        );
        const world = idleWorld({ ...sample, hosts });
        const ports = simPorts(world, random(1), () => undefined);
        const { io, printed } = fakeIo({ environment: { XDG_STATE_HOME: directory } });
        await command(simCluster(world, ports), { ...REBOOT_W1, host: [], dryRun: true, json: true, ...options }, io);
        return JSON.parse(printed().out)
            .steps.flatMap((step) => step.hosts)
            .sort();
    }

    it("selects the workers of the pools", async () => {
        assert.deepEqual(await planned({ pool: ["gpu"] }), ["w2", "w3"]);
        assert.deepEqual(await planned({ pool: ["gpu", "default"] }), ["w1", "w2", "w3"]);
    });

    it("narrows --host, and skips workers that are out of service", async () => {
        assert.deepEqual(await planned({ pool: ["gpu"], host: ["w1", "w2"] }), ["w2"]);
        assert.deepEqual(await planned({ pool: ["gpu"], outOfService: ["w3"] }), ["w2"]);
    });

    it("never falls back to all hosts", async () => {
        for (const command of [rebootCluster, upgradeCluster, renewCerts] as (typeof rebootCluster)[]) {
            await assert.rejects(planned({ pool: ["gpu", "cpu"] }, command), /--pool cpu: .*one of default, gpu/);
            await assert.rejects(planned({ pool: ["gpu"], host: ["cp1"] }, command), /--pool: selects no host/);
            await assert.rejects(planned({ pool: ["gpu"], host: ["w2", "w9"] }, command), /\n {2}w9: is no host/);
        }
    });
});
