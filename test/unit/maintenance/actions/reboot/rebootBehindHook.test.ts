import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { EXIT, exitCodeOf } from "../../../../../maintenance/base/exitCodes";
import { rebootCluster } from "../../../../../maintenance/cli/session";
import { fakeIo } from "../../../../fakes/fakeIo";
import { inventoryWithHook, sampleInventory } from "../../../../fakes/sampleCluster";
import { FakeHook } from "../../adapters/loadBalancers/hook/fakeHook";
import { simCluster } from "../../cli/simExecution";
import { random } from "../../engine/simulation/random";
import { simPorts } from "../../engine/simulation/simPorts";
import { idleWorld } from "../../engine/simulation/world";
import { REBOOT_W1 } from "./sampleRebootOptions";
import { openHookControl } from "../../../../fakes/endpoint";

describe("a reboot behind an external load balancer", () => {
    let directory: string;
    beforeEach(() => (directory = mkdtempSync(join(tmpdir(), "state-"))));
    afterEach(() => rmSync(directory, { recursive: true }));

    /** The simulated load balancers follow the hook's commands, so that the simulation checks them. */
    function setUp(program: string) {
        const world = idleWorld(sampleInventory());
        const ports = simPorts(world, random(1), () => undefined);
        const { balancers, clock } = ports;
        const fake = new FakeHook((verb, backend, host) =>
            backend === "k8s-api"
                ? balancers.setApi(host, verb === "drain" ? "drain" : "ready")
                : balancers.setIngress(host, verb === "drain" ? "maint" : "ready"),
        );
        const inventory = inventoryWithHook(program);
        const hooked = { ...ports, balancers: openHookControl(inventory.balancerHook!, { clock, call: fake.call }) };
        const { io } = fakeIo({ environment: { XDG_STATE_HOME: directory } });
        const reboot = () =>
            rebootCluster({ ...simCluster(world, hooked), inventory }, { ...REBOOT_W1, host: ["cp1"] }, io);
        return { world, fake, reboot };
    }

    it("drains the host through the hook before the reboot, and returns it once it serves", async () => {
        const { world, fake, reboot } = setUp(process.execPath);
        assert.equal(await reboot(), EXIT.ok);
        assert.equal(world.hosts.get("cp1")!.boots, 1);
        assert.deepEqual(world.violations, []);
        assert.deepEqual(
            [...new Set(fake.changes)],
            ["drain ingress-http/cp1", "drain k8s-api/cp1", "ready k8s-api/cp1", "ready ingress-http/cp1"],
        );
    });

    it("is refused before anything is changed when the hook is missing or not executable", async () => {
        for (const [program, why] of [
            [join(directory, "nothing"), /nothing is missing on this machine; install an executable there, or remove/],
            [__filename, /is not executable on this machine/],
            [directory, /is not a file on this machine/],
        ] as const) {
            const { world, fake, reboot } = setUp(program);
            const error: unknown = await reboot().catch((thrown: unknown) => thrown);
            assert.equal(exitCodeOf(error), EXIT.unhealthy);
            assert.match(String(error), why);
            assert.deepEqual([world.lease, fake.changes], [undefined, []]);
        }
    });
});
