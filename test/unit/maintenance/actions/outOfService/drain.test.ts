import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { rebootJob } from "../../../../../maintenance/actions/actions";
import { drainJob } from "../../../../../maintenance/actions/outOfService/drain";
import { undrainJob } from "../../../../../maintenance/actions/outOfService/undrain";
import { reconcileJob } from "../../../../../maintenance/actions/reconcile/reconcile";
import { continueRun } from "../../../../../maintenance/cli/commands/runResume";
import { program } from "../../../../../maintenance/cli/main";
import { renewCerts, sessionOf } from "../../../../../maintenance/cli/session";
import { markDrained } from "../../../../../maintenance/ports/drains";
import { refuseWhileDrained } from "../../../../../maintenance/rolling/drained";
import { run } from "../../../../../maintenance/engine/run";
import { keepalivedInventory, openHookControl } from "../../../../fakes/endpoint";
import { fakeIo } from "../../../../fakes/fakeIo";
import { kubeVipInventory } from "../../../../fakes/kubeVip";
import { inventoryWithHook } from "../../../../fakes/sampleCluster";
import { simCluster } from "../../cli/simExecution";
import { FakeHook } from "../../adapters/loadBalancers/hook/fakeHook";
import { repairHosts } from "../../engine/simulation/drive";
import { assertNothingBroken, assertNothingLeft, changeable } from "../../engine/simulation/invariants";
import { random } from "../../engine/simulation/random";
import { DAY, powerOff } from "../../engine/simulation/repair";
import { shapedWorld } from "../../engine/simulation/shapedWorld";
import { simPorts } from "../../engine/simulation/simPorts";
import { idleWorld, type World } from "../../engine/simulation/world";
import { addObjects } from "../../../../fakes/memoryReads";
import { podObject } from "../../../../fakes/podObjects";

describe("quorate drain and undrain", function () {
    this.timeout(60_000);
    let home: string;
    let world: World;
    let tamper: (ports) => void;
    beforeEach(() => {
        home = mkdtempSync(join(tmpdir(), "state-"));
        world = shapedWorld("lb1 lb2 cp1* cp2* cp3* w1+ w2+ w3+");
        tamper = () => undefined;
    });
    afterEach(() => rmSync(home, { recursive: true }));

    /** Simulated ports that, like the real ones, know only the load balancers in their inventory. */
    function ports(_route?, _warn?, { loadBalancers } = world.inventory) {
        const inventory = { ...world.inventory, loadBalancers };
        const seen = new Proxy(world, { get: (all, key) => (key === "inventory" ? inventory : all[key]) });
        const opened = simPorts(seen, random(1), () => undefined);
        tamper(opened);
        return opened;
    }

    /** Runs a command. `undrain` runs as if on another machine. */
    async function quorate(line: string, ask?) {
        const [verb, ...words] = line.split(" ");
        const { io, printed } = fakeIo({
            ask,
            environment: { XDG_STATE_HOME: join(home, verb === "undrain" ? "b" : "a") },
        });
        const top = program(io).commands.find((each) => each.name() === verb)!;
        const command = top.commands.find((each) => each.name() === words[0]) ?? top;
        const [host] = command.parseOptions([...words, "--no-probe"]).operands;
        const [cluster, options] = [{ ...simCluster(world, ports()), ports }, command.opts()];
        const job = () =>
            ({ drain: drainJob, undrain: undrainJob })[verb]?.(cluster, host, options, io) ??
            rebootJob(cluster, options, io);
        const start = () => (verb === "certs" ? renewCerts(cluster, options, io) : run(job(), sessionOf(options, io)));
        const code = await (verb === "resume" ? continueRun(cluster, verb, options, io) : start());
        return { code, text: printed().out + printed().err };
    }

    async function succeeds(line: string): Promise<string> {
        const { code, text } = await quorate(line);
        assert.equal(code, 0, text);
        return text;
    }

    function assertInService(): void {
        assertNothingLeft(world);
        assert.deepEqual(
            [...world.hosts.values()].filter(({ cordonedBy }) => cordonedBy),
            [],
        );
        assert.deepEqual([world.drains ?? {}, world.lease?.holder], [{}, ""]);
    }

    for (const [host, shape, others] of [
        ["w1", "lb1 lb2 cp1* cp2* cp3* w1+ w2+ w3+", "control-plane,load-balancer"],
        ["cp1", "lb1 lb2 cp1* cp2* cp3* w1+ w2+", "worker,load-balancer"],
        ["cp1", "cp1* cp2* cp3* w1 w2", "worker"],
        ["lb1", "lb1 lb2 cp1* cp2* cp3* w1+ w2+", "worker,control-plane"],
        ["e1", "lb1 lb2 e1* e2* e3* cp1 cp2 w1+ w2+", "worker,control-plane"],
        ["w1", "lb1 lb2 w1* cp1* cp2* w2+ w3+", "load-balancer"],
    ])
        it(`repairs ${host} of ${shape}, and reboots ${others} while it is off`, async () => {
            world = shapedWorld(shape);
            await succeeds(`drain ${host} --reason disk`);
            world.now += DAY;
            await powerOff(world, host);
            assert.match(
                await succeeds(`reboot --role ${others}`),
                new RegExp(`${host} is drained by \\S+@.* \\(disk\\)`),
            );
            repairHosts(world);
            await succeeds(`undrain ${host}`);
            assertNothingBroken(world);
            assertInService();
        });

    it("never mention --host, which they do not have", async () => {
        for (const verb of ["drain", "undrain"]) {
            await assert.rejects(quorate(`${verb} w9`), /\n {2}w9: is no host/);
            await assert.rejects(quorate(`${verb} w1 --out-of-service w1`), /\n {2}w1: is out of service/);
        }
        world = shapedWorld("lb1 lb2 cp1* cp2* cp3* w1+ w2");
        await assert.rejects(quorate("drain w1"), /pass --accept-downtime to accept this; nothing was changed/);
    });

    for (const [first, second, shape] of [
        ["cp1", "drain cp2", "lb1 lb2 cp1* cp2* cp3* w1+ w2+"],
        ["cp1", "drain cp2", "lb1 lb2 cp1* cp2* cp3* cp4* cp5* w1+ w2+"],
        ["cp1", "drain w1", "lb1 lb2 cp1* cp2* w1* w2+ w3+"],
        ["cp1", "certs renew", "lb1 lb2 e1* e2* e3* cp1 cp2 w1+ w2+"],
        ["lb1", "reboot --accept-downtime", "lb1 lb2 cp1* cp2* cp3* w1+ w2+"],
    ])
        it(`refuses ${second} while ${first} of ${shape} is drained, even if it runs again`, async () => {
            world = shapedWorld(shape);
            await succeeds(`drain ${first}`);
            await powerOff(world, first);
            repairHosts(world);
            const before = changeable(world);
            await assert.rejects(quorate(second), new RegExp(`(no second|the last) .*quorate undrain ${first}`));
            assert.equal(changeable(world), before);
        });

    const isolation = () =>
        structuredClone([
            world.drains,
            world.ingress,
            world.apiDrained,
            [...world.hosts.values()].map(({ cordonedBy }) => cordonedBy),
        ]);

    for (const name of ["w1", "cp1", "e1"]) {
        it(`renews the expired certificates of ${name}, which stays drained`, async () => {
            if (name === "e1") world = shapedWorld("lb1 lb2 e1* e2* e3* cp1 cp2 w1+ w2+");
            await succeeds(`drain ${name}`);
            const [host, before] = [world.hosts.get(name)!, isolation()];
            Object.assign(host, { certificatesEnd: world.now - DAY, readyAt: Infinity });
            await assert.rejects(quorate(`certs renew --host ${name},w2`), /is drained.*only host/);
            assert.match(await succeeds(`certs renew --host ${name}`), /stays drained/);
            assert.ok(host.certificatesEnd > world.now);
            assert.deepEqual(isolation(), before);
            host.readyAt = world.now;
            await succeeds(`undrain ${name}`);
            assertNothingBroken(world);
            assertInService();
        });
    }

    for (const [port, method] of [
        ["certificates", "renewServers"],
        ["hosts", "startApiServer"],
    ])
        it(`keeps the drain and no lock if ${method} fails in a renewal, and does not resume that after the return`, async () => {
            await succeeds("drain cp1");
            const before = isolation();
            tamper = (all) => (all[port][method] = () => Promise.reject(new Error("disk full")));
            assert.match((await quorate("certs renew --host cp1")).text, /disk full/);
            assert.deepEqual([isolation(), world.lease?.holder], [before, ""]);
            tamper = () => undefined;
            await succeeds("undrain cp1");
            assert.match((await quorate("resume")).text, /no longer drained/);
            assertInService();
        });

    for (const host of ["w1", "cp1"])
        it(`reconciles ${host}, which stays drained`, async () => {
            await succeeds(`drain ${host}`);
            await powerOff(world, host);
            repairHosts(world);
            world.now += DAY;
            const before = isolation();
            const edits = [{ host, kind: "file", name: "/a", summary: "was edited", changes: [], step: "found" }];
            const drift = {
                compare: async () => ({ drift: [...edits], unknown: [] }),
                repair: async () => (edits.pop(), []),
            };
            const cluster = {
                ...simCluster(world, ports()),
                ports,
                recovery: { drift, restore: { storedState: async () => ({}) } },
            };
            const { io, printed } = fakeIo({ environment: { XDG_STATE_HOME: home } });
            const code = await run(reconcileJob(cluster, io, { host: [host] }, world.drains), sessionOf({}, io));
            assert.deepEqual([code, edits, isolation()], [0, [], before], printed().out + printed().err);
        });

    for (const [design, inventory] of Object.entries({
        "kube-vip": kubeVipInventory,
        "keepalived alone": keepalivedInventory,
    }))
        it(`keeps the VIP of ${design} away from a stopped API server, also in a repeated drain`, async () => {
            world = { ...idleWorld(inventory()), handWritten: { hasSocket: false, stoppedAt: new Map() } };
            const calls: string[] = [];
            tamper = ({ virtualAddress, hosts, drains }) => {
                virtualAddress.handOver = async () => void (world.addressOwner = "cp2");
                virtualAddress.moveServices = async () => undefined;
                const { stopApiServer } = hosts;
                hosts.stopApiServer = (name, options) => {
                    assert.equal(options.withKubeVip, design === "kube-vip");
                    return stopApiServer(name, options);
                };
                for (const [port, method] of [
                    [virtualAddress, "handOver"],
                    [virtualAddress, "release"],
                    [hosts, "stopApiServer"],
                    [hosts, "startApiServer"],
                    [drains, "hold"],
                ]) {
                    const original = port[method];
                    port[method] = (...args) => (calls.push(method), original(...args));
                }
            };
            for (const attempt of ["first", "repeated"]) {
                world.addressOwner = "cp1";
                await succeeds("drain cp1");
                assert.deepEqual([...new Set(calls.splice(0))], ["handOver", "stopApiServer", "hold"], attempt);
                await powerOff(world, "cp1");
                repairHosts(world);
            }
            await succeeds("undrain cp1");
            assert.deepEqual(calls, ["startApiServer", "release"]);
            assertInService();
        });

    it("drains a host through the load balancer hook, and returns it only in undrain", async () => {
        world = idleWorld(inventoryWithHook(process.execPath));
        const { call, changes } = new FakeHook();
        tamper = (all) => (all.balancers = openHookControl(world.inventory.balancerHook!, { clock: all.clock, call }));
        const calls = () => [...new Set(changes.splice(0))].filter((each) => each.endsWith("/cp1")).sort();
        await succeeds("drain cp1");
        await succeeds("reboot --host w1");
        assert.deepEqual(calls(), ["drain ingress-http/cp1", "drain k8s-api/cp1"]);
        await succeeds("undrain cp1");
        assert.deepEqual(calls(), ["ready ingress-http/cp1", "ready k8s-api/cp1"]);
    });

    it("stops at a gate, but not for a repeated drain or the return", async () => {
        const healthChecks = [{ name: "alerts", alertmanager: { service: "monitoring/alertmanager:9093" } }];
        Object.assign(world, {
            inventory: { ...world.inventory, healthChecks },
            blockers: () => [{ name: "alert A" }],
        });
        await assert.rejects(quorate("drain w1"), /--ignore-gate alerts/);
        for (const line of ["drain w1 --ignore-gate alerts", "drain w1", "undrain w1"]) await succeeds(line);
    });

    it("does not evict a gated pod that has started since the first drain", async () => {
        await succeeds("drain w1");
        Object.assign(world, {
            inventory: { ...world.inventory, healthChecks: [{ name: "jobs", pods: { namespace: "batch" } }] },
            blockers: () => [{ name: "pod batch/report", node: "w1" }],
        });
        await assert.rejects(quorate("drain w1"), /gate jobs defers w1/);
    });

    it("names the key that keeps a worker from returning", async () => {
        await succeeds("drain w1");
        Object.assign(world, { inventory: { ...world.inventory, outOfService: ["w1"] } });
        await assert.rejects(quorate("undrain w1"), /remove its `outOfService` key.*pulumi up/);
    });

    it("refuses a step for the whole cluster while a control plane is drained", async () => {
        await succeeds("drain cp1");
        const inventory = markDrained(world.inventory, world.drains!);
        assert.throws(() => refuseWhileDrained("upgrade", { steps: [{ hosts: [] }] }, inventory), /undrain cp1/);
    });

    it("refuses a plan that waited for confirmation while another host was drained", async () => {
        const ask = () => succeeds("drain lb1").then(() => "yes");
        await assert.rejects(quorate("drain lb2", ask), /lb1 was drained or returned to service since the plan/);
    });

    it("stops an older run that is resumed after the drain", async () => {
        const marker = join(home, "go");
        const { text } = await quorate(`reboot --host lb2 --hook-before test\t-e\t${marker}`);
        await succeeds("drain lb1");
        const resumed = await quorate(`resume --run ${/run (\S+) on /.exec(text)![1]}`);
        assert.match(resumed.text, /lb2 is the last load balancer/);
    });

    it("refuses a host that nothing can replace, and one that is down", async () => {
        await powerOff(world, "w1");
        await assert.rejects(quorate("drain w1"), /only a running host[^]*quorate fence w1/);
        world = shapedWorld("lb1 lb2 cp1* w1+ w2+");
        await assert.rejects(quorate("drain cp1 --accept-downtime"), /only control plane[^]*by hand/);
    });

    it("advises --timeout for a host that may only be slow", async () => {
        tamper = ({ hosts }) => (hosts.bootId = () => Promise.reject(new Error("no response within 4200ms")));
        await assert.rejects(quorate("drain w1"), /only a running host.*raise --timeout/);
    });

    it("keeps the host out of rotation when a run reboots the load balancers", async () => {
        await succeeds("drain w1");
        tamper = ({ hosts }) => {
            const { reboot } = hosts;
            hosts.reboot = (name) => (world.ingress.set(`${name}/w1`, "ready"), reboot(name));
        };
        await succeeds("reboot --role load-balancer");
        assert.deepEqual([world.ingress.get("lb1/w1"), world.ingress.get("lb2/w1")], ["maint", "maint"]);
    });

    it("updates a returning load balancer with the hosts that were drained and returned during its absence", async () => {
        for (const line of ["drain w1", "drain lb2", "undrain w1", "drain w2", "undrain lb2"]) await succeeds(line);
        assert.deepEqual([world.ingress.get("lb2/w1"), world.ingress.get("lb2/w2")], ["ready", "maint"]);
    });

    it("returns two hosts that a recovery has left out of rotation, one after the other", async () => {
        world.apiDrained.add("cp2").add("cp3");
        await succeeds("undrain cp2");
        assert.deepEqual([...world.apiDrained], ["cp3"]);
        await succeeds("undrain cp3");
        assertInService();
    });

    it("drains a host again that has booted and become the leader", async () => {
        await succeeds("drain cp1 --reason disk");
        await succeeds("drain cp1");
        await powerOff(world, "cp1");
        repairHosts(world);
        world.leader = "cp1";
        world.apiDrained.clear();
        await succeeds("drain cp1");
        await powerOff(world, "cp1");
        assertNothingBroken(world);
        assert.equal(world.drains!["cp1"].reason, "disk");
    });

    it("does not return the host when a repeated drain is rolled back", async () => {
        await succeeds("drain w1");
        tamper = ({ nodes }) => (nodes.cordon = () => Promise.reject(new Error("denied")));
        assert.equal((await quorate("drain w1")).code, 4);
        assert.equal(world.ingress.get("lb1/w1"), "maint");
    });

    it("rolls back if the record is rejected", async () => {
        tamper = ({ drains }) => (drains.write = () => Promise.reject(new Error("denied")));
        assert.match((await quorate("drain cp1")).text, /denied.*do not shut down: cp1/);
        assertInService();
    });

    it("leaves a broken host drained, and the cluster unlocked", async () => {
        await succeeds("drain w1");
        tamper = ({ hosts }) => (hosts.podNetworkCheck = async () => ({ passed: false, seen: "no route" }));
        const { code, text } = await quorate("undrain w1");
        assert.notEqual(code, 0);
        assert.match(text, /no route.*still drained: w1; fix the cause, then run `quorate undrain w1` again/);
        assert.deepEqual([world.ingress.get("lb1/w1"), world.lease?.holder], ["maint", ""]);
        assert.ok(world.hosts.get("w1")!.cordonedBy && world.drains!["w1"]);
    });

    it("returns a host with a DaemonSet that has broken since only with --accept-faults", async () => {
        await succeeds("drain w1");
        tamper = ({ nodes, reads }) => {
            addObjects(reads, "v1/pods", [
                podObject({ name: "agent", owner: "DaemonSet/agent", node: "w1", serves: false }),
            ]);
            nodes.unreadyLocalPods = async (_host, _before, excused) =>
                excused?.includes("shop/DaemonSet/agent") ? [] : ["agent"];
        };
        const { text } = await quorate("undrain w1");
        assert.match(text, /still drained/);
        await succeeds(`undrain w1 --accept-faults ${/in run (\S+)\./.exec(text)![1]}`);
        assertInService();
    });

    it("requires new containers only after a boot", async () => {
        let before;
        tamper = ({ nodes }) => (nodes.unreadyLocalPods = async (_host, noted) => ((before = noted), []));
        for (const boots of [false, true]) {
            await succeeds("drain w1");
            if (boots) await powerOff(world, "w1").then(() => repairHosts(world));
            await succeeds("undrain w1");
            assert.equal(before !== undefined, boots);
        }
    });

    it("does not count a pod that waits for the host as a fault, and waits for it afterwards", async () => {
        world.pods.set("db", { uid: "db", owner: "db", storage: true, pinnedTo: "w1", node: "w1", readyAt: 0 });
        tamper = ({ health }) => (health.results = async () => []);
        await succeeds("drain w1");
        await succeeds("reboot --host cp2");
        await succeeds("undrain w1");
        const pod = [...world.pods.values()].find(({ owner }) => owner === "db")!;
        assert.ok(pod.node === "w1" && pod.readyAt <= world.now);
    });

    it("keeps an operator's cordon, and does nothing with a host that is not drained", async () => {
        world.hosts.get("w1")!.cordonedBy = "human";
        await succeeds("drain w1");
        assert.match(await succeeds("undrain w1"), /kubectl uncordon w1/);
        assert.match(await succeeds("undrain w1"), /not drained/);
        assert.equal(world.hosts.get("w1")!.cordonedBy, "human");
    });
});
