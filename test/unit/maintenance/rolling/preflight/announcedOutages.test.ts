import assert from "node:assert/strict";
import { ServiceWatch } from "../../../../../maintenance/probe/services/serviceWatch";
import { changeObjects, patchPods } from "../../../../fakes/memoryReads";
import { random } from "../../engine/simulation/random";
import { simPorts } from "../../engine/simulation/simPorts";
import { Operator } from "./operator";
import { SimProber } from "./simProber";

const APPLICATION = "--probe-ingress http://shop.example.org/";
const REBOOT = `reboot --role worker ${APPLICATION}`;

describe("an outage that the plan has announced @slow", () => {
    let operator, prober, world, look;

    beforeEach(() => {
        operator = new Operator(undefined, {}, { probe: true });
        ({ world } = operator);
        prober = new SimProber(world);
        world.pods.set("db", { uid: "db", owner: "db", storage: true, pinnedTo: "w1", node: "w1", readyAt: 0 });
        watchServices();
    });
    afterEach(() => {
        prober.close();
        operator.close();
    });

    /** The simulation has no watch, so its slices are read before each of the run's requests and pauses. */
    function watchServices() {
        const { reads } = simPorts(world, random(1), () => undefined);
        const slices = () => reads.list("discovery.k8s.io/v1/endpointslices");
        let watch;
        look = async () => (await slices()).forEach((slice) => watch?.changed(slice, false));
        operator.cluster = {
            chooseRoutes: async () => ({ routes: [], unmeasured: [] }),
            async watchServices(run) {
                watch = new ServiceWatch(world.inventory, run, () => world.now);
                watch.listed(await slices());
                return watch;
            },
        };
        operator.inject(({ nodes, hosts, clock }) => {
            for (const [port, name] of [
                [nodes, "node"],
                [nodes, "volumesAttached"],
                [hosts, "reboot"],
                [clock, "pause"],
            ]) {
                const original = port[name].bind(port);
                port[name] = async (...args) => (await look(), original(...args).finally(look));
            }
        });
    }

    function before(port, method, happen) {
        return operator.inject((ports) => {
            const original = ports[port][method].bind(ports[port]);
            ports[port][method] = async (...args) => (happen(...args), original(...args));
        });
    }
    const failDuring = (host) => before("nodes", "uncordon", (name) => name === host && prober.send(30, { ok: false }));
    const rebooted = () => [...world.hosts].filter(([, { boots }]) => boots > 0).map(([name]) => name);
    const neverReady = () =>
        before("reads", "read", () => {
            const evicted = world.pods.get("db");
            if (evicted.evictedFrom) evicted.readyAt = Infinity;
        });

    async function exits(expected, line) {
        const { code, text } = await operator.quorate(line);
        assert.equal(code, expected, text);
        return text;
    }

    it("does not stop the run, and has its length in the verdict", async () => {
        failDuring("w1");
        const text = await exits(0, REBOOT);
        assert.deepEqual(rebooted(), ["w1", "w2", "w3"]);
        assert.match(text, /^Application: 30 of 50 requests failed .*30 of them during the announced downtime/);
        assert.match(text, /\n {2}default\/db was down for [1-9].* s \(announced, on w1\)\n/);
        assert.match(text, /: within budget, apart from the announced downtime\n/);
    });

    it("is in the verdict although no application is measured", async () => {
        assert.match(await exits(0, "reboot --role worker"), /\n {2}default\/db was down/);
    });

    it("covers the reboot if the replacement tolerates the cordon, and is back on the host", async () => {
        const pod = { uid: "db", owner: "db", storage: false, node: "w1", readyAt: 0 };
        world.pods.set("db", pod);
        const isOwn = ({ metadata }) => metadata.name.startsWith("db");
        const spec = { tolerations: [{ operator: "Exists" }] };
        operator.inject(({ reads, pods }) => {
            patchPods(reads, (each) => isOwn(each) && { spec });
            changeObjects(reads, "v1/services", () => []);
            const { evict } = pods;
            pods.evict = (...args) =>
                evict(...args).finally(async () => {
                    pod.node = "w1";
                    await look();
                });
        });
        before("hosts", "reboot", () => ((world.now += 1000), prober.send(1), (world.now += 6000)));
        failDuring("w1");
        await exits(0, `reboot --host w1 ${APPLICATION}`);
    });

    describe("in case a surge fails", () => {
        beforeEach(() => {
            world.pods.delete("db");
            world.singles = new Set(["web"]);
            world.pods.set("web-0", { uid: "web-0", owner: "web", storage: false, node: "w1", readyAt: 0 });
        });

        it("does not stop the run if the pod is evicted", async () => {
            operator.inject(
                ({ pods }) => (pods.release = async (_, { dryRun }) => (dryRun ? undefined : "denied by a webhook")),
            );
            operator.inject(({ pods }) => {
                const { evict } = pods;
                pods.evict = async (pod, options) => {
                    const result = await evict(pod, options);
                    if (options.dryRun || pod.node !== "w1") return result;
                    await look();
                    prober.send(30, { ok: false });
                    return result;
                };
            });
            const text = await exits(0, REBOOT);
            assert.match(text, /If that fails, the pod is evicted/);
            assert.match(text, /\n {2}default\/web was down for .*announced/);
            assert.deepEqual(rebooted(), ["w1", "w2", "w3"]);
        });

        it("excuses no failure if the surge succeeds", async () => {
            before("pods", "release", (_, { dryRun }) => dryRun || prober.send(30, { ok: false }));
            assert.doesNotMatch(await exits(4, REBOOT), /announced/);
        });
    });

    it("excuses no failure once it is over", async () => {
        before("nodes", "cordon", (name) => name === "w2" && prober.send(1));
        before("hosts", "reboot", (name) => name === "w2" && (world.now += 6000));
        failDuring("w2");
        await exits(4, REBOOT);
        assert.deepEqual(rebooted(), ["w1", "w2"]);
    });

    it("is a failure if it does not end, also after a resume", async () => {
        neverReady();
        for (const line of [REBOOT, `resume ${APPLICATION}`]) {
            const text = await exits(4, line);
            assert.match(
                text,
                /default\/db is still down after [^]*over budget \(Service default\/db lost its last ready pod on w1, and still/,
            );
            assert.deepEqual(rebooted(), ["w1"]);
        }
    });

    it("is still announced in a resumed run", async () => {
        const remove = before("nodes", "cordon", () => operator.interrupt());
        assert.match(await exits(130, REBOOT), /^w1: undo-cordon: roll back "cordon w1"$/m);
        remove();
        failDuring("w1");
        assert.match(await exits(0, `resume ${APPLICATION}`), /default\/db was down for/);
    });

    it("lasts beyond a drain, whose verdict says so", async () => {
        assert.match(await exits(0, "drain w1 --accept-downtime"), /default\/db is still down after/);
    });
});
