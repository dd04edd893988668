import assert from "node:assert/strict";
import { evictRest } from "../../../../../maintenance/phases/pods/drainPhases";
import { RebootingHost } from "../rebootingHost";
import { changeObjects } from "../../../../fakes/memoryReads";

const START_MILLISECONDS = 10_000;

/** Owners that replace each evicted pod after a delay, and record their lowest number of ready pods. */
function replacing(hosts: readonly RebootingHost[], missing: Readonly<Record<string, number>> = {}) {
    const least: Record<string, number> = {};
    const evictedAt: { readonly owner: string; readonly time: number }[] = [];
    const now = () => hosts[0]!.clock.monotonic();
    const missingReplicas = (owner: string) =>
        (missing[owner] ?? 0) +
        evictedAt.filter((one) => one.owner === owner && now() < one.time + START_MILLISECONDS).length;
    for (const host of hosts) {
        host.clock = hosts[0]!.clock;
        host.ownerTurns = hosts[0]!.ownerTurns;
        host.missing = missingReplicas;
        host.evictions = ({ owner, serves }) => {
            if (serves) evictedAt.push({ owner, time: now() });
            least[owner] = Math.max(least[owner] ?? 0, missingReplicas(owner));
            return { kind: "evicted" };
        };
    }
    return { mostAway: least, evictedAt };
}

const web = { owner: "Deployment/web" };
const evictions = ({ done }: RebootingHost) => done.filter((what) => what.startsWith("evict "));

describe("pods of one owner on a host that is drained", () => {
    it("are evicted one at a time, each after the previous replacement is ready, even without a PDB", async () => {
        const host = new RebootingHost("w1");
        for (const name of ["web-1", "web-2", "web-3"]) host.pod(name, web);
        const { mostAway } = replacing([host]);
        await evictRest.run(host.scope);
        assert.deepEqual(mostAway, { "Deployment/web": 1 });
        assert.deepEqual(evictions(host), ["evict web-1", "evict web-2", "evict web-3"]);
    });

    it("are evicted concurrently with the pods of other owners", async () => {
        const host = new RebootingHost("w1");
        for (const app of ["a", "b", "c"]) host.pod(app, { owner: `Deployment/${app}` });
        const { evictedAt } = replacing([host]);
        await evictRest.run(host.scope);
        assert.deepEqual(
            evictedAt.map(({ time }) => time),
            [0, 0, 0],
        );
    });

    it("are not evicted at the same time on two hosts of a batch", async () => {
        const hosts = ["w1", "w2"].map((name) => new RebootingHost(name));
        for (const host of hosts) for (const index of [1, 2]) host.pod(`${host.name}-${index}`, web);
        const { mostAway, evictedAt } = replacing(hosts);
        await Promise.all(hosts.map((host) => evictRest.run(host.scope)));
        assert.deepEqual([mostAway, evictedAt.length], [{ "Deployment/web": 1 }, 4]);
    });

    it("wait for the grace period of one that terminates on another host of the batch", async () => {
        const hosts = ["w1", "w2"].map((name) => new RebootingHost(name));
        for (const host of hosts) host.pod(host.name, { ...web, graceSeconds: 120 });
        const { evictedAt } = replacing(hosts);
        for (const host of hosts) host.missing = () => Number(evictedAt.length > 0 && host.clock.monotonic() < 100_000);
        await Promise.all(hosts.map((host) => evictRest.run(host.scope)));
        assert.equal(evictedAt.length, 2);
    });

    it("each get their own timeout", async () => {
        const host = new RebootingHost("w1");
        for (let index = 0; index < 12; index++) host.pod(`web-${index}`, web);
        replacing([host]);
        await evictRest.run(host.scope);
        assert.ok(host.clock.monotonic() > host.scope.settings.deadlines.drain.milliseconds);
        assert.equal(evictions(host).length, 12);
    });

    it("are evicted immediately if they serve no traffic or belong to a Job", async () => {
        const host = new RebootingHost("w1");
        host.pod("web-1", { ...web, serves: false });
        host.pod("web-2", { ...web, serves: false });
        host.pod("copy-1", { owner: "Job/copy" });
        host.pod("copy-2", { owner: "Job/copy" });
        replacing([host], { "Deployment/web": 2, "Job/copy": 1 });
        await evictRest.run(host.scope);
        assert.deepEqual([evictions(host).length, host.clock.monotonic()], [4, 0]);
    });

    it("stay, and roll the host back at the drain timeout, if the owner stays short of replicas", async () => {
        const host = new RebootingHost("w1");
        for (const name of ["web-1", "web-2"]) host.pod(name, web);
        replacing([host], { "Deployment/web": 1 });
        await assert.rejects(evictRest.run(host.scope), {
            name: "BlockedError",
            message:
                /^reboot of w1 refused: pod shop\/web-1 is not safe to evict \(Deployment shop\/web has 1 of 2 pods ready\); /,
        });
        assert.deepEqual(evictions(host), []);
        assert.ok(host.clock.monotonic() <= host.scope.settings.deadlines.drain.milliseconds);
    });

    it("are evicted with a warning under policy force, after one wait, if the owner stays short", async () => {
        const host = new RebootingHost("w1");
        host.policy = "force";
        for (const name of ["web-1", "web-2", "web-3"]) host.pod(name, web);
        replacing([host], { "Deployment/web": 1 });
        await evictRest.run(host.scope);
        assert.equal(evictions(host).length, 3);
        assert.match(host.warnings[0] ?? "", /^evicted, although pod shop\/web-1 is not safe to evict/);
        assert.ok(host.clock.monotonic() <= host.scope.settings.deadlines.drain.milliseconds);
    });

    it("are also deleted one at a time under policy force if a PDB blocks them", async () => {
        const host = new RebootingHost("w1");
        host.policy = "force";
        for (const name of ["web-1", "web-2"]) host.pod(name, web);
        const gone: number[] = [];
        host.evictions = () => ({ kind: "blocked", budget: "shop/web", reason: "needs 2" });
        host.deletions = () => void gone.push(host.clock.monotonic());
        host.missing = () => Number(host.clock.monotonic() < (gone.at(-1) ?? -Infinity) + START_MILLISECONDS);
        await evictRest.run(host.scope);
        assert.ok(gone[1]! - gone[0]! >= START_MILLISECONDS, gone.join());
        assert.ok(gone[1]! - gone[0]! < 2 * START_MILLISECONDS, "waits for the same budget twice");
    });

    for (const [what, ending] of [
        ["was evicted", false],
        ["was already terminating", true],
    ] as const) {
        it(`stay if the owner is of an unknown kind, and one that ${what} does not terminate`, async () => {
            const host = new RebootingHost("w1");
            const owner = "StrimziPodSet.core.strimzi.io/kafka";
            host.endless.add(host.pod("k-0", { owner, ending }).uid);
            for (const name of ["k-1", "k-2"]) host.pod(name, { owner });
            await assert.rejects(evictRest.run(host.scope), {
                name: "BlockedError",
                message: /pod shop\/k-1 is not safe to evict \(pod shop\/k-0 is terminating\)/,
            });
            assert.deepEqual(evictions(host), ending ? [] : ["evict k-0"]);
        });
    }

    it("terminate one at a time if the owner does not report its desired replicas", async () => {
        const host = new RebootingHost("w1");
        const pods = ["web-1", "web-2"].map((name) => host.pod(name, { owner: "CloneSet.apps.kruise.io/web" }));
        const grace = 5000;
        const evictedAt = new Map<string, number>();
        host.evictions = (pod) => {
            evictedAt.set(pod.uid, host.clock.monotonic());
            host.endless.add(pod.uid);
            return { kind: "evicted" };
        };
        const { pause } = host.clock;
        host.clock = {
            ...host.clock,
            async pause(milliseconds) {
                await pause(milliseconds);
                const now = host.clock.monotonic();
                host.pods = host.pods.filter((pod) => now < (evictedAt.get(pod.uid) ?? Infinity) + grace);
            },
        };
        await evictRest.run(host.scope);
        assert.ok(evictedAt.get(pods[1]!.uid)! - evictedAt.get(pods[0]!.uid)! >= grace);
    });
});

describe("pods of an owner that tolerates 10 missing replicas", () => {
    /** Nothing but the drain enforces the limit: there is no PDB, and `maxUnavailable` is 25% by default. */
    function drained(names: readonly string[], count: number, pod: object = web) {
        const hosts = names.map((name) => new RebootingHost(name));
        const { mostAway, evictedAt } = replacing(hosts);
        for (const host of hosts) {
            for (let index = 0; index < count; index++) host.pod(`${host.name}-${index}`, pod);
            host.replicas = 40;
        }
        const run = async () => {
            await Promise.all(hosts.map((host) => evictRest.run(host.scope)));
            return { most: Object.values(mostAway)[0], evicted: evictedAt.length, last: evictedAt.at(-1)!.time };
        };
        return { hosts, run };
    }

    it("leave ten at once, and the others as soon as replacements are ready", async () => {
        const { most, evicted, last } = await drained(["w1"], 12).run();
        assert.deepEqual([most, evicted], [10, 12]);
        assert.ok(last < 2 * START_MILLISECONDS, `${last}`);
    });

    it("share the limit across a batch, also while evictions are slow to take effect", async () => {
        const { hosts, run } = drained(["w1", "w2", "w3"], 8);
        for (const { scope } of hosts) {
            const { evict } = scope.ports.pods;
            scope.ports.pods.evict = (...args) => new Promise(setImmediate).then(() => evict(...args));
        }
        const { most, evicted } = await run();
        assert.deepEqual([most, evicted], [10, 24]);
    });

    for (const [what, pod] of Object.entries({
        "belong to a StatefulSet": { owner: "StatefulSet/db" },
        "have a volume": { ...web, storage: true },
    }))
        it(`leave one at a time if they ${what}`, async () => {
            const { most, evicted } = await drained(["w1", "w2"], 3, pod).run();
            assert.deepEqual([most, evicted], [1, 6]);
        });

    it("leave one at a time if the limit cannot be read", async () => {
        const { hosts, run } = drained(["w1"], 3);
        changeObjects(hosts[0]!.reads, "policy/v1/poddisruptionbudgets", () => assert.fail("forbidden"));
        assert.equal((await run()).most, 1);
    });

    it("roll the host back at the timeout if every eviction is denied", async () => {
        const { hosts, run } = drained(["w1"], 4);
        hosts[0]!.evictions = () => ({ kind: "blocked", budget: "", reason: "a webhook denied the request" });
        await assert.rejects(run(), { name: "BlockedError", message: /a webhook denied/ });
    });
});
