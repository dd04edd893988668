import assert from "node:assert/strict";
import { cordon } from "../../../../../maintenance/phases/node/cordon";
import { awaitCheck } from "../../../../../maintenance/phases/verify";
import { evictRest, evictStorage, volumesDetached } from "../../../../../maintenance/phases/pods/drainPhases";
import { withdrawIngress } from "../../../../../maintenance/phases/traffic/withdrawIngress";
import { ApiError } from "../../../../../maintenance/ports/apiErrors";
import { InterruptedError, LockLostError } from "../../../../../maintenance/base/errors";
import { fakeClock } from "../../../../fakes/fakeClock";
import { RebootingHost } from "../rebootingHost";

const blocked = { kind: "blocked", budget: "shop/shop", reason: "needs 2 healthy pods and has 2" } as const;

describe("leaving ingress rotation", () => {
    it("applies to hosts that run the ingress controller", () => {
        assert.equal(withdrawIngress.shouldRun?.(new RebootingHost("w1").scope), false);
        assert.equal(withdrawIngress.shouldRun?.(new RebootingHost("cp1").scope), true);
    });

    it("waits until no session is left, and is reverted by undo", async () => {
        const host = new RebootingHost("cp1");
        host.sessions = [3, 1, 0];
        await withdrawIngress.run(host.scope);
        assert.deepEqual([host.sessions, host.warnings], [[0], []]);
        await withdrawIngress.undo?.(host.scope);
        assert.deepEqual(host.done, ["cp1 maint", "cp1 ready"]);
    });

    it("continues after the deadline, and reports how many sessions the reboot will cut", async () => {
        const host = new RebootingHost("cp1");
        host.sessions = [2];
        await withdrawIngress.run(host.scope);
        assert.match(
            host.warnings[0] ?? "",
            /2 sessions in ingress-http on lb1; the reboot will close them; .*limit the age/,
        );
    });

    it("closes idle connections only after the deadline, and warns of none if that leaves none", async () => {
        const host = new RebootingHost("cp1");
        host.sessions = [2];
        const { scope } = host;
        const started = host.clock.now();
        let waited;
        scope.ports.balancers.endIngressConnections = async () => {
            [waited, host.sessions] = [host.clock.now() - started, [0]];
        };
        await withdrawIngress.run(scope);
        assert.ok(waited >= scope.settings.deadlines.sessions.milliseconds, `after ${waited} ms`);
        assert.deepEqual(host.warnings, []);
    });
});

describe("draining a host", () => {
    it("cordons in the name of the run", async () => {
        const host = new RebootingHost("w1");
        await cordon.run(host.scope);
        await cordon.undo?.(host.scope);
        assert.deepEqual(host.done, ["cordon w1 run-1", "uncordon w1 run-1"]);
    });

    it("evicts pods with storage first, then the rest, and waits for all replacements", async () => {
        const host = new RebootingHost("w1");
        host.pod("shop-1", { owner: "Deployment/shop" });
        host.pod("db-0", { owner: "StatefulSet/db", storage: true });
        const replacedAt = { "Deployment/shop": 3000, "StatefulSet/db": 8000 };
        host.unavailable = (owner) =>
            Number(!host.pods.some((pod) => pod.owner === owner) && host.clock.monotonic() < replacedAt[owner]);
        await evictStorage.run(host.scope);
        assert.deepEqual(host.done, ["note evicted-storage", "evict db-0"]);
        await evictRest.run(host.scope);
        assert.deepEqual(host.done.slice(2), ["note evicted-rest", "evict shop-1"]);
        assert.match(host.reports.join(), /StatefulSet shop\/db has 1 of 2 .*Deployment shop\/shop has 1 of 2/);
        assert.equal(host.clock.monotonic(), 8000);
    });

    it("retries while a PDB blocks a pod", async () => {
        const host = new RebootingHost("w1");
        host.pod("shop-1");
        host.evictions = (_, attempt) => (attempt < 5 ? blocked : { kind: "evicted" });
        await evictRest.run(host.scope);
        assert.ok(host.done.includes("evict shop-1"));
    });

    it("fails with the PDB's name if it blocks a pod for too long (F54)", async () => {
        const host = new RebootingHost("w1");
        host.pod("shop-1");
        host.evictions = () => blocked;
        await assert.rejects(evictRest.run(host.scope), {
            name: "BlockedError",
            message:
                /reboot of w1 refused: pod shop\/shop-1 is blocked by PodDisruptionBudget shop\/shop \(needs 2 healthy/,
        });
    });

    it("retries while no API server responds, and fails the same way if none ever does", async () => {
        const host = new RebootingHost("w1");
        host.pod("shop-1");
        host.podFailures.push(new Error("no API server answers"), new Error("no API server answers"));
        host.evictions = (_, attempt) => (attempt < 5 ? new Error("no API server answers") : { kind: "evicted" });
        await evictRest.run(host.scope);
        assert.ok(host.done.includes("evict shop-1"));
        host.pod("shop-2");
        host.evictions = () => new Error("no API server answers");
        await assert.rejects(evictRest.run(host.scope), {
            name: "BlockedError",
            message: /pod shop\/shop-2 cannot be evicted \(no API server answers\)/,
        });
    });

    it("refuses immediately, whatever the policy, when its credentials may not evict", async () => {
        const host = new RebootingHost("w1");
        host.policy = "force";
        host.pod("shop-1", { owner: "Deployment/shop" });
        host.pod("cart-1", { owner: "Deployment/cart" });
        host.evictions = () => ({ kind: "forbidden", reason: 'User "ann" cannot create resource "pods/eviction"' });
        await assert.rejects(evictRest.run(host.scope), {
            name: "RefusedError",
            message: /User "ann" cannot create resource "pods\/eviction".*; use a kubeconfig that can/,
        });
        assert.deepEqual([host.done, host.clock.monotonic()], [["note evicted-rest"], 0]);
    });

    it("waits for a terminating pod without evicting it, which a terminating namespace would refuse", async () => {
        const host = new RebootingHost("w1");
        host.evictions = () => ({ kind: "blocked", budget: "", reason: "namespace shop is being terminated" });
        host.pod("shop-1", { ending: true, serves: false, graceSeconds: 90 });
        const { clock } = host;
        host.clock = {
            ...clock,
            async pause(milliseconds) {
                await clock.pause(milliseconds);
                if (clock.monotonic() >= 90_000) host.pods = [];
            },
        };
        await evictRest.run(host.scope);
        assert.equal(host.clock.monotonic(), 90_000);
    });

    it("stops immediately if the lock is lost or the credentials are rejected", async () => {
        for (const error of [new LockLostError("bob has it"), new ApiError(401, "Unauthorized", [])]) {
            const host = new RebootingHost("w1");
            host.pod("shop-1");
            host.evictions = () => error;
            await assert.rejects(evictRest.run(host.scope), error);
        }
    });

    it("continues with a warning under policy force if a pod can be neither evicted nor deleted", async () => {
        const host = new RebootingHost("w1");
        host.policy = "force";
        host.pod("shop-1");
        host.evictions = () => blocked;
        host.deletions = () => new Error("denied by a webhook");
        await evictRest.run(host.scope);
        assert.match(host.warnings.join("\n"), /pod shop\/shop-1 cannot be deleted either \(denied by a webhook\)/);
        assert.match(host.warnings.join("\n"), /last seen: pod shop\/shop-1 is terminating/);
    });

    it("deletes blocked pods under policy force", async () => {
        const host = new RebootingHost("w1");
        host.policy = "force";
        host.pod("shop-1");
        host.evictions = () => blocked;
        await evictRest.run(host.scope);
        assert.ok(host.done.includes("delete shop-1"));
        assert.match(host.warnings[0] ?? "", /deleted, although pod shop\/shop-1 is blocked/);
    });

    it("deletes nothing just because its timeout passed while the process was stalled", async () => {
        const host = new RebootingHost("w1");
        host.policy = "force";
        host.pod("shop-1");
        host.evictions = (_, attempt) => {
            if (attempt === 1) void host.clock.pause(300_000);
            return attempt < 3 ? blocked : { kind: "evicted" };
        };
        await evictRest.run(host.scope);
        assert.ok(host.done.includes("evict shop-1"), host.done.join());
    });

    it("still waits for the replacements of pods that it evicted before it was killed", async () => {
        const host = new RebootingHost("w1");
        host.notes.set(
            "evicted-rest",
            JSON.stringify([{ namespace: "shop", name: "shop-1", owner: "Deployment/shop" }]),
        );
        host.unavailable = () => Number(host.clock.monotonic() < 8000);
        await evictRest.run(host.scope);
        assert.deepEqual([host.done, host.clock.monotonic()], [[], 8000]);
    });

    it("rolls the host back if replacements do not become ready", async () => {
        const host = new RebootingHost("w1");
        host.pod("shop-1", { owner: "Deployment/shop" });
        host.replicas = 3;
        host.unavailable = () => 1 - host.pods.length;
        await assert.rejects(evictRest.run(host.scope), { name: "BlockedError", message: /has 2 of 3 pods available/ });
    });

    it("reports each reason that blocks a pod once, however often it retries", async () => {
        const host = new RebootingHost("w1");
        host.pod("shop-1");
        host.pod("shop-2");
        host.evictions = (_, attempt) => (attempt < 5 ? blocked : { kind: "evicted" });
        await evictRest.run(host.scope);
        assert.deepEqual(
            host.reports.map((line) => line.split(" is blocked")[0]),
            ["pod shop/shop-1", "pod shop/shop-2"],
        );
    });

    it("continues under policy force without a pod that does not terminate (F54)", async () => {
        const host = new RebootingHost("w1");
        host.policy = "force";
        host.endless.add(host.pod("db-0", { owner: "StatefulSet/db", storage: true }).uid);
        await evictStorage.run(host.scope);
        assert.deepEqual(host.warnings, [
            "timed out after 60s waiting for the evicted pods to leave w1; last seen: pod shop/db-0 is terminating",
        ]);
        await evictRest.run(host.scope);
        assert.deepEqual(host.done, ["note evicted-storage", "evict db-0"]);
    });

    it("evicts pods that arrive on the cordoned host until the drain times out, then refuses", async () => {
        const host = hostWithReturningPod("w1", { owner: "Deployment/shop" });
        await assert.rejects(evictRest.run(host.scope), {
            name: "BlockedError",
            message:
                /^reboot of w1 refused: pod shop\/shop-\d+ arrived on w1 after it was cordoned; check what places it there .*, then run again$/,
        });
        const evictions = host.done.filter((what) => what.startsWith("evict"));
        assert.ok(evictions.length > 5 && evictions.length < 40, `${evictions.length} in 60 s`);
    });

    it("continues under policy force despite pods that arrive on the cordoned host", async () => {
        const host = hostWithReturningPod("w1", { owner: "Deployment/shop" });
        host.policy = "force";
        await evictRest.run(host.scope);
        assert.match(
            host.warnings.join(),
            /^continuing although pod shop\/shop-\d+ arrived on w1 after it was cordoned$/,
        );
    });

    it("evicts a pod that tolerates the cordon once; when it comes back it stays, as a DaemonSet's would", async () => {
        const host = hostWithReturningPod("w1", { owner: "Deployment/operator", toleratesCordon: true, storage: true });
        await evictStorage.run(host.scope);
        await evictRest.run(host.scope);
        assert.deepEqual(host.done, ["note evicted-storage", "evict shop-0"]);
        assert.deepEqual(host.warnings, [
            "pod shop/shop-1 is back on w1: it tolerates the cordon, so it stays there during the reboot, like a DaemonSet pod; " +
                "remove that toleration from Deployment/operator if it should move",
        ]);
    });

    it("evicts all pods of an owner that tolerate the cordon, even if it was killed after it recorded them", async () => {
        const host = new RebootingHost("w1");
        for (const name of ["operator-1", "operator-2"]) {
            host.pod(name, { owner: "Deployment/operator", toleratesCordon: true });
        }
        const noted = host.pods.map(({ namespace, name, uid, owner }) => ({ namespace, name, uid, owner }));
        host.notes.set("evicted-rest", JSON.stringify(noted));
        await evictRest.run(host.scope);
        assert.deepEqual(host.done.slice(0, 2), ["evict operator-1", "evict operator-2"]);
    });

    it("starts no more evictions once one was interrupted, and waits for those in flight", async () => {
        const host = new RebootingHost("w1");
        host.pod("shop-1");
        host.pod("shop-2");
        let attempts = 0;
        host.evictions = () => {
            attempts++;
            return blocked;
        };
        let pauses = 0;
        const { now, monotonic, pause } = fakeClock();
        host.clock = {
            now,
            monotonic,
            async pause(milliseconds) {
                await pause(milliseconds);
                if (pauses++ === 0) throw new InterruptedError("Ctrl-C");
                await flushPromises();
            },
        };
        await assert.rejects(evictRest.run(host.scope), InterruptedError);
        const attemptsSoFar = attempts;
        await flushPromises();
        assert.deepEqual([attemptsSoFar, attempts], [2, 2]);
    });

    it("waits for the evicted pods' volumes to detach, refuses if one stays, and ignores others", async () => {
        const host = new RebootingHost("w1");
        host.pod("db-0", { claims: ["shop/data-db-0"] });
        await evictRest.run(host.scope);
        host.volumes = [["shop/data-db-0", "log/of-a-daemon-set"], ["log/of-a-daemon-set"]];
        await volumesDetached.run(host.scope);
        host.volumes = [["shop/data-db-0"]];
        await assert.rejects(volumesDetached.run(host.scope), {
            name: "BlockedError",
            message: /volume shop\/data-db-0 is attached/,
        });
    });
});

describe("waiting for a connectivity check", () => {
    it("reports what is missing, and nothing once it passes", async () => {
        const host = new RebootingHost("w1");
        const answers = [
            { passed: false, seen: "no route to pod a" },
            { passed: true, seen: "2 pods answered 5 times in a row" },
        ];
        await awaitCheck(host.scope, "pod network", "the pod network of w1", () => Promise.resolve(answers.shift()!));
        assert.deepEqual(host.reports, ["no route to pod a"]);
    });
});

/** Sets up a host with one pod that returns under a new name each time it is evicted. */
function hostWithReturningPod(name: string, change: Parameters<RebootingHost["pod"]>[1]): RebootingHost {
    const host = new RebootingHost(name);
    let next = 0;
    const addPod = () => void host.pod(`shop-${next++}`, change);
    host.evictions = () => {
        addPod();
        return { kind: "evicted" };
    };
    addPod();
    return host;
}

/** Lets all pending promise callbacks run. */
async function flushPromises(): Promise<void> {
    for (let turn = 0; turn < 20; turn++) await new Promise(setImmediate);
}
