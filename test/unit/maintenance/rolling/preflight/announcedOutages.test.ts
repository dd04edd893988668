import assert from "node:assert/strict";
import { mock } from "node:test";
import { changeObjects, patchPods } from "../../../../fakes/memoryReads";
import { Operator } from "./operator";
import { SimProber } from "./simProber";

const APPLICATION = "--probe-ingress http://shop.example.org/";
const REBOOT = `reboot --role worker ${APPLICATION}`;

describe("an outage that the plan has announced @slow", () => {
    let operator, prober, world;

    beforeEach(() => {
        operator = new Operator(undefined, {}, { probe: true });
        ({ world } = operator);
        prober = new SimProber(world);
        world.pods.set("db", { uid: "db", owner: "db", storage: true, pinnedTo: "w1", node: "w1", readyAt: 0 });
        // The simulated clock drives no timer.
        mock.timers.enable({ apis: ["setInterval"] });
        before("hosts", "reboot", () => mock.timers.tick(1000));
    });
    afterEach(() => {
        mock.timers.reset();
        prober.close();
        operator.close();
    });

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
        assert.match(text, /\nAnnounced outage: Deployment default\/db was down for [1-9].* s \(evicted from w1\)\n/);
        assert.match(text, /: within budget, apart from the announced downtime\n/);
    });

    it("is in the verdict although no application is measured", async () => {
        assert.match(await exits(0, "reboot --role worker"), /\nAnnounced outage: Deployment default\/db was down/);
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
                    mock.timers.tick(1000);
                    await new Promise(setImmediate);
                });
        });
        before("nodes", "volumesAttached", () => mock.timers.tick(1000));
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
                    mock.timers.tick(1000);
                    await new Promise(setImmediate);
                    prober.send(30, { ok: false });
                    return result;
                };
            });
            const text = await exits(0, REBOOT);
            assert.match(text, /If that fails, the pod is evicted/);
            assert.match(text, /\nAnnounced outage: Deployment default\/web was down for /);
            assert.deepEqual(rebooted(), ["w1", "w2", "w3"]);
        });

        it("excuses no failure if the surge succeeds", async () => {
            before(
                "pods",
                "release",
                (_, { dryRun }) => dryRun || (mock.timers.tick(1000), prober.send(30, { ok: false })),
            );
            assert.doesNotMatch(await exits(4, REBOOT), /Announced outage/);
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
                /Deployment default\/db is still down after .*\n.*\n.*over budget \(the outage of Deployment default\/db did not end/,
            );
            assert.deepEqual(rebooted(), ["w1"]);
        }
    });

    it("is still announced in a resumed run", async () => {
        const remove = before("nodes", "cordon", () => operator.interrupt());
        await exits(130, REBOOT);
        remove();
        failDuring("w1");
        assert.match(await exits(0, `resume ${APPLICATION}`), /Deployment default\/db was down for/);
    });

    it("lasts beyond a drain, whose verdict says so", async () => {
        assert.match(await exits(0, "drain w1 --accept-downtime"), /Deployment default\/db is still down after/);
    });
});
