import assert from "node:assert/strict";
import { Operator } from "../../rolling/preflight/operator";
import { isApiDown } from "./apiOutage";
import { eachSeed, repairHosts } from "./drive";
import { assertNothingLeft } from "./invariants";
import { takeDown } from "./clusterEvents";
import { random } from "./random";
import { settle } from "./simControllers";
import { healthyPods, isReady, isUp } from "./worldRules";

const STACKED = "lb1 lb2 cp1* cp2* cp3* w1+ w2+ w3+";
/** Test cases: a cluster shape, the host that is rebooted, and the host that fails. */
const PAIRS = [
    [STACKED, "cp1", "cp2"],
    ["cp1*+ cp2*+ cp3*+ w1 w2 w3", "cp1", "cp2"],
    ["lb1 lb2 e1* e2* e3* cp1 cp2 w1+ w2+", "cp1", "cp2"],
    ["lb1 lb2 cp1* cp2* w1*+ w2+ w3+", "w1", "cp2"],
];
/** A failure this shortly before a change is too recent for any check to detect. */
const UNSEEN_MILLISECONDS = 500;
const CHANGES = {
    nodes: ["cordon", "uncordon"],
    pods: ["evict"],
    etcd: ["moveLeaderAway"],
    balancers: ["setApi", "setIngress"],
    virtualAddress: ["handOver"],
    hosts: ["stopApiServer", "reboot"],
};

/** A cluster in which a host that is off responds to nothing, and a failure happens at a chosen moment of a run. */
class Incident extends Operator {
    /** Each change, with the hosts that had been off for long enough to be noticed. */
    readonly changes = [];
    private readonly offSince = new Map<string, number>();

    constructor(shape) {
        super(shape);
        const { world } = this;
        world.hasDaemonSet = true;
        this.inject((ports) => {
            const wrap = (port, name, before) => {
                const work = ports[port][name];
                ports[port][name] = async (...args) => (before(...args), work(...args));
            };
            const reach = (name) => {
                if (!isUp(world, world.hosts.get(name))) throw new Error(`${name}: no route to host`);
            };
            for (const name of ["stopApiServer", "startApiServer", "reboot"]) wrap("hosts", name, reach);
            const { reboot } = ports.hosts;
            // The power may fail while the request is in flight, and a reboot turns no host on.
            ports.hosts.reboot = (name) =>
                reboot(name).finally(() => this.offSince.has(name) && (this.host(name).upAt = Infinity));
            for (const name of Object.keys(ports.kubelets)) wrap("kubelets", name, reach);
            for (const [port, names] of Object.entries(CHANGES))
                for (const name of names) wrap(port, name, (host, state) => this.record(name, host, state));
        });
    }

    /** Calls `fail` when the simulated time reaches `time`. */
    at(time, fail) {
        let now = this.world.now;
        const set = (next) => {
            if (now < time && next >= time) {
                now = time;
                fail();
            }
            now = next;
        };
        Object.defineProperty(this.world, "now", { get: () => now, set, configurable: true });
    }

    powerOff(name) {
        takeDown(this.world, random(1), this.host(name));
        this.offSince.set(name, this.world.now);
    }

    /** Like any boot, this starts what a run had stopped. */
    powerOn(name, delay = 0) {
        const upAt = this.world.now + delay;
        Object.assign(this.host(name), { upAt, readyAt: upAt + 6000, ingressReadyAt: upAt + 8000 });
        Object.assign(this.host(name), { apiStoppedAt: undefined, disconnectedUntil: 0, pausedUntil: 0 });
        this.host(name).boots++;
        this.offSince.delete(name);
    }

    host(name) {
        return this.world.hosts.get(name);
    }

    /** The changes of these kinds that were made although a host was off. */
    despiteFailure(...names) {
        return this.changes.filter(({ name, off }) => names.includes(name) && off.length > 0);
    }

    /** The API servers that were stopped or taken out of rotation while no other one served. */
    apiOutages() {
        return this.despiteFailure("setApi", "stopApiServer").filter(
            ({ state, apiServers }) => state !== "ready" && apiServers === 0,
        );
    }

    /** Follows the stopped run's advice, and asserts that the run leaves nothing behind. */
    async finish(stopped) {
        repairHosts(this.world);
        this.world.now += 60_000;
        settle(this.world);
        if (isResumable(stopped)) {
            const { code, text } = await this.quorate("resume");
            assert.equal(code, 0, `${stopped.text}\n${text}`);
        }
        assertNothingLeft(this.world);
        const hosts = [...this.world.hosts.values()];
        assert.deepEqual(
            hosts.filter((host) => host.cordonedBy || !isReady(this.world, host)),
            [],
        );
        assert.equal(this.world.lease.holder, "");
    }

    private record(name, host, state) {
        const { now } = this.world;
        const off = [...this.offSince].filter(([, since]) => now - since > UNSEEN_MILLISECONDS).map(([off]) => off);
        const others = [...this.world.hosts.values()].filter((each) => each.host.name !== host);
        const serving = others.filter((each) => each.host.role === "control-plane" && isReady(this.world, each));
        this.changes.push({ name, host, state, off, now, apiServers: serving.length });
    }
}

/** A run that has finished its hosts can still exit with an error, for an unhealthy cluster. */
const isResumable = ({ code, text }) => code !== 0 && !text.includes("all hosts of the plan are rebooted");

async function withIncident(shape, test) {
    const incident = new Incident(shape);
    try {
        return await test(incident);
    } finally {
        incident.close();
    }
}

/**
 * The times at which to inject a failure: right after each change of an undisturbed run, and a second before it, up to
 * its last reboot.
 */
function momentsOf(shape, line, prepare) {
    return withIncident(shape, async (incident) => {
        prepare(incident.world);
        const { code, text } = await incident.quorate(line);
        assert.equal(code, 0, text);
        const times = incident.changes.flatMap(({ now }) => [now - 1000, now + 1]).sort((a, b) => a - b);
        const first = incident.changes.find(({ state }) => !state?.dryRun).now;
        const last = incident.changes.findLast(({ name }) => name === "reboot").now + 1;
        return times.filter((time, index) => time > first && time <= last && !(times[index + 1] - time < 20));
    });
}

function addPods(world, nodes) {
    world.pods.clear();
    for (const [index, node] of nodes.entries())
        world.pods.set(`app-${index}`, { uid: `app-${index}`, owner: "app", storage: false, node, readyAt: 0 });
}

describe("a second failure during a reboot @simulation", function () {
    this.timeout(0);

    for (const [shape, rebooted, crashed] of PAIRS)
        it(`of a control plane loses neither quorum nor the last API server (${shape})`, async () => {
            const line = `reboot --host ${rebooted}`;
            const prepare = (world) => addPods(world, [rebooted, rebooted, "w2"]);
            for (const time of await momentsOf(shape, line, prepare))
                await withIncident(shape, async (incident) => {
                    prepare(incident.world);
                    incident.at(time, () => incident.powerOff(crashed));
                    const stopped = await incident.quorate(line);
                    assert.deepEqual(incident.despiteFailure("reboot"), [], stopped.text);
                    assert.deepEqual(incident.apiOutages(), [], stopped.text);
                    if (incident.host(rebooted).boots === 0) assert.ok(!isApiDown(incident.world), stopped.text);
                    incident.powerOn(crashed);
                    await incident.finish(stopped);
                    assert.equal(incident.host(rebooted).boots, 1);
                });
        });

    it("of a worker uses no more of a PodDisruptionBudget, and starts no other host", async () => {
        const line = "reboot --host w1,w3";
        const prepare = (world) => {
            addPods(world, ["w1", "w1", "w2"]);
            world.budgets = [{ owner: "app", minAvailable: 2 }];
        };
        for (const time of await momentsOf(STACKED, line, prepare))
            await withIncident(STACKED, async (incident) => {
                prepare(incident.world);
                incident.at(time, () => incident.powerOff("w2"));
                const stopped = await incident.quorate(line);
                assert.deepEqual(incident.despiteFailure("cordon"), [], stopped.text);
                assert.deepEqual(
                    incident.world.violations.filter((text) => /evicted/.test(text)),
                    [],
                );
                incident.powerOn("w2");
                await incident.finish(stopped);
                assert.equal(healthyPods(incident.world, "app"), 3);
            });
    });

    const line = "reboot --host cp1,cp2,w1,lb1";
    let moments;
    eachSeed("of all hosts, which boot in any order with one missing, reboots no other host", 30, async (seed) => {
        const rng = random(seed);
        moments ??= await momentsOf(STACKED, line, () => undefined);
        await withIncident(STACKED, async (incident) => {
            const names = [...incident.world.hosts.keys()];
            const missing = rng.pick(names);
            const failedAt = rng.pick(moments);
            incident.at(failedAt, () => {
                for (const name of names) incident.powerOff(name);
                for (const name of names) if (name !== missing) incident.powerOn(name, rng.between(30, 400) * 1000);
                incident.world.leader = missing === "cp3" ? "cp2" : "cp3";
                incident.world.addressOwner = missing === "lb2" ? "lb1" : "lb2";
            });
            const first = await incident.quorate(line);
            incident.world.now += 420_000;
            const early = isResumable(first) ? await incident.quorate("resume") : first;
            // A worker's gate is not repeated after the 5 s in which its DaemonSet pod leaves its Service.
            const isTooLate = ({ host, now }) => host === "w1" && now - failedAt <= 5000;
            assert.deepEqual(
                [...incident.despiteFailure("reboot").filter((change) => !isTooLate(change)), ...incident.apiOutages()],
                [],
                first.text + early.text,
            );
            assert.ok(!isApiDown(incident.world), first.text + early.text);
            incident.powerOn(missing);
            await incident.finish(early);
        });
    });
});
