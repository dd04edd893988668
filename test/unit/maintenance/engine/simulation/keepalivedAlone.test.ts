import assert from "node:assert/strict";
import { CERTS } from "../../../../../maintenance/actions/certs/certs";
import { DRAIN_HOST } from "../../../../../maintenance/actions/outOfService/drain";
import { REBOOT } from "../../../../../maintenance/actions/reboot/reboot";
import type { JournalEntry } from "../../../../../maintenance/engine/journal/journal";
import { keepalivedInventory } from "../../../../fakes/endpoint";
import { runToCompletion, eachSeed } from "./drive";
import { assertNothingBroken, assertNothingLeft } from "./invariants";
import { random } from "./random";
import { stage } from "./simReleases";
import { openSession, planAll } from "./simSession";
import { upgradeOf } from "./simUpgrade";
import { idleWorld, type World } from "./world";
import { OLD_RELEASE } from "../../../../fakes/sampleReleases";

const RUNS = Math.ceil(Number(process.env.QUORATE_SIMULATIONS ?? 300) / 5);

function keepalivedWorld(): World {
    return { ...idleWorld(keepalivedInventory()), handWritten: { hasSocket: false, stoppedAt: new Map() } };
}

describe("keepalived alone on the control planes @simulation", () => {
    for (const action of [REBOOT, CERTS])
        eachSeed(
            `no API server stops under the VIP in a ${action.noun}, however often it is killed`,
            RUNS,
            async (seed) => {
                const [rng, world] = [random(seed), keepalivedWorld()];
                const plan = await planAll(world, rng, 1);
                const onEntry = (entry: JournalEntry): void => {
                    if (
                        entry.kind === "phase" &&
                        entry.phase === "stop-api-server" &&
                        entry.host === world.addressOwner
                    )
                        world.violations.push(`${entry.host} holds the VIP`);
                };
                const faultPlans = () => ({
                    onEntry,
                    ...(rng.chance(0.9) && { killedAt: { entry: rng.between(0, 60), written: rng.chance(0.5) } }),
                });
                await runToCompletion(world, rng, { plan, faultPlans, action });
                assertNothingBroken(world);
                assertNothingLeft(world);
                assert.equal(world.handWritten!.stoppedAt.size, 0);
            },
        );

    for (const next of ["resume", "abort"])
        it(`${next} leaves no forwarding rule after a kill in any VIP move of a drain`, async () => {
            const plan = { steps: [{ role: "control-plane", hosts: ["cp1"] }], skipped: [] };
            let interruptedMoves = 0;
            for (let killedAfterChange = 0; killedAfterChange < 40; killedAfterChange++) {
                const [rng, world, entries] = [random(1), keepalivedWorld(), []];
                // The VIP returns during the drain, and is moved a second time.
                const onEntry = (entry: JournalEntry): void => {
                    if (entry.kind === "phase" && entry.phase === "hold" && !world.drains) world.addressOwner = "cp1";
                };
                const open = (pid, faultPlan?) =>
                    openSession(world, rng, entries, { pid, action: DRAIN_HOST, faultPlan });
                const first = await open(1, { killedAfterChange, onEntry });
                await first.run(plan).catch(() => undefined);
                if (!world.isForwarding) continue;
                interruptedMoves++;
                await (await open(2))[next === "resume" ? "run" : "abort"](plan);
                assert.ok(!world.isForwarding, `after change ${killedAfterChange}`);
            }
            assert.equal(interruptedMoves, 2);
        });

    it("a package upgrade starts keepalived only after the API server is back", async () => {
        const world = keepalivedWorld();
        stage(world, OLD_RELEASE, OLD_RELEASE).hosts["cp1"]!.updates = ["openssl"];
        const { stoppedAt } = world.handWritten!;
        const whileStopped = new Set<string>();
        const onEntry = (entry: JournalEntry) =>
            void (entry.kind === "phase" && stoppedAt.has("cp1") && whileStopped.add(entry.phase));
        await (await upgradeOf(world, { packages: "all", snapshot: false })).run({ onEntry });
        assertNothingBroken(world);
        for (const phase of ["install-packages", "stop-api-server", "uncordon"])
            assert.ok(whileStopped.has(phase), phase);
        assert.equal(stoppedAt.size, 0);
    });
});
