import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { restoreJob } from "../../../../../maintenance/actions/restore/restore";
import { undrainHost } from "../../../../../maintenance/cli/commands/runDrain";
import { repairHost } from "../../../../../maintenance/cli/commands/runRepair";
import { program } from "../../../../../maintenance/cli/main";
import { simCluster } from "../../cli/simExecution";
import { EtcdWorld, SNAPSHOT } from "../../engine/simulation/etcdWorld";
import { random } from "../../engine/simulation/random";
import { simPorts } from "../../engine/simulation/simPorts";
import { boot, hang, withPower } from "../../engine/simulation/simPower";
import { Operator } from "../../rolling/preflight/operator";

describe("a control plane that was fenced during a restore @slow", function () {
    this.timeout(60_000);
    let operator, world, etcd, home;

    async function setUp() {
        operator?.close();
        operator = new Operator();
        world = withPower(operator.world);
        hang(world, "cp3");
        world.now += 360_000;
        assert.equal((await operator.quorate("fence cp3 --yes")).code, 0);
        etcd = new EtcdWorld(world.inventory);
        etcd.fence("cp3");
        assert.equal((await etcd.run((cluster) => restoreJob(cluster, SNAPSHOT, { identities: "key" }))).code, 0);
    }

    /** Runs a command on both simulations: one has the hosts and the API, the other etcd's data. */
    function quorate(verb, args = [], faultPlan = {}) {
        return etcd.process({ ...faultPlan, io: { environment: { XDG_STATE_HOME: home } } }, ({ recovery }, _, io) => {
            const command = program(io).commands.find((each) => each.name() === verb);
            command.parseOptions([...args, ...(verb === "undrain" ? ["--no-probe"] : [])]);
            const ports = () => {
                const opened = simPorts(world, random(1), () => undefined);
                const { on } = opened.power;
                opened.power.on = (host) => (etcd.host(host).isReachable || etcd.boot(host), on(host));
                opened.etcd.view = recovery.etcd.view;
                opened.hosts.hostLock = async (host) => etcd.host(host).lock;
                return opened;
            };
            const cluster = { ...simCluster(world, ports()), ports, recovery };
            return { undrain: undrainHost, repair: repairHost }[verb](cluster, "cp3", command.opts(), io);
        });
    }

    function assertReturned() {
        etcd.assertHealthy("snapshot");
        assert.deepEqual([etcd.served.snapshot, world.drains, world.violations], [["cp1", "cp2", "cp3"], {}, []]);
    }

    beforeEach(() => ((home = mkdtempSync(join(tmpdir(), "quorate-rejoin-"))), setUp()));
    afterEach(() => (operator.close(), (operator = undefined), rmSync(home, { recursive: true })));

    for (const verb of ["undrain", "repair"])
        it(`is turned on, gets a new member, and returns to service by ${verb} alone`, async () => {
            const { code, error, err } = await quorate(verb, verb === "repair" ? ["--yes"] : []);
            assert.equal(code, 0, error + err);
            assertReturned();
        });

    it("gets a new member before it returns to rotation if only the load balancers show that it is out", async () => {
        world.drains = {};
        Object.assign(world.hosts.get("cp3"), { taintedAt: undefined });
        boot(world, world.hosts.get("cp3"));
        etcd.boot("cp3");
        const { code, error, err } = await quorate("undrain");
        assert.equal(code, 0, error + err);
        assertReturned();
        assert.deepEqual([...world.apiDrained], []);
        assert.match((await quorate("undrain")).out, /Nothing to do/);
    });

    it("stays off in a dry run, whose plan names the new member", async () => {
        assert.match((await quorate("undrain", ["--dry-run"])).out, /cp3 .*turn it on.*new etcd member/);
        assert.equal(etcd.host("cp3").isReachable, false);
    });

    it("does not keep the workers from being rebooted meanwhile", async () => {
        world.hosts.get("cp3").isMember = false;
        const { code, text } = await operator.quorate("reboot --host w1");
        assert.equal(code, 0, text);
    });

    it("returns by the same command after a kill at each change of its member @simulation", async () => {
        for (let change = 0; ; change++) {
            if (!(await quorate("undrain", [], { killedAt: { change, isMade: true } })).wasKilled)
                return assert.ok(change > 5);
            const { code, error, err } = await quorate("undrain");
            assert.equal(code, 0, `killed at ${change}: ${error}${err}`);
            assertReturned();
            await setUp();
        }
    });
});
