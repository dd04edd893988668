import assert from "node:assert/strict";
import { CERTS, CERTS_IN_PLACE } from "../../../../../maintenance/actions/certs/certs";
import { departureOf } from "../../../../../maintenance/actions/leave/departure";
import type { Action } from "../../../../../maintenance/engine/action";
import { HostRunFailed } from "../../../../../maintenance/engine/hostRun";
import type { RunPlan } from "../../../../../maintenance/engine/plan";
import type { JournalEntry } from "../../../../../maintenance/engine/journal/journal";
import { inventoryWithPound, sampleInventory } from "../../../../fakes/sampleCluster";
import { assertNothingBroken } from "./invariants";
import { random } from "./random";
import { openSession } from "./simSession";
import { idleWorld, type SimHost, type World } from "./world";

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

function isStartOf(entry: JournalEntry, phase: string): boolean {
    return entry.kind === "phase" && entry.phase === phase && entry.state === "started";
}

/**
 * Runs with a five-minute stall at the start of a phase.
 * @param duringStall is called during the stall
 */
async function runPausing(world: World, action: Action, phase: string, duringStall: () => void) {
    const onEntry = (entry: JournalEntry) => {
        if (!isStartOf(entry, phase)) return;
        world.now += 300_000;
        duringStall();
    };
    return (await openSession(world, random(1), [], { pid: 100, faultPlan: { onEntry }, action })).run(PLAN);
}

describe("a certificate renewal whose preparation takes minutes", () => {
    for (const [action, role, host] of [
        [CERTS, "worker", "w1"],
        [CERTS, "load-balancer", "lb1"],
        [CERTS_IN_PLACE, "control-plane", "cp1"],
    ] as const) {
        it(`is not mistaken for a stall on a ${role}, and prepares once`, async () => {
            const world = idleWorld(action === CERTS ? inventoryWithPound() : sampleInventory({ isAlone: true }));
            let times = 0;
            const onEntry = (entry: JournalEntry) => {
                if (!isStartOf(entry, "prepare-certificates")) return;
                world.now += 300_000;
                times++;
            };
            const session = await openSession(world, random(1), [], { pid: 100, faultPlan: { onEntry }, action });
            await session.run({ steps: [{ role, hosts: [host] }], skipped: [] });
            assert.equal(times, 1);
        });
    }
});

describe("a certificate renewal that stalls after kubelet has got its new certificate", () => {
    it("checks the cluster again, and has no second certificate signed", async () => {
        const world = idleWorld(sampleInventory());
        const entries: JournalEntry[] = [];
        const onEntry = (entry: JournalEntry) => {
            if (entry.kind === "note" && entry.key === "kubelet-renewed") world.now += 300_000;
        };
        await (
            await openSession(world, random(1), entries, { pid: 100, faultPlan: { onEntry }, action: CERTS })
        ).run(PLAN);
        const times = (phase: string) => entries.filter((entry) => isStartOf(entry, phase)).length;
        assert.deepEqual([times("gate-again"), times("prepare-certificates")], [2, 1]);
    });
});

for (const { action, phase, isMade } of CHANGES) {
    describe(`a ${action.noun} that stalls for minutes after the last gate`, () => {
        it("does not proceed if another control plane has failed during the stall", async () => {
            const world = idleWorld(sampleInventory());
            const before = { ...world.hosts.get("cp1")! };
            const fail = () => (world.hosts.get("cp2")!.upAt = Infinity);
            await assert.rejects(runPausing(world, action, phase, fail), (error) => {
                assert.ok(error instanceof HostRunFailed);
                assert.match(error.message, /^cp1 failed in phase gate: .*cp2/);
                return true;
            });
            assert.equal(isMade(world.hosts.get("cp1")!, before), false);
        });

        it("proceeds if nothing has changed", async () => {
            const world = idleWorld(sampleInventory());
            const before = { ...world.hosts.get("cp1")! };
            assert.equal((await runPausing(world, action, phase, () => undefined)).kind, "finished");
            assert.equal(isMade(world.hosts.get("cp1")!, before), true);
            assertNothingBroken(world);
        });
    });
}
