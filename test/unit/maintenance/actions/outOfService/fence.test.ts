import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { PowerError } from "../../../../../maintenance/ports/power";
import { changeable } from "../../engine/simulation/invariants";
import { boot, hang, suspend, turnOff, withPower } from "../../engine/simulation/simPower";
import { Operator } from "../../rolling/preflight/operator";
import { changeObjects } from "../../../../fakes/memoryReads";

const MINUTE = 60_000;
const UNVERIFIED = "--yes --accept-unverified-power";

describe("a dead host @slow", function () {
    this.timeout(20_000);
    let operator, world;
    const host = (name) => world.hosts.get(name);
    const taintedHosts = () => [...world.hosts].filter(([, { taintedAt }]) => taintedAt).map(([name]) => name);
    const killHosts = (...names) => {
        names.forEach((name) => hang(world, name));
        world.now += 6 * MINUTE;
    };
    const swap = (a, b) => ([host(a).host.power, host(b).host.power] = [host(b).host.power, host(a).host.power]);
    const exits = async (code, command, expected = /./) => {
        const result = await operator.quorate(command);
        assert.equal(result.code, code, result.text);
        assert.match(result.text, expected);
        return result.text;
    };
    const changesNothing = async (code, command, expected) => {
        const before = [changeable(world), world.drains];
        await exits(code, command, expected);
        assert.deepEqual([changeable(world), world.drains], before);
    };
    beforeEach(() => {
        operator = new Operator();
        world = withPower(operator.world);
    });
    afterEach(() => {
        operator.close();
        assert.deepEqual(world.violations, []);
    });

    describe("and quorate fence", () => {
        it("is turned off and tainted, its pods move, and undrain returns it", async () => {
            killHosts("w1");
            await changesNothing(0, "fence w1 --dry-run", /Would fence:\nw1 \(worker\): cut its power, force-delete/);
            await changesNothing(4, "fence w1", /Would fence:\n[^]* with --yes/);
            await exits(0, "fence w1 --yes --reason PSU", /w1 is off and out of service; `quorate undrain w1`/);
            assert.deepEqual([taintedHosts(), host("w1").isOff, world.ingress.get("lb1/w1")], [["w1"], true, "maint"]);
            assert.ok([...world.pods.values()].every(({ node }) => node !== "w1"));
            await exits(0, "reboot --host w2", /w1 is fenced by .* \(PSU\)/);
            await exits(0, "undrain w1", /turn it on, verify it/);
            assert.deepEqual([taintedHosts(), world.drains, host("w1").cordonedBy], [[], {}, undefined]);
            assert.equal(world.ingress.get("lb1/w1"), "ready");
        });

        it("is refused while it is healthy, or only unreachable from here", async () => {
            await changesNothing(4, "fence w1 --yes", /w1 is not dead: its node is Ready: .*`quorate drain w1`/);
            operator.inject(({ hosts }) => (hosts.bootId = () => Promise.reject(new Error("no route"))));
            await changesNothing(4, "fence lb1 --yes", /lb1 is not dead: it responds to cp1/);
        });

        it("needs --is-off without power settings, which is refused while anything responds", async () => {
            delete host("w1").host.power;
            host("w1").readyAt = Infinity;
            await changesNothing(4, "fence w1 --yes", /no power settings: turn w1 off by hand.* --is-off`/);
            await changesNothing(4, "fence w1 --is-off --yes", /w1 is not off: it responds over SSH/);
            turnOff(world, host("w1"));
            await exits(0, "fence w1 --is-off --yes");
            assert.deepEqual(taintedHosts(), ["w1"]);
            await exits(1, "undrain w1 --boot-timeout 1m", /turn it on by hand now/);
            boot(world, host("w1"));
            await exits(0, "undrain w1");
        });

        it("releases its pods even if the configuration declares it out of service", async () => {
            killHosts("w1");
            world.inventory.outOfService = ["w1"];
            await changesNothing(2, "repair w1 --yes", /first remove its `outOfService` key/);
            await exits(0, "fence w1 --yes");
            assert.deepEqual(taintedHosts(), ["w1"]);
        });

        it("is not assumed to be off while its verified BMC reports power", async () => {
            killHosts("w1");
            await changesNothing(4, "fence w1 --is-off --yes", /the fence agent reports that w1 is on/);
        });

        it("is fenced with --is-off although the record of power settings cannot be read", async () => {
            turnOff(world, host("w1"));
            operator.inject(({ power }) => (power.read = () => Promise.reject(new Error("it is damaged"))));
            await exits(0, "fence w1 --is-off --yes");
        });

        it("is refused for a failing agent without a wait for its node to become NotReady", async () => {
            hang(world, "w1");
            operator.inject(({ nodes, power }) => {
                const { node } = nodes;
                nodes.node = async (name) => ({ ...(await node(name)), ready: true });
                power.status = () => Promise.reject(new PowerError("fence_ipmilan does not accept the option pasword"));
            });
            for (const verb of ["fence", "repair"]) {
                const { code, error, seconds } = await operator.quorate(`${verb} w1 --yes`);
                assert.match(error, /the option pasword: fix that, or if w1 is dead, turn w1 off by hand/);
                assert.ok(code === 4 && seconds < 5, `exit code ${code} after ${seconds} s`);
            }
        });

        it("gets no taint if its BMC is dead, until the operator has turned it off", async () => {
            killHosts("w1");
            host("w1").hasDeadBmc = true;
            await changesNothing(4, "fence w1 --yes", /timed out after 60s: fix that, or turn w1 off by hand/);
            turnOff(world, host("w1"));
            await exits(0, "fence w1 --is-off --yes");
        });

        for (const [what, off] of [
            ["fails", () => Promise.reject(new PowerError("Timed out waiting to power OFF"))],
            ["only claims to have turned it off", () => Promise.resolve()],
        ])
            it(`gets no taint, and does not block other runs, if its BMC ${what}`, async () => {
                killHosts("w1");
                operator.inject(({ power }) => (power.off = off));
                await exits(1, "fence w1 --yes", /its pods are not released: turn w1 off by hand/);
                assert.deepEqual([taintedHosts(), world.drains.w1.fence.stage], [[], "declared"]);
                await exits(0, "reboot --host lb2");
            });

        for (const verb of ["fence", "repair"])
            it(`is refused by ${verb} --yes with unverified settings, which may control a foreign machine`, async () => {
                killHosts("w1");
                world.power = {};
                const foreign = { state: "on" };
                const disconnect = operator.inject(({ power }) => {
                    power.status = async () => foreign.state;
                    power.off = async () => void (foreign.state = "off");
                });
                await changesNothing(4, `${verb} w1 --yes`, /not verified.* --is-off`.*--accept-unverified-power/);
                assert.equal(foreign.state, "on");
                disconnect();
                await exits(0, `${verb} w1 ${UNVERIFIED}`, /starting this plan\nw1 \(worker\): cut its power/);
            });

        it("is not turned on with unverified settings after --is-off, which may control another fenced host", async () => {
            killHosts("w1", "w2");
            await exits(0, "fence w2 --yes");
            turnOff(world, host("w1"));
            swap("w1", "w2");
            await exits(0, "fence w1 --is-off --yes");
            await exits(1, "undrain w1 --boot-timeout 1m", /by hand now.*its power settings are not verified/);
            assert.equal(host("w2").isOff, true);
        });

        it("is not turned on with settings that have changed since they turned it off", async () => {
            killHosts("w1", "w2");
            for (const name of ["w1", "w2"]) await exits(0, `fence ${name} --yes`);
            swap("w1", "w2");
            await exits(1, "undrain w1 --boot-timeout 1m", /by hand now.*its power settings are not verified/);
            assert.equal(host("w2").isOff, true);
        });

        it("does not get its power back while it has the taint, although another host stops responding", async () => {
            killHosts("w1");
            await exits(0, "fence w1 --yes");
            world.power = {};
            host("w1").isOff = false;
            operator.inject(({ power }) => {
                const { off } = power;
                power.off = (name) => (hang(world, "w2"), off(name));
            });
            await exits(1, `fence w1 ${UNVERIFIED}`, /w2 stopped responding, .*it stays off/);
            assert.equal(host("w1").isOff, true);
        });

        it("gets no taint if it is turned on while a slow API records that it is off", async () => {
            killHosts("w1");
            operator.inject(({ drains }) => {
                const { write } = drains;
                drains.write = (record) => {
                    if (record.w1.fence.stage !== "off") return write(record);
                    world.now += 2 * MINUTE;
                    host("w1").isOff = false;
                    return write(record);
                };
            });
            await exits(1, "fence w1 --yes", /its pods are not released/);
            assert.deepEqual(taintedHosts(), []);
        });

        it("is refused with all findings at once, also of a check that fails", async () => {
            world.power = {};
            operator.inject(({ etcd }) => (etcd.view = () => Promise.reject(new Error("no route"))));
            const text = await exits(4, "fence cp1 --yes", /cp1 is not dead/);
            assert.match(text, /the power settings of cp1 are not verified.*: if cp1 is dead, turn cp1 off by hand/);
            assert.match(text, /could not be checked \(no route\)/);
        });

        it("is finished with unverified settings by the command that an interruption advises", async () => {
            killHosts("w1");
            world.power = {};
            const calm = operator.inject(({ nodes }) => {
                const { cordon } = nodes;
                nodes.cordon = (...args) => (operator.interrupt(), cordon(...args));
            });
            const text = await exits(130, `fence w1 ${UNVERIFIED}`);
            calm();
            await exits(0, `${/`quorate (fence w1[^`]*)` again/.exec(text)[1]} --yes`);
            // Neither a power cut nor a taint is left to consent to.
            await exits(0, "repair w1 --yes", /confirm that it is off/);
        });

        it("is not assumed to be off if it may be a suspended virtual machine", async () => {
            host("w1").host.power.agent = "/usr/sbin/fence_vmware_rest";
            suspend(world, "w1");
            killHosts();
            for (const verb of ["fence", "repair"])
                await changesNothing(4, `${verb} w1 --yes`, /may only be suspended.*`quorate fence w1 --is-off`/);
            host("w1").isSuspended = false;
            await exits(0, "fence w1 --is-off --yes");
            await exits(0, "repair w1 --yes", /w1 is back in service/);
        });

        it("is not returned without a new boot", async () => {
            operator.inject(({ nodes }) => {
                const { node } = nodes;
                // The node keeps what its kubelet has last reported.
                nodes.node = async (name) => ({ ...(await node(name)), bootId: String(host(name).boots) });
            });
            suspend(world, "w1");
            killHosts();
            await exits(0, "fence w1 --is-off --yes");
            for (const command of ["repair w1 --yes", "undrain w1"])
                await exits(1, command, /w1 has not booted since its pods were released.*systemctl reboot/);
            assert.notEqual(host("w1").cordonedBy, undefined);
            boot(world, host("w1"));
            await exits(0, "undrain w1");
        });

        it("gets no taint if unverified settings turn another host off, and that host gets its power back", async () => {
            killHosts("w1");
            swap("w1", "w2");
            await exits(0, `fence w1 ${UNVERIFIED} --dry-run`, /warning: the power settings of w1 are not verified/);
            await exits(1, `fence w1 ${UNVERIFIED}`, /w2 stopped responding, .*the power is on again/);
            assert.deepEqual(world.violations.splice(0), ["the healthy w2 has lost power"]);
            assert.deepEqual([taintedHosts(), host("w2").isOff], [[], false]);
        });

        it("is refused with unverified settings while another host is down", async () => {
            killHosts("w1");
            swap("w1", "w2");
            turnOff(world, host("w2"));
            await changesNothing(4, `fence w1 ${UNVERIFIED}`, /not verified, and may control w2/);
        });

        it("is refused with unverified settings that may control a host that is out of service", async () => {
            await exits(0, "drain w2");
            killHosts("w1");
            swap("w1", "w2");
            await changesNothing(4, `fence w1 ${UNVERIFIED}`, /not verified, and may control w2/);
        });

        it("is refused with unverified settings that already report a machine as off", async () => {
            killHosts("w1");
            world.power = {};
            operator.inject(({ power }) => (power.status = async () => "off"));
            await changesNothing(
                4,
                `fence w1 ${UNVERIFIED}`,
                /not verified, so their report that it is off is inconclusive/,
            );
        });

        it("keeps its power if it runs quorate, and the plan reports that it responds", async () => {
            host("w1").readyAt = Infinity;
            await changesNothing(0, "fence w1 --dry-run", /warning: w1 loses power although it responds over SSH/);
            host("w1").boots = readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim();
            await changesNothing(4, "fence w1 --yes", /quorate runs on w1/);
        });

        it("is refused if its node has moved to another address", async () => {
            killHosts("w1");
            operator.inject(({ nodes }) => {
                const { node } = nodes;
                nodes.node = async (name) => ({ ...(await node(name)), address: "192.0.2.99" });
            });
            await changesNothing(4, "fence w1 --yes", /node w1 has the address 192.0.2.99/);
        });

        it("is named in the plan if it is the last load balancer", async () => {
            killHosts("lb1", "lb2");
            await changesNothing(0, "fence lb2 --dry-run", /warning: no load balancer but lb2 can serve/);
        });

        it("is named in the plan if the other load balancer has another setup", async () => {
            const [lb1, lb2] = world.inventory.loadBalancers;
            const backends = lb1.backends.filter(({ purpose }) => purpose === "ingress");
            world.inventory = { ...world.inventory, loadBalancers: [{ ...lb1, backends }, lb2] };
            killHosts("lb2");
            await changesNothing(0, "fence lb2 --dry-run", /warning: no load balancer but lb2 can serve/);
        });

        it("leaves the record of a fenced node that an outdated inventory lacks", async () => {
            killHosts("w1", "w3");
            await exits(0, "fence w3 --yes");
            world.inventory = { ...world.inventory, hosts: world.inventory.hosts.filter(({ name }) => name !== "w3") };
            await exits(0, "fence w1 --yes");
            assert.deepEqual(Object.keys(world.drains).sort(), taintedHosts());
        });

        it("keeps its power while etcd needs its member", async () => {
            killHosts("cp1");
            host("cp2").readyAt = Infinity;
            await changesNothing(4, "fence cp2 --yes", /etcd has no quorum without cp2/);
        });

        it("keeps its power while it has the only API server that is ready", async () => {
            host("cp1").readyAt = Infinity;
            operator.inject(
                ({ hosts }) => (hosts.unreadyApiServer = async (name) => (name === "cp1" ? undefined : "down")),
            );
            await changesNothing(4, "fence cp1 --yes", /no API server but that of cp1 is ready/);
        });

        it("keeps its power while it responds, and runs the last load balancer", async () => {
            const [balancer] = world.inventory.loadBalancers;
            world.inventory = { ...world.inventory, loadBalancers: [{ ...balancer, host: "w1" }] };
            host("w1").readyAt = Infinity;
            await changesNothing(4, "fence w1 --yes", /refused: no load balancer but w1 can serve/);
        });

        it("keeps its power if it recovers after the plan", async () => {
            killHosts("w1");
            operator.inject(({ reads }) => {
                changeObjects(reads, "v1/pods", () => (Object.assign(host("w1"), { upAt: 0, readyAt: 0 }), []));
            });
            await exits(4, "fence w1 --yes", /its node is Ready; nothing was changed/);
        });
    });

    describe("and quorate repair", () => {
        for (const name of ["w1", "cp1", "lb1"])
            it(`is power-cycled and returned, with its last kernel log: ${name}`, async () => {
                killHosts(name);
                host(name).kernelLog = ["Kernel panic - not syncing: \u001b[2Jfatal", "rd.iscsi.password=hunter2"];
                const text = await exits(0, `repair ${name} --yes`, /back in service\n.*ends with:\n {2}Kernel panic/);
                assert.ok(!text.includes("\u001b") && !text.includes("hunter2"));
                assert.deepEqual([taintedHosts(), world.drains, host(name).boots], [[], {}, 1]);
            });

        it("stays off after a signal, with advice to run the command again", async () => {
            killHosts("w1");
            operator.inject(({ power }) => {
                const { off } = power;
                power.off = (name) => (operator.interrupt(), off(name));
            });
            await exits(130, "repair w1 --yes", /w1 stays off; run `quorate repair w1` again/);
        });

        it("stays out of service if it does not come back, with advice on its replacement", async () => {
            killHosts("w1");
            host("w1").trouble = "never-back";
            await exits(1, "repair w1 --yes", /did not come back within 600s.*to replace it, remove it from the conf/);
            assert.deepEqual([taintedHosts(), world.drains.w1.fence.stage], [[], "starting"]);
            await exits(0, "reboot --host w2");
        });

        it("is waited for while it boots, and power-cycled again only after the boot timeout", async () => {
            killHosts("w1");
            host("w1").trouble = "never-back";
            await exits(1, "repair w1 --yes --boot-timeout 1m");
            await exits(1, "repair w1 --yes", /wait for it to boot[^]*did not come back within 600s/);
            assert.equal(host("w1").powerCuts, 1);
            host("w1").trouble = "none";
            await exits(0, "repair w1 --yes");
            assert.equal(host("w1").powerCuts, 2);
        });

        it("is waited for if it is fenced, and was turned on by hand", async () => {
            killHosts("w1");
            await exits(0, "fence w1 --yes");
            boot(world, host("w1"));
            assert.deepEqual(world.violations.splice(0), ["w1 boots with the out-of-service taint"]);
            await exits(0, "repair w1 --yes");
            assert.equal(host("w1").powerCuts, 1);
        });

        it("keeps its power if another repair turns it on before this one has the lock", async () => {
            killHosts("w1");
            await exits(0, "fence w1 --yes");
            operator.inject(({ reads }) => {
                changeObjects(reads, "v1/pods", () => {
                    world.drains.w1.fence = { stage: "starting", method: "agent" };
                    return Object.assign(host("w1"), { taintedAt: undefined, isOff: false }) && [];
                });
            });
            await exits(4, "repair w1 --yes", /it has been turned on, and may be booting/);
            assert.equal(host("w1").powerCuts, 1);
        });

        describe("after a reboot that it did not come back from", () => {
            beforeEach(async () => {
                host("w1").trouble = "never-back";
                await exits(1, "reboot --host w1 w2", /did not come back.*power-cycle it with `quorate repair w1`/);
                assert.equal(host("w1").powerCuts, undefined);
            });

            it("is left alone by the timer", () => changesNothing(75, "repair --unattended", /quorate resume/));

            it("is turned on, and left to the run, which keeps its lock", async () => {
                host("w1").trouble = "none";
                await exits(0, "repair w1 --yes", /updating its firmware[^]*`quorate resume` verifies it/);
                assert.notEqual(host("w1").cordonedBy, undefined);
                await exits(75, "reboot --host lb1");
                await exits(0, "resume");
                assert.deepEqual([host("w1").cordonedBy, host("w2").boots, world.drains], [undefined, 1, {}]);
            });

            it("is skipped by the run if it stays dead", async () => {
                await exits(1, "repair w1 --yes", /`quorate resume` continues without it/);
                await exits(0, "resume", /skipped: w1/);
                assert.equal(host("w2").boots, 1);
            });
        });
    });

    describe("and quorate repair --unattended", () => {
        const TIMER = "repair --unattended";

        it("is repaired after five minutes, and not again on the same day", async () => {
            hang(world, "w1");
            world.now += 4 * MINUTE;
            await changesNothing(0, TIMER, /no node in service has been NotReady for 300s/);
            world.now += MINUTE;
            await exits(0, TIMER, /w1 is back in service/);
            killHosts("w1");
            await changesNothing(4, TIMER, /it was already repaired at .*`quorate repair w1`/);
            const { since } = world.unattended.schedules.repair.blocked;
            killHosts();
            await changesNothing(4, TIMER);
            assert.equal(world.unattended.schedules.repair.blocked.since, since);
            world.now += 24 * 60 * MINUTE;
            await exits(0, TIMER, /w1 is back in service/);
            assert.equal(world.unattended.schedules.repair.blocked, undefined);
        });

        const cutOff = (ports) => {
            ports.hosts.bootId = ports.power.respondsTo = () => Promise.reject(new Error("no route"));
        };
        const pause = { by: "ann", reason: "freeze", until: "2030-01-01T00:00:00Z" };
        const medik8s = async () => ({ healthChecks: [{ name: "workers" }], machines: [] });
        for (const [what, arrange, expected] of [
            ["a second node is dead", () => hang(world, "w2"), /other hosts are down or unreachable, too \(w2\)/],
            ["a second node is not Ready", () => (host("w2").readyAt = Infinity), /too \(w2\)/],
            ["a load balancer is dead", () => hang(world, "lb2"), /too \(lb2\)/],
            ["this machine is cut off", () => operator.inject(cutOff), /fewer than 2 other hosts could probe it/],
            ["it responds over SSH", () => (host("w1").upAt = 0), /it responds over SSH/],
            [
                "other hosts reach it",
                () => operator.inject(({ power }) => (power.respondsTo = async () => true)),
                /it responds to cp1/,
            ],
            ["it is cordoned", () => (host("w1").cordonedBy = "human"), /it is cordoned/],
            ["its settings have changed", () => swap("w1", "w2"), /its power settings are not verified/],
            ["it is already off or suspended", () => suspend(world, "w1"), /quorate did not turn it off/],
            ["its BMC is dead", () => (host("w1").hasDeadBmc = true), /fence_ipmilan status timed out/],
            ["runs are paused", () => (world.unattended = { pause, schedules: {} }), /paused by ann/],
            [
                "medik8s is active",
                () => operator.inject(({ nodes }) => (nodes.remediators = medik8s)),
                /NodeHealthCheck workers/,
            ],
        ])
            it(`is only reported if ${what}`, async () => {
                killHosts("w1");
                arrange();
                await changesNothing(4, TIMER, expected);
                assert.match(world.unattended.schedules.repair.blocked.reason, expected);
            });

        const respondsAt = (port, method) =>
            operator.inject((ports) => {
                const call = ports[port][method];
                ports[port][method] = (...args) => ((host("w1").upAt = 0), call(...args));
            });

        for (const command of [TIMER, "repair w1 --yes"]) {
            it(`is left alone if it responds after the plan: ${command}`, async () => {
                killHosts("w1");
                respondsAt("reads", "list");
                await exits(4, command, /it responds over SSH.*nothing was changed/);
                assert.deepEqual([host("w1").powerCuts, host("w1").cordonedBy], [undefined, undefined]);
            });

            it(`keeps its power if it responds right before the power-off: ${command}`, async () => {
                killHosts("w1");
                respondsAt("nodes", "cordon");
                await exits(4, command, /it responds over SSH.*`quorate undrain w1`/);
                host("w1").readyAt = 0;
                await exits(0, command === TIMER ? TIMER : "undrain w1");
                assert.deepEqual([host("w1").powerCuts, world.drains], [undefined, {}]);
            });
        }

        for (const [what, fault] of Object.entries({
            "its pods are not released in time": ({ nodes }) => (nodes.volumesAttached = async () => ["pv-1"]),
            "its BMC fails to turn it on": ({ power }) => (power.on = () => Promise.reject(new PowerError("busy"))),
        })) {
            it(`is finished by the next invocation if ${what}`, async () => {
                killHosts("w1");
                const fix = operator.inject(fault);
                await exits(1, TIMER);
                fix();
                await exits(0, TIMER, /w1 is back in service/);
            });

            it(`is left to an operator after three attempts if ${what}`, async () => {
                killHosts("w1");
                operator.inject(fault);
                for (let attempt = 1; attempt <= 3; attempt++) await exits(1, TIMER);
                for (let later = 1; later <= 2; later++) await changesNothing(4, TIMER, /repair of w1 did not finish/);
            });
        }

        it("is not turned on if its BMC has failed to turn it off, and an operator has done that", async () => {
            killHosts("w1");
            const fix = operator.inject(({ power }) => (power.off = () => Promise.reject(new PowerError("busy"))));
            await exits(1, TIMER, /turn w1 off by hand/);
            fix();
            turnOff(world, host("w1"));
            await changesNothing(4, TIMER, /repair of w1 did not finish/);
        });

        it("stays off if an operator has drained it, and does not prevent the repair of another", async () => {
            await exits(0, "drain w1");
            turnOff(world, host("w1"));
            killHosts();
            await changesNothing(0, TIMER, /w1 is left as it is: it was drained by/);
            killHosts("w2");
            await exits(0, TIMER, /w2 is back in service/);
            assert.equal(host("w1").isOff, true);
        });

        it("is repaired after a host whose repair had failed was removed", async () => {
            const entry = { by: "", reason: "", since: "", runId: "", bootId: "", unready: [], downIn: [], notes: {} };
            world.drains = { w9: { ...entry, fence: { stage: "starting", method: "agent", unattended: true } } };
            killHosts("w1");
            await exits(0, TIMER, /w1 is back in service/);
            assert.deepEqual(world.drains, {});
        });

        it("stops all repairs if it does not come back, until an operator takes over", async () => {
            killHosts("w1");
            host("w1").trouble = "never-back";
            await exits(1, TIMER, /did not come back/);
            killHosts("w2");
            await changesNothing(4, TIMER, /repair of w1 did not finish, so w2 is not repaired.*`quorate fence w1`/);
            await exits(0, "fence w1 --yes");
            await exits(0, TIMER, /w2 is back in service/);
        });
    });

    describe("and quorate reboot --verify-power", () => {
        const verifiedHosts = () => Object.keys(world.power).filter((name) => world.power[name].verified);
        beforeEach(() => void (world.power = {}));
        afterEach(() => assert.ok([...world.hosts.values()].every(({ powerCuts }) => powerCuts === undefined)));

        it("verifies each host once, and skips those without settings", async () => {
            delete host("lb2").host.power;
            await changesNothing(4, "reboot --host lb2 --verify-power", /lb2 has no power settings/);
            await exits(0, "reboot --verify-power", /the power settings of all hosts of the plan are verified/);
            assert.deepEqual(verifiedHosts().sort(), ["cp1", "cp2", "cp3", "lb1", "w1", "w2", "w3"]);
            await changesNothing(0, "reboot --verify-power", /Nothing to verify/);
        });

        it("fails for swapped settings, and returns both hosts", async () => {
            swap("w1", "w2");
            const expected = /w1 is not verified: the power settings of w2 control w1; w2 is not verified/;
            await exits(4, "reboot --role worker --verify-power", expected);
            assert.deepEqual(verifiedHosts(), ["w3"]);
            assert.ok(["w1", "w2"].every((name) => !host(name).isOff && host(name).cordonedBy === undefined));
        });

        it("fails for settings of a foreign machine, once the operator has turned the host on", async () => {
            operator.inject(({ power }) => (power.status = async () => "on"));
            await exits(1, "reboot --host w1 --verify-power", /may be wrong, so turn it on by hand/);
            boot(world, host("w1"));
            await exits(4, "resume", /w1 is not verified: the fence agent did not report w1 as off/);
            assert.deepEqual(verifiedHosts(), []);
        });

        it("is refused for an agent that fails, or reports a running host as off", async () => {
            host("w1").hasDeadBmc = true;
            await changesNothing(4, "reboot --host w1 --verify-power", /w1: fence_ipmilan status timed out/);
            operator.inject(({ power }) => (power.status = async () => "off"));
            await changesNothing(4, "reboot --host w1 --verify-power", /w1: its fence agent reports that it is off/);
        });
    });
});
