import assert from "node:assert/strict";
import { moveLeasesAway } from "../../../../maintenance/phases/departure/moveLeasesAway";
import { fakeClock } from "../../../fakes/fakeClock";
import { sampleInventory } from "../../../fakes/sampleCluster";

const DISTINCT = { cp1: "vm-21", cp2: "vm-22", cp3: "vm-23" };
const CLONES = { cp1: "debian", cp2: "debian", cp3: "debian" };

/** How many seconds the removal of cp3 waits, if its Lease passes to `next` after 15 s. A host without a hostname is off. */
async function waited(hostnames, holder, next) {
    const clock = fakeClock();
    const start = clock.monotonic();
    const seconds = () => (clock.monotonic() - start) / 1000;
    const lease = () =>
        seconds() < 15 ? { holder, renewedAt: new Date(0) } : { holder: next, renewedAt: clock.now() };
    const ports = {
        clock,
        leaders: { leases: async () => [{ name: "kube-scheduler", durationSeconds: 15, ...lease() }] },
        hosts: { services: async (name) => ({ hostnames: [hostnames[name] ?? assert.fail("unreachable")] }) },
    };
    await moveLeasesAway.run({ host: { name: "cp3" }, inventory: sampleInventory(), ports, progress: { report() {} } });
    return seconds();
}

describe("moving leadership away from a control plane", () => {
    for (const [when, hostnames, holder, next] of [
        ["hostnames differ from the declared names", DISTINCT, "vm-23_a", "vm-21_b"],
        ["its hostname is another host's declared name", { ...DISTINCT, cp3: "cp1" }, "cp1_a", "vm-21_b"],
        ["it is off", { ...DISTINCT, cp3: undefined }, "vm-23_a", "vm-21_b"],
        ["SSH reaches no host", {}, "vm-23_a", "vm-21_b"],
        ["all have one hostname", CLONES, "debian_a", "debian_b"],
        ["it is off, and all have one hostname", { ...CLONES, cp3: undefined }, "debian_a", "debian_b"],
        ["it has released the Lease", DISTINCT, "", "vm-21_b"],
    ])
        it(`waits for the next leader when ${when}`, async () =>
            assert.ok((await waited(hostnames, holder, next)) >= 15));

    it("does not wait if another host leads", async () => assert.equal(await waited(DISTINCT, "vm-22_a", ""), 0));

    it("times out while the host keeps renewing the Lease", () =>
        assert.rejects(waited(DISTINCT, "vm-23_a", "vm-23_a"), /vm-23_a holds kube-scheduler/));
});
