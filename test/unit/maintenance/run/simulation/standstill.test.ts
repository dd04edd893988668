import assert from "node:assert/strict";
import { CERTS } from "../../../../../maintenance/actions/certs/certs";
import { departureOf } from "../../../../../maintenance/actions/leave/departure";
import type { Action } from "../../../../../maintenance/run/action";
import { TurnFailed } from "../../../../../maintenance/run/hostTurn";
import type { RunPlan } from "../../../../../maintenance/run/plan";
import type { JournalEntry } from "../../../../../maintenance/workflow/journal";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { assertNothingBroken } from "./invariants";
import { random } from "./random";
import { openSession } from "./simSession";
import { quietWorld, type SimHost, type World } from "./world";

const PLAN: RunPlan = { steps: [{ role: "control-plane", hosts: ["cp1"] }], skipped: [] };
const WHOLE = { onHost: true, node: true, nodeReady: true, member: true, balances: false };

const CHANGES = [
    {
        action: CERTS,
        phase: "renew-certificates",
        isMade: (host: SimHost, before: SimHost) => host.certificatesEnd !== before.certificatesEnd,
    },
    {
        action: departureOf({ role: "control-plane", ...WHOLE })!,
        phase: "remove-member",
        isMade: (host: SimHost) => !host.isMember,
    },
];

/** @param meanwhile happens in the five minutes for which the driver stands still as this phase begins */
async function runPausing(world: World, action: Action, phase: string, meanwhile: () => void) {
    const onEntry = (entry: JournalEntry) => {
        if (entry.kind !== "phase" || entry.phase !== phase || entry.state !== "started") return;
        world.now += 300_000;
        meanwhile();
    };
    return (await openSession(world, random(1), [], { pid: 100, fate: { onEntry }, action })).run(PLAN);
}

for (const { action, phase, isMade } of CHANGES) {
    describe(`a ${action.noun} whose driver stands still for minutes after the last gate`, () => {
        it("is not made when another control plane has failed meanwhile", async () => {
            const world = quietWorld(sampleInventory());
            const before = { ...world.hosts.get("cp1")! };
            const fail = () => (world.hosts.get("cp2")!.upAt = Infinity);
            await assert.rejects(runPausing(world, action, phase, fail), (error) => {
                assert.ok(error instanceof TurnFailed);
                assert.match(error.message, /^cp1 failed in phase gate: .*cp2/);
                return true;
            });
            assert.equal(isMade(world.hosts.get("cp1")!, before), false);
        });

        it("is made when all is as it was", async () => {
            const world = quietWorld(sampleInventory());
            const before = { ...world.hosts.get("cp1")! };
            assert.equal((await runPausing(world, action, phase, () => undefined)).kind, "finished");
            assert.equal(isMade(world.hosts.get("cp1")!, before), true);
            assertNothingBroken(world);
        });
    });
}
