import assert from "node:assert/strict";
import { LockLostError } from "../../../../../maintenance/base/errors";
import { primaryBudgets } from "../../../../../maintenance/drain/evictions/primaries";
import { evictRest } from "../../../../../maintenance/phases/pods/drainPhases";
import { recordWorkloads } from "../../../../../maintenance/phases/workloadRecord";
import { Duration } from "../../../../../model/duration";
import { RebootingHost } from "../rebootingHost";
import { podObject, sliceObject } from "../../../../fakes/podObjects";
import { changeObjects } from "../../../../fakes/memoryReads";
import { readBudgets } from "../../../../../maintenance/drain/evictions/budgets";

const STUCK = podObject({ name: "stuck", node: "w1", ending: true, isTimedByKubelet: true, graceSeconds: 30 });
const SLICES = "discovery.k8s.io/v1/endpointslices";
const BLOCKED = { kind: "blocked", budget: "shop/web", reason: "no disruption allowed" };

/** Unlike on the fake clock, concurrent pauses overlap. */
function virtualClock() {
    let now = 0;
    const timers = [];
    const fire = () => {
        const timer = timers.sort((a, b) => a.at - b.at).shift();
        now = timer.at;
        timer.resolve();
    };
    return {
        now: () => new Date(now),
        monotonic: () => now,
        pause: (milliseconds) =>
            new Promise((resolve) => {
                timers.push({ at: now + milliseconds, resolve });
                setImmediate(fire);
            }),
    };
}

/** A node whose workloads each have a Service, and another ready pod elsewhere. */
function node({ workloads = 1, replicas = 1, pod = {}, withdrawal = 500, startup = () => 3000, delay = "5s" } = {}) {
    const host = new RebootingHost("w1");
    const { monotonic: now } = (host.clock = virtualClock());
    const apps = Array.from({ length: workloads }, (_, app) =>
        Array.from({ length: replicas }, (_, n) => host.pod(`${app}-${n}`, { owner: `Deployment/${app}`, ...pod })),
    );
    const evictedAt = new Map();
    const pauses = [];
    const isAfter = ({ uid }, time) => now() >= evictedAt.get(uid) + time;
    host.missing = (owner) => {
        const app = Number(owner.split("/")[1]);
        return apps[app].filter((one) => evictedAt.has(one.uid) && !isAfter(one, startup(app))).length;
    };
    const { scope } = host;
    const { ports, settings } = scope;
    settings.sigtermDelay = Duration.parse(delay);
    const { evict, delete: remove } = ports.pods;
    const rules = { refuses: () => false };
    ports.pods.evict = (one, { dryRun }) => {
        if (rules.refuses(dryRun)) return Promise.resolve(BLOCKED);
        if (dryRun) return Promise.resolve({ kind: "evicted" });
        evictedAt.set(one.uid, now());
        return evict(one);
    };
    ports.pods.delete = (one) => evictedAt.set(one.uid, now()) && remove(one);
    const isEndpoint = (one) => (evictedAt.has(one.uid) ? !isAfter(one, withdrawal) : host.pods.includes(one));
    const other = { name: "other", node: "w2" };
    const services = { protocol: "TCP", endpoints: () => apps.map((own) => [other, ...own.filter(isEndpoint)]) };
    changeObjects(host.reads, SLICES, () =>
        services.endpoints().map((own, app) => sliceObject(`${app}`, own, services.protocol)),
    );
    ports.kubelets = {
        pause(_, { longest }) {
            pauses.push({ start: now(), end: now() + longest });
            return Promise.resolve({ kind: "paused", milliseconds: longest });
        },
        resume: () => Promise.resolve(void (pauses.at(-1).end = Math.min(now(), pauses.at(-1).end))),
    };
    /** For each pod, the time from the withdrawal of its endpoint to its SIGTERM. */
    const drain = async () => {
        await evictRest.run(scope);
        const sigterm = (at) => pauses.find(({ start, end }) => start <= at && at < end)?.end ?? at;
        return [...evictedAt.values()].map((at) => sigterm(at) - at - withdrawal);
    };
    return { host, ports, settings, rules, pauses, now, drain, evictedAt, services };
}

describe("the SIGTERM of an evicted pod without a preStop sleep", () => {
    for (const withdrawal of [500, 4000]) {
        it(`comes 5 s after its endpoint is withdrawn, if that takes ${withdrawal} ms`, async () => {
            const { drain, host } = node({ withdrawal });
            assert.deepEqual([await drain(), host.warnings], [[5000], []]);
        });
    }

    it("costs one pause for each round of evictions, and kubelet runs in between", async () => {
        const { drain, pauses } = node({ workloads: 15, replicas: 2, startup: () => 6000 });
        assert.deepEqual(await drain(), Array(30).fill(5000));
        assert.equal(pauses.length, 2);
        assert.ok(pauses[1].start - pauses[0].end >= 2000);
    });

    it("is delayed in full, whenever its eviction arrives in a pause", async () => {
        const { drain, host } = node({ workloads: 30, replicas: 3, startup: (app) => 500 * app });
        const delays = await drain();
        assert.deepEqual([delays.length, Math.min(...delays), host.warnings], [90, 5000, []]);
    });

    for (const [hook, sleepSeconds] of [
        ["may fail or return immediately", 0],
        ["sleeps for less than the delay", 2],
    ])
        it(`is delayed if its hook ${hook}`, async () =>
            assert.deepEqual(await node({ pod: { isTimedByKubelet: true, sleepSeconds } }).drain(), [5000]));

    it("is never delayed by a pause that starts while kubelet runs another pod's hook", async () => {
        const { drain, host, pauses, now, evictedAt } = node({
            workloads: 4,
            replicas: 3,
            startup: (app) => 3000 * app,
        });
        const hooked = host.pods.filter(({ owner }) => /[12]$/.test(owner));
        hooked.forEach((pod, n) =>
            Object.assign(pod, { isTimedByKubelet: true, graceSeconds: 30, sleepSeconds: n < 3 ? 10 : 0 }),
        );
        const hookStart = ({ uid }) => {
            const at = evictedAt.get(uid);
            return pauses.find(({ start, end }) => start <= at && at < end)?.end ?? at;
        };
        const terminating = () => hooked.filter((pod) => now() < hookStart(pod) + 10_000);
        changeObjects(host.reads, "v1/pods", (pods) => [
            ...pods,
            ...terminating().map((pod) => podObject({ ...pod, ending: true })),
        ]);
        await drain();
        const shortened = hooked.filter((pod) =>
            pauses.some(({ start }) => hookStart(pod) <= start && start < hookStart(pod) + 10_000),
        );
        assert.deepEqual([evictedAt.size, shortened, host.warnings], [12, [], []]);
    });

    it("does not wait beyond the grace period of a pod whose hook hangs", async () => {
        const { drain, host, pauses } = node();
        changeObjects(host.reads, "v1/pods", (pods) => (host.pods.length > 0 ? [...pods, STUCK] : pods));
        assert.deepEqual([await drain(), pauses[0].start], [[5000], 30_000]);
    });

    for (const [title, longest, expected, warnings] of [
        ["15 s, longer than a connection's age limit", 20_000, 15_000, 0],
        ["5 s and a warning, if kubelet cannot be paused for longer", 12_000, 5000, 1],
    ])
        it(`comes to an ingress pod on a node that is still in rotation after ${title}`, async () => {
            const { drain, host, ports } = node();
            await host.scope.notes.write("ingress-deferred", "true");
            const server = { purpose: "ingress", backend: "tls", host: "w1", administrative: "ready" };
            ports.balancers.observe = async () => [{ servers: [server] }];
            const pods = () => host.pods.map(({ uid }) => ({ uid, ready: true }));
            ports.services.movableIngress = async () => (pods().length > 0 ? [{ backend: "tls", pods: pods() }] : []);
            const { pause } = ports.kubelets;
            ports.kubelets.pause = async (name, limits) =>
                limits.shortest > longest ? { kind: "unsafe", reason: "a short grace period" } : pause(name, limits);
            assert.deepEqual([await drain(), host.warnings.length], [[expected], warnings]);
        });

    it("waits for such a pod only once", async () => {
        const { drain, host, pauses } = node({ replicas: 2, startup: () => 15_000 });
        changeObjects(host.reads, "v1/pods", (pods) => (host.pods.length > 0 ? [...pods, STUCK] : pods));
        await drain();
        assert.ok(pauses[1].start - pauses[0].start < 30_000, JSON.stringify(pauses));
    });

    for (const [title, pod, protocol, expected, proxies = [{ node: "w2" }]] of [
        ["a UDP pod has stopped serving, so that kube-proxy deletes its flows", {}, "UDP", [500]],
        ["the same for a UDP pod with a preStop sleep", { sleepSeconds: 10 }, "UDP", [500]],
        ["no change to a TCP pod's status", {}, "TCP", []],
        ["no change to a UDP pod's status without kube-proxy", {}, "UDP", [], []],
    ])
        it(`comes after ${title}`, async () => {
            const { drain, host, ports, now, pauses, services } = node({ pod });
            const marked = [];
            services.protocol = protocol;
            // Once it is evicted, the pod is a terminating endpoint until its SIGTERM.
            const ending = { ...host.pods[0], ending: true };
            const conditions = { ready: false, serving: true, terminating: true };
            const isEnding = () => host.pods.length === 0 && now() < 5500;
            changeObjects(host.reads, "v1/pods", (pods) => (isEnding() ? [podObject(ending)] : pods));
            changeObjects(host.reads, SLICES, ([slice]) => {
                const isListed = slice.endpoints.length > 1 || !isEnding();
                const endpoint = { targetRef: { uid: ending.uid }, conditions };
                return [isListed ? slice : { ...slice, endpoints: [...slice.endpoints, endpoint] }];
            });
            ports.proxies = {
                list: async () => proxies,
                sendChange: async () => undefined,
                lastSyncs: async () => new Map(),
            };
            ports.pods.markUnready = async () => (marked.push(now() - pauses[0].start), undefined);
            assert.deepEqual([await drain(), marked], [[5000], expected]);
        });

    it("is delayed when policy force deletes the pod", async () => {
        const { drain, rules, settings } = node();
        settings.policy = "force";
        rules.refuses = () => true;
        assert.deepEqual(await drain(), [5000]);
    });

    const guarded = JSON.stringify([{ namespace: "shop", owner: "Deployment/0", bound: [], guarded: ["0-0"] }]);
    for (const [title, { endpoints, note, ...options }] of Object.entries({
        "with a preStop sleep that is long enough": { pod: { sleepSeconds: 5 } },
        "if the pod is not ready": { pod: { serves: false } },
        "with a delay of 0s": { delay: "0s" },
        "without a Service": { endpoints: [["a", "b"]] },
        "for the only endpoint": { endpoints: [["0-0"]] },
        "for a primary with its own Service": { pod: { storage: true }, endpoints: [["0-0"], ["0-0", "replica"]] },
        "for a primary with its own PDB": { note: guarded },
    })) {
        it(`is not delayed ${title}`, async () => {
            const { drain, host, services, pauses } = node(options);
            // An evicted pod leaves its Services.
            const isThere = (name) => name !== "0-0" || host.pods.length > 0;
            if (endpoints)
                services.endpoints = () => endpoints.map((own) => own.filter(isThere).map((name) => ({ name })));
            if (note) host.notes.set("workloads", note);
            assert.deepEqual([await drain(), pauses], [[-500], []]);
        });
    }

    for (const [title, allowedAfterExpiry, delay, primaries] of [
        ["is delayed for a pod with a volume whose PDB only counts an interrupted eviction", 1, 5000, {}],
        ["is not delayed for a primary whose PDB also counts an interrupted eviction", 0, -500, { "0-0": "db" }],
    ]) {
        it(title, async () => {
            const { drain, host, ports } = node({ pod: { storage: true } });
            const status = {
                disruptionsAllowed: 0,
                desiredHealthy: 1 - allowedAfterExpiry,
                disruptedPods: { "0-0": "" },
            };
            const budget = { metadata: { namespace: "shop", name: "db" }, spec: { selector: {} }, status };
            changeObjects(host.reads, "policy/v1/poddisruptionbudgets", () => [budget]);
            const found = primaryBudgets({ pods: host.pods, budgets: await readBudgets(host.reads) });
            await recordWorkloads({ ...host.scope, ports }, undefined);
            assert.deepEqual([await drain(), found], [[delay], primaries]);
        });
    }

    it("pauses nothing while a PDB refuses the eviction", async () => {
        const { drain, rules, pauses, now } = node();
        rules.refuses = () => now() < 30_000;
        assert.deepEqual([await drain(), pauses.length], [[5000], 1]);
    });

    it("is delayed if the PDB's status catches up right after the dry run", async () => {
        const { drain, rules } = node();
        let requests = 0;
        rules.refuses = () => requests++ === 0;
        assert.deepEqual(await drain(), [5000]);
    });

    for (const [pod, note] of [
        ["the pod", "[]"],
        ["a pod whose PDB allows nothing", guarded],
    ])
        it(`lets a webhook see the real request that makes its operator move ${pod}`, async () => {
            const { drain, rules, host, pauses } = node();
            host.notes.set("workloads", note);
            rules.refuses = (dryRun) => dryRun || (host.pods = []);
            assert.deepEqual([await drain(), pauses], [[], []]);
        });

    it("waits for the pause of a killed run, or for the Lease", async () => {
        const { drain, ports, now } = node();
        const { pause } = ports.kubelets;
        ports.kubelets.pause = (...args) =>
            now() < 12_000 ? Promise.resolve({ kind: "retry", reason: "paused" }) : pause(...args);
        assert.deepEqual(await drain(), [5000]);
    });

    for (const [title, pause] of Object.entries({
        "a pause is unsafe": () => Promise.resolve({ kind: "unsafe", reason: "the cause" }),
        "SSH fails": () => Promise.reject(new Error("the cause")),
    })) {
        it(`comes immediately, after one warning, if ${title}`, async () => {
            const { drain, ports, host } = node({ replicas: 2 });
            ports.kubelets.pause = pause;
            assert.deepEqual(await drain(), [-500, -500]);
            assert.match(host.warnings.join("\n"), /^SIGTERM is not delayed.*: the cause$/);
        });
    }

    it("comes at the host's deadline, with a warning, if the endpoint stays", async () => {
        const { drain, host, pauses } = node({ withdrawal: 60_000 });
        await drain();
        assert.deepEqual(pauses, [{ start: 0, end: 12_000 }]);
        assert.match(host.warnings.join(), /endpoints of shop\/0-0 were withdrawn too late/);
    });

    it("is left to the host if SSH is lost in the pause", async () => {
        const { drain, ports, now } = node();
        ports.kubelets.resume = () => Promise.reject(new Error("unreachable"));
        assert.deepEqual([await drain(), now()], [[11_500], 12_000]);
    });

    it("evicts nothing once the lock is lost", async () => {
        const { drain, ports, host } = node({ workloads: 3, replicas: 2 });
        ports.kubelets.pause = () => Promise.reject(new LockLostError("another run"));
        await assert.rejects(drain(), LockLostError);
        assert.equal(host.pods.length, 6);
    });
});
