import assert from "node:assert/strict";
import type { EvictablePod } from "../../../../../maintenance/ports/pods";
import { evictRest, evictStorage } from "../../../../../maintenance/phases/pods/drainPhases";
import { RebootingHost } from "../rebootingHost";

/** A host with a drain timeout of 60 s, whose pods all terminate this long after their eviction. */
function hostWithPods(endAfter: number, ...pods: Partial<EvictablePod>[]): RebootingHost {
    const host = new RebootingHost("w1");
    for (const [index, change] of pods.entries()) host.endless.add(host.pod(`db-${index}`, change).uid);
    const { clock } = host;
    host.clock = {
        ...clock,
        async pause(milliseconds) {
            await clock.pause(milliseconds);
            if (clock.monotonic() >= endAfter * 1000) host.pods = [];
        },
    };
    return host;
}

describe("a pod whose grace period is longer than the drain timeout", () => {
    it("may use all of it", async () => {
        const host = hostWithPods(90, { storage: true, graceSeconds: 90 });
        await evictStorage.run(host.scope);
        assert.equal(host.clock.monotonic(), 90_000);
    });

    it("is not waited for forever", async () => {
        const host = hostWithPods(3600, { graceSeconds: 90 });
        await assert.rejects(evictRest.run(host.scope), {
            name: "BlockedError",
            message: /timed out after 150s waiting for the evicted/,
        });
    });

    it("delays the eviction of its sibling for as long", async () => {
        const host = hostWithPods(3600, { graceSeconds: 90, owner: "StatefulSet/db" });
        const [first] = host.pods;
        host.pod("db-1", { graceSeconds: 90, owner: "StatefulSet/db" });
        host.missing = () => Number(host.done.includes("evict db-0") && host.clock.monotonic() < 100_000);
        const { clock } = host;
        host.clock = {
            ...clock,
            async pause(milliseconds) {
                await clock.pause(milliseconds);
                if (clock.monotonic() >= 90_000) host.pods = host.pods.filter((pod) => pod !== first);
            },
        };
        await evictRest.run(host.scope);
        assert.ok(host.done.includes("evict db-1"));
    });

    it("lengthens no wait for an owner that is short for another reason", async () => {
        const host = hostWithPods(7200, { graceSeconds: 3600, owner: "Deployment/web" });
        host.missing = () => 1;
        await assert.rejects(evictRest.run(host.scope), /is not safe to evict/);
        assert.equal(host.clock.monotonic(), 60_000);
    });
});
