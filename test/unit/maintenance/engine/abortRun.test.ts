import assert from "node:assert/strict";
import { setImmediate } from "node:timers/promises";
import { HostRunFailed } from "../../../../maintenance/engine/hostRun";
import type { RunPlan } from "../../../../maintenance/engine/plan";
import type { JournalEntry } from "../../../../maintenance/engine/journal/journal";
import { holderText } from "../../../../maintenance/ports/runStore";
import { LockLostError } from "../../../../maintenance/base/errors";
import { sampleInventory } from "../../../fakes/sampleCluster";
import { assertAllBooted, assertNothingLeft } from "./simulation/invariants";
import { random } from "./simulation/random";
import { openSession, type FaultPlan } from "./simulation/simSession";
import { idleWorld, type World } from "./simulation/world";

const PLAN: RunPlan = {
    steps: [
        { role: "worker", hosts: ["w1", "w2"] },
        { role: "worker", hosts: ["w3"] },
    ],
    skipped: [],
};

/** The same cluster after `pulumi up` without this host. */
function without(world: World, gone: string): World {
    const hosts = world.inventory.hosts.filter(({ name }) => name !== gone);
    return { ...world, inventory: { ...world.inventory, hosts } };
}

/** A host dies permanently during its reboot, in a batch with another one. */
describe("a run with a permanently lost host", () => {
    let world: World;
    let entries: JournalEntry[];
    let pid = 100;
    const open = (faultPlan: FaultPlan = {}) => openSession(world, random(1), entries, { pid: pid++, faultPlan });
    const failsAt = (host: string) => (error: unknown) => error instanceof HostRunFailed && error.host === host;

    /** A fault: both hosts have received the reboot command, and the run stops before w2 is back in service. */
    const apiFailsBeforeReturn = (entry: JournalEntry) => {
        if (entry.kind === "phase" && entry.host === "w2" && entry.phase === "uncordon") world.apiErrors = 1;
    };

    /** A run that has stopped, after its background work, such as the mirror, has finished. */
    const stoppedRun = async () => {
        await assert.rejects((await open({ onEntry: apiFailsBeforeReturn })).run(PLAN));
        world.apiErrors = 0;
        await setImmediate();
    };

    beforeEach(() => {
        world = idleWorld(sampleInventory());
        entries = [];
        world.hosts.get("w1")!.trouble = "never-back";
    });

    it("is rolled back as far as possible: other hosts lose their taints, and those in progress are finished", async () => {
        await stoppedRun();
        await assert.rejects((await open()).abort(PLAN), failsAt("w1"));
        const others = [...world.hosts.values()].filter(({ host }) => host.name !== "w1");
        assert.deepEqual(others.filter(({ avoided, cordonedBy }) => avoided || cordonedBy).length, 0);
        assert.equal(world.hosts.get("w2")!.boots, 1);
        assert.equal(world.hosts.get("w1")!.avoided, false);
    });

    it("can be aborted or resumed once the host has left the configuration", async () => {
        for (const way of ["abort", "run"] as const) {
            world = idleWorld(sampleInventory());
            entries = [];
            world.hosts.get("w1")!.trouble = "never-back";
            await assert.rejects((await open()).run(PLAN), failsAt("w1"));
            world = without(world, "w1");
            await (await open())[way](PLAN);
            world.hosts.delete("w1");
            assertNothingLeft(world);
            const last = entries.findLast((entry) => "host" in entry && entry.host === "w1");
            assert.ok(last?.kind === "host" && last.state === "skipped", JSON.stringify(last));
            if (way === "run") assertAllBooted(world, { ...PLAN, steps: [{ role: "worker", hosts: ["w2", "w3"] }] });
        }
    });

    it("touches no other host once the lock is lost, and reports that", async () => {
        world.hosts.get("w1")!.trouble = "none";
        await stoppedRun();
        const before = entries.length;
        const onEntry = (entry: JournalEntry) => {
            if (entry.kind !== "phase" || entry.state !== "started") return;
            world.now += 200_000;
            const holder = holderText({ user: "bob", machine: "other", pid: 1, runId: "run-2" });
            world.lease = { ...world.lease!, holder, resourceVersion: "thief" };
        };
        await assert.rejects((await open({ onEntry })).abort(PLAN), LockLostError);
        const touched = entries.slice(before).map((entry) => "host" in entry && entry.host);
        assert.deepEqual([...new Set(touched)], ["w1"]);
    });
});
