import assert from "node:assert/strict";
import { CERTS, CERTS_IN_PLACE } from "../../../../../maintenance/actions/certs/certs";
import { checkedRenewal } from "../../../../fakes/checkedPlans";
import { gatherDisruptionFacts } from "../../../../../maintenance/checks/facts/disruption/gatherDisruptionFacts";
import { plannedHosts, type RunPlan } from "../../../../../maintenance/engine/plan";
import type { JournalEntry } from "../../../../../maintenance/engine/journal/journal";
import { inventoryWithPound, sampleInventory } from "../../../../fakes/sampleCluster";
import { runToCompletion, eachSeed, repairHosts } from "./drive";
import { assertNothingBroken, assertNothingLeft } from "./invariants";
import { anHourLater, electLeader } from "./clusterEvents";
import { random, type Random } from "./random";
import { simPorts } from "./simPorts";
import { Killed, openSession, RUN_ID } from "./simSession";
import { idleWorld, randomWorld, type World } from "./world";
import { certifiedHosts } from "../../../../../maintenance/checks/facts/topology";

/** The number of random clusters. `QUORATE_SIMULATIONS=10000` runs the full simulation. */
const RUNS = Number(process.env.QUORATE_SIMULATIONS ?? 300);

async function planAll(world: World, rng: Random): Promise<RunPlan> {
    const ports = simPorts(world, rng, () => undefined);
    const facts = await gatherDisruptionFacts(world.inventory, ports, {
        drained: [],
        rebootRequiredOf: [],
        inProgress: [],
    });
    const certificates = Object.fromEntries(
        await Promise.all(
            certifiedHosts(world.inventory).map(
                async ({ name }) => [name, await ports.certificates.onHost(name)] as const,
            ),
        ),
    );
    const selection = { hosts: [], within: undefined };
    const planned = checkedRenewal({ ...facts, certificates }, { selection, now: new Date(world.now), runId: RUN_ID });
    assert.ok(planned.kind === "plan", JSON.stringify(planned));
    return planned.plan;
}

function assertAllRenewed(world: World, plan: RunPlan): void {
    for (const name of plannedHosts(plan)) {
        const { certificatesEnd, boots } = world.hosts.get(name)!;
        assert.ok(certificatesEnd > world.now, `certificates of ${name}`);
        assert.equal(boots, 0, `boots of ${name}`);
    }
}

describe("a simulated renewal of certificates @simulation", () => {
    eachSeed("renews every host and breaks nothing, however often it is killed", RUNS, async (seed) => {
        const rng = random(seed);
        const world = randomWorld(rng);
        const plan = await planAll(world, rng);
        world.apiErrors = rng.chance(0.3) ? 0.001 : 0;
        const onEntry = () => void (rng.chance(0.02) && electLeader(world, rng));
        const faultPlans = () =>
            rng.chance(0.5)
                ? { killedAt: { entry: rng.between(0, 40), written: rng.chance(0.5) }, onEntry }
                : { onEntry };
        const betweenAttempts = () => void (rng.chance(0.2) && anHourLater(world, rng));
        await runToCompletion(world, rng, { plan, faultPlans, betweenAttempts, action: CERTS });
        assertNothingBroken(world);
        assertNothingLeft(world);
        assertAllRenewed(world, plan);
    });

    const singleControlPlaneWorld = () => idleWorld(sampleInventory({ isAlone: true }));
    for (const [action, makeWorld, where] of [
        [CERTS, randomWorld, ""],
        [CERTS_IN_PLACE, singleControlPlaneWorld, ", on the only control plane, too"],
        [CERTS, () => idleWorld(inventoryWithPound()), ", also where load balancers have some"],
    ] as const)
        it(`is resumed or rolled back after a kill at every entry of its journal${where}`, async function () {
            this.timeout(0);
            for (const [takenBack, written] of [
                [false, true],
                [false, false],
                [true, true],
                [true, false],
            ] as const) {
                for (let entry = 0, reached = true; reached; entry++) {
                    const rng = random(7);
                    const world = makeWorld(rng);
                    const plan = await planAll(world, rng);
                    const entries: JournalEntry[] = [];
                    const faultPlan = { killedAt: { entry, written } };
                    const killed = await openSession(world, rng, entries, { pid: 100, faultPlan, action });
                    reached = await killed.run(plan).then(
                        () => false,
                        (error: unknown) => error instanceof Killed,
                    );
                    repairHosts(world);
                    if (takenBack) await (await openSession(world, rng, entries, { pid: 101, action })).abort(plan);
                    else await runToCompletion(world, rng, { plan, entries, faultPlans: () => ({}), action });
                    assertNothingBroken(world);
                    assertNothingLeft(world);
                    if (!takenBack) assertAllRenewed(world, plan);
                }
            }
        });
});
