import assert from "node:assert/strict";
import { withLockCheck } from "../../../../../../maintenance/base/lockGuard";
import { fakeClock } from "../../../../../fakes/fakeClock";
import { inventoryWithHook } from "../../../../../fakes/sampleCluster";
import { FakeHook } from "./fakeHook";
import { openHookControl } from "../../../../../fakes/endpoint";

describe("controlling an external load balancer", () => {
    const hook = inventoryWithHook("/own-balancer").balancerHook!;
    const open = (fake: FakeHook, clock = fakeClock()) => openHookControl(hook, { clock, call: fake.call });

    it("drains ingress servers where a managed load balancer would set maint, and returns them", async () => {
        const fake = new FakeHook();
        const control = open(fake);
        await control.setIngress("cp1", "maint");
        assert.deepEqual(await control.ingressServers("cp1"), [
            {
                balancer: "own balancer",
                purpose: "ingress",
                backend: "ingress-http",
                host: "cp1",
                administrative: "drain",
                up: true,
                lastCheck: "",
                sessions: 0,
            },
        ]);
        await control.setIngress("cp1", "ready");
        assert.deepEqual(fake.changes, ["drain ingress-http/cp1", "ready ingress-http/cp1"]);
    });

    it("sets only the API server, and makes no call for a host without one", async () => {
        const fake = new FakeHook();
        await open(fake).setApi("cp2", "drain");
        await open(fake).setApi("w1", "drain");
        assert.deepEqual(fake.changes, ["drain k8s-api/cp2"]);
    });

    it("drops queued calls if the lock was lost while they waited", async () => {
        const fake = new FakeHook();
        const control = open(fake);
        const verifyLock = () =>
            fake.changes.length > 0 ? Promise.reject(new Error("the lock was lost")) : Promise.resolve();
        await Promise.allSettled(
            ["cp1", "cp2"].map((host) => withLockCheck(verifyLock, () => control.setIngress(host, "maint"))),
        );
        assert.deepEqual(fake.changes, ["drain ingress-http/cp1"]);
    });

    it("fails if the state is not the one that was set", async () => {
        const fake = new FakeHook();
        fake.ignoresChanges = true;
        await assert.rejects(
            open(fake).setApi("cp1", "drain"),
            /the balancer hook reports k8s-api\/cp1 ready after it was called with drain; expected drain; check \/own-balancer,/,
        );
    });

    it("waits for API connections to close, and after 15 s returns how many are left", async () => {
        const ending = new FakeHook();
        ending.connections = [3, 1, 0];
        const clock = fakeClock();
        assert.equal(await open(ending, clock).endApiConnections("cp1"), 0);
        assert.equal(clock.monotonic(), 2000);
        const lasting = new FakeHook();
        lasting.connections = [4];
        assert.equal(await open(lasting, clock).endApiConnections("cp1"), 4);
        assert.equal(clock.monotonic(), 17_000);
    });

    it("reports in an observation why the hook failed", async () => {
        const stateAfter = async (answer: string) => {
            const [view] = await openHookControl(hook, { call: () => Promise.resolve(answer) }).observe();
            return view?.unreachable;
        };
        assert.equal(await stateAfter(""), "the balancer hook printed no line for k8s-api/cp1; expected its state");
        assert.equal(
            await stateAfter("k8s-api cp1 gone up 1"),
            'the balancer hook printed "k8s-api cp1 gone up 1"; expected FRONTEND HOST ready|drain up|down CONNECTIONS',
        );
        assert.deepEqual((await open(new FakeHook()).observe())[0]?.servers.length, 6);
    });
});
