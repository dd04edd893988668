import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { drillJob } from "../../../../../maintenance/actions/drill/drill";
import { DRILLS } from "../../../../../maintenance/actions/drill/drills";
import { lifetimeOf } from "../../../../../maintenance/actions/drill/phases";
import { faultOn } from "../../../../../maintenance/actions/drill/targets";
import { StopRequest } from "../../../../../maintenance/base/stopRequest";
import { run } from "../../../../../maintenance/engine/run";
import { Duration } from "../../../../../model/duration";
import { fakeIo } from "../../../../fakes/fakeIo";
import { runOn } from "../../../../fakes/ownMachine";
import { inventoryWithExternalEtcd, sampleInventory } from "../../../../fakes/sampleCluster";
import { random } from "../../engine/simulation/random";
import { simPorts } from "../../engine/simulation/simPorts";
import { quietWorld } from "../../engine/simulation/world";

describe("quorate drill", () => {
    let state;
    beforeEach(() => (state = mkdtempSync(path.join(os.tmpdir(), "quorate-drill-"))));
    afterEach(() => rmSync(state, { recursive: true }));

    function setUp(inventory = { ...sampleInventory(), allowDrills: true }) {
        const ports = simPorts(quietWorld(inventory), random(1), () => undefined);
        const calls: string[] = [];
        const stop = new StopRequest();
        const never = () => Promise.reject(new Error("not observed"));
        const sources = { balancers: never, addressOwner: never, etcdLeader: never, nodeStates: never };
        const faults = {
            obstacle: async () => "",
            isActive: async (_host) => false,
            inject: async (host, { kind }) => void calls.push(`${kind} ${host}`),
            clear: async (host) => (calls.push(`clear ${host}`), "injected"),
            without: () => sources,
        };
        const cluster = { inventory, ports: () => ports, faults: () => faults, laneSources: () => sources };
        const { io, printed } = fakeIo({ environment: { XDG_STATE_HOME: state } });
        const drill = async (names, { seed = 1, repeat = 1, ...session } = {}) => {
            const job = drillJob(cluster, { names, seed, repeat, recoverTimeout: Duration.seconds(60) }, io);
            return run(job, { io, stop, yes: true, ...session });
        };
        return { drill, calls, faults, ports, stop, printed };
    }

    it("refuses a stack that has not opted in, and an unknown name", async () => {
        await assert.rejects(setUp(sampleInventory()).drill([]), /allowDrills: true/);
        await assert.rejects(setUp().drill(["api-server-kiled"]), /api-server-kiled.*--list/);
    });

    it("refuses while a killed run's fault is still active", async () => {
        const { drill, faults, ports } = setUp();
        ports.nodes.list = async () => [];
        faults.isActive = async (host) => (host === "w1" ? Promise.reject(new Error("unreachable")) : host === "cp2");
        await assert.rejects(drill([]), /cp2 still has the fault/);
    });

    it("refuses if a healthy host could not be asked for an active fault", async () => {
        const { drill, faults, calls } = setUp();
        faults.isActive = async (host) => (host === "cp2" ? Promise.reject(new Error("connection lost")) : false);
        await assert.rejects(drill(["memory-pressure"]), /cp2 may have the fault of an earlier drill: connection lost/);
        assert.deepEqual(calls, []);
    });

    it("requires --yes when it cannot ask", async () => {
        const { drill, calls } = setUp();
        await assert.rejects(drill([], { yes: false }), /--yes.*is required/);
        assert.deepEqual(calls, []);
    });

    it("neither resets nor isolates its own machine", async function () {
        const { drill, ports, calls } = setUp();
        runOn(this, ports, (await ports.etcd.view()).leader);
        for (const name of ["etcd-leader-reset", "etcd-leader-isolated"])
            await assert.rejects(drill([name]), /quorate runs on it/);
        assert.deepEqual(calls, []);
    });

    it("injects nothing in a dry run", async () => {
        const { drill, calls, printed } = setUp();
        assert.equal(await drill([], { dryRun: true, yes: false }), 0);
        assert.deepEqual(calls, []);
        for (const { name } of DRILLS) assert.match(printed().out, new RegExp(`  ${name}: on `));
    });

    it("clears each fault before the next, and picks the same hosts with the same seed", async () => {
        const hosts = async (seed) => {
            const { drill, calls } = setUp();
            assert.equal(await drill(["memory-pressure"], { seed, repeat: 6 }), 0);
            assert.match(calls.join(","), /^(memory (cp\d),clear \2,?){6}$/);
            return calls.join();
        };
        assert.equal(await hosts(1), await hosts(1));
        assert.notEqual(await hosts(1), await hosts(50));
    });

    it("refuses to cost quorum, unless that is the drill's purpose", async () => {
        const { drill, calls } = setUp({ ...sampleInventory({ isAlone: true }), allowDrills: true });
        await assert.rejects(drill(["etcd-leader-killed"]), /etcd-leader-killed: /);
        assert.deepEqual(calls, []);
        assert.equal(await drill(["control-planes-restarted"]), 0);
        assert.deepEqual(calls, ["kill cp1", "clear cp1"]);
    });

    it("injects no further fault after a signal, and clears the current one", async () => {
        const { drill, calls, faults, stop } = setUp();
        const { inject } = faults;
        faults.inject = (host, fault) => (stop.ask("a signal"), inject(host, fault));
        assert.equal(await drill(["memory-pressure", "cpu-pressure"]), 130);
        assert.match(calls.join(","), /^memory (cp\d),clear \1$/);
    });

    it("clears a fault whose injection lost its reply, and releases the lock", async () => {
        const { drill, calls, faults, ports } = setUp();
        faults.inject = () => Promise.reject(new Error("connection lost"));
        assert.equal(await drill(["memory-pressure", "cpu-pressure"]), 1);
        assert.match(calls.join(","), /^clear cp\d$/);
        assert.equal((await ports.lease.read())?.holder, "");
    });

    it("waits for the pods that the fault made unready, but not for those that were unready before", async () => {
        const { drill, calls, ports } = setUp();
        ports.pods.faults = async ([node]) => (calls.length === 0 ? [{ node, key: "default/broken" }] : []);
        ports.nodes.unreadyLocalPods = async (_node, _before, excused) =>
            excused?.includes("default/broken") ? [] : ["default/broken"];
        assert.equal(await drill(["memory-pressure"]), 0);
        ports.nodes.unreadyLocalPods = async () => (calls.length > 2 ? ["default/broken"] : []);
        assert.equal(await drill(["memory-pressure"]), 1);
    });

    it("injects nothing while a health check fails", async () => {
        const { drill, calls, ports } = setUp();
        ports.health.results = async () => [
            { check: { name: "longhorn" }, object: "Volume a", failure: "is degraded" },
        ];
        await assert.rejects(drill(["memory-pressure"]), /health check longhorn: Volume a is degraded/);
        assert.deepEqual(calls, []);
    });

    it("needs a worker that is off to be out of service", async () => {
        const drillWith = (outOfService) => {
            const { drill, ports } = setUp({ ...sampleInventory(), allowDrills: true, outOfService });
            const { bootId } = ports.hosts;
            ports.hosts.bootId = (name) => (name === "w3" ? Promise.reject(new Error("no route")) : bootId(name));
            return drill(["memory-pressure"]);
        };
        await assert.rejects(drillWith([]), /pass --out-of-service w3/);
        assert.equal(await drillWith(["w3"]), 0);
    });

    it("waits until a leader renews its Lease after the fault, unless none did before", async () => {
        const exitCode = (isRenewed) => {
            const { drill, calls, ports } = setUp();
            let renewedAt = new Date(ports.clock.now().getTime() - 3_600_000);
            ports.leaders.leases = async () => {
                // The control plane's clock is ahead.
                if (isRenewed(calls)) renewedAt = new Date(ports.clock.now().getTime() + 20_000);
                return [{ name: "kube-scheduler", holder: "cp1_77", renewedAt, durationSeconds: 15 }];
            };
            return drill(["control-planes-restarted"]);
        };
        assert.equal(await exitCode(() => true), 0);
        assert.equal(await exitCode(() => false), 0);
        assert.equal(await exitCode((calls) => calls.length === 0), 1);
    });

    it("lets a lasting fault outlive its limits, so that its end hides no failure", () => {
        for (const drill of DRILLS.filter(({ fault }) => !["kill", "reset"].includes(fault.kind))) {
            const { wholeSeconds } = lifetimeOf(drill, sampleInventory());
            assert.ok(wholeSeconds > Math.max(drill.limits.api, drill.limits.ingress), drill.name);
        }
    });

    it("signals an external etcd member's unit", () => {
        const fault = faultOn("e1", { kind: "hang", servers: ["etcd"] }, inventoryWithExternalEtcd());
        assert.deepEqual(fault, { kind: "hang", units: ["quorate-etcd"] });
    });
});
