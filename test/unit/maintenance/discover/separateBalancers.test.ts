import assert from "node:assert/strict";
import { gatherFacts } from "../../../../maintenance/checks/facts/gatherFacts";
import { statusReport } from "../../../../maintenance/report/statusReport";
import { Duration } from "../../../../model/duration";
import { unitsOf } from "../../../../steps/host/hostUnits";
import { ManagementHost } from "../../../contract/maintenance/managementHost";
import { readAsCommands } from "../../../fakes/discoveredFile";
import { CLUSTER_FILE } from "../../../fakes/existingCluster";
import { fakeClock } from "../../../fakes/fakeClock";
import { observationPorts } from "../../../fakes/observationPorts";
import { healthyFacts } from "../../../fakes/sampleFacts";
import { OLD_RELEASE } from "../../../fakes/sampleReleases";
import { assertNothingBroken, assertNothingLeft } from "../engine/simulation/invariants";
import { random } from "../engine/simulation/random";
import { simPorts } from "../engine/simulation/simPorts";
import { stage } from "../engine/simulation/simReleases";
import { idleWorld } from "../engine/simulation/world";

/** The hosts of the sample cluster. */
const HOSTS = `endpoint: { address: 10.89.0.10 }
hosts:
  - { name: cp1, role: control-plane, address: 10.89.0.21 }
  - { name: cp2, role: control-plane, address: 10.89.0.22 }
  - { name: cp3, role: control-plane, address: 10.89.0.23 }
  - { name: w1, role: worker, address: 10.89.0.31 }
  - { name: w2, role: worker, address: 10.89.0.32 }
  - { name: lb1, role: load-balancer, address: 10.89.0.11 }
  - { name: lb2, role: load-balancer, address: 10.89.0.12 }
`;

for (const [proxy, units] of [
    ["proxy: nginx, proxyUnit: nginx", ["nginx", "keepalived"]],
    ["proxy: ipvs", ["keepalived"]],
] as const)
    describe(`a cluster file with keepalived on separate hosts, and ${proxy}`, () => {
        const balancers = `balancers: { keepalived: [{ hosts: [lb1, lb2], unit: keepalived, advertIntervalMs: 1000, ${proxy} }] }\n`;
        let world, host;
        beforeEach(async () => {
            const inventory = readAsCommands(CLUSTER_FILE.replace(/^endpoint:[^]*/m, HOSTS + balancers));
            world = { ...idleWorld(inventory), handWritten: { hasSocket: false, stoppedAt: new Map() } };
            stage(world, OLD_RELEASE, OLD_RELEASE);
            const ports = simPorts(world, random(1), () => undefined);
            host = await new ManagementHost().start(world, ports);
        });
        afterEach(() => host?.close());

        async function quorate(...args) {
            const { code, text } = await host.quorate(...args, "--yes");
            assert.equal(code, 0, text);
            assertNothingBroken(world);
        }

        it("has a status that requires the load balancers' own units", async () => {
            const { inventory } = world;
            const ports = observationPorts(inventory, healthyFacts(inventory));
            const facts = await gatherFacts(inventory, ports, { timeout: Duration.seconds(30), clock: fakeClock() });
            const { findings } = statusReport({ inventory, facts });
            assert.deepEqual(
                findings.map(({ check }) => check),
                ["snapshots"],
            );
            assert.deepEqual(unitsOf(inventory, inventory.hosts.at(-1)), units);
        });

        it("reboots every host, and neither load balancer while it has the VIP", async () => {
            await quorate("reboot");
            assertNothingLeft(world);
            for (const [name, { boots }] of world.hosts) assert.equal(boots, 1, name);
        });

        it("upgrades the packages of a load balancer after the VIP has left it", async () => {
            world.releases.hosts.lb1.updates = ["nginx"];
            const owners = [];
            host.before = (request) => request === "packages.install" && owners.push(world.addressOwner);
            await quorate("upgrade", "--packages", "all", "--host", "lb1");
            assertNothingLeft(world);
            assert.deepEqual([owners, world.releases.hosts.lb1.updates], [["lb2"], []]);
        });

        it("drains the VIP's owner, and returns it to service", async () => {
            await quorate("drain", "lb1");
            assert.deepEqual([world.addressOwner, [...world.handWritten.stoppedAt.keys()]], ["lb2", ["lb1"]]);
            await quorate("undrain", "lb1");
            assertNothingLeft(world);
            assert.equal(world.handWritten.stoppedAt.size, 0);
        });

        it("renews the nodes' certificates, and leaves the VIP where it is", async () => {
            const expiry = world.hosts.get("cp1").certificatesEnd;
            await quorate("certs", "renew");
            const renewed = [...world.hosts].filter(([, each]) => each.certificatesEnd > expiry).map(([name]) => name);
            assert.deepEqual([renewed, world.addressOwner], [["cp1", "cp2", "cp3", "w1", "w2"], "lb1"]);
        });
    });
