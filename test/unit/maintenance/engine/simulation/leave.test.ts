import assert from "node:assert/strict";
import { departureOf } from "../../../../../maintenance/actions/leave/departure";
import type { ClusterPorts } from "../../../../../maintenance/ports/clusterPorts";
import type { Action } from "../../../../../maintenance/engine/action";
import { HostRunFailed } from "../../../../../maintenance/engine/hostRun";
import { eachSeed, repairHosts } from "./drive";
import { assertNothingBroken, assertNothingLeft } from "./invariants";
import { electLeader } from "./clusterEvents";
import { random, type Random } from "./random";
import { simPorts } from "./simPorts";
import { Killed, openSession, type FaultPlan } from "./simSession";
import { randomWorld, type World } from "./world";
import { isBalancer } from "./worldRules";

/** The number of random clusters. `QUORATE_SIMULATIONS=10000` runs the full simulation. */
const RUNS = Number(process.env.QUORATE_SIMULATIONS ?? 300);

/** The remaining work of the removal, as `pulumi up` determines it on each attempt. */
async function remainingRemoval(
    world: World,
    name: string,
    { nodes, etcd }: ClusterPorts,
): Promise<Action | undefined> {
    const { host, isInstalled: onHost } = world.hosts.get(name)!;
    const node = host.role === "load-balancer" ? undefined : await nodes.node(name);
    const member = (await etcd.view()).members.some((one) => one.host === name);
    const balances = isBalancer(world, world.hosts.get(name)!);
    const [hasNode, nodeReady] = [node !== undefined, node?.ready === true];
    return departureOf({ role: host.role, onHost, node: hasNode, nodeReady, member, balances });
}

/** A removal may be refused only for the pods that are pinned to its host, which the operator then deletes. */
function giveUpPinned(world: World, name: string, why: string): void {
    const pinned = [...world.pods.values()].filter(({ pinnedTo }) => pinnedTo === name);
    assert.ok(pinned.length > 0, why);
    for (const { uid, node } of pinned) {
        assert.equal(node, name, why);
        world.pods.delete(uid);
    }
}

/** Restarts the removal until nothing is left to remove. */
async function leave(
    world: World,
    rng: Random,
    name: string,
    faultPlans: (attempt: number) => FaultPlan,
): Promise<number> {
    const { role } = world.hosts.get(name)!.host;
    for (let attempt = 0; ; attempt++) {
        try {
            const action = await remainingRemoval(
                world,
                name,
                simPorts(world, rng, () => undefined),
            );
            if (action === undefined) return attempt;
            const session = await openSession(world, rng, [], {
                pid: 100 + attempt,
                faultPlan: faultPlans(attempt),
                action,
            });
            const outcome = await session.run({ steps: [{ role, hosts: [name] }], skipped: [] });
            if (outcome.kind === "refused") giveUpPinned(world, name, outcome.why);
        } catch (error) {
            const isExpected =
                error instanceof Killed || error instanceof HostRunFailed || /connection refused/.test(String(error));
            if (!isExpected || attempt === 100) throw error;
        }
        repairHosts(world);
    }
}

/** Asserts that the host is completely removed, and the others are unchanged. */
function assertGone(world: World, name: string): void {
    const { hasNode, isMember, isInstalled } = world.hosts.get(name)!;
    assert.deepEqual({ hasNode, isMember, isInstalled }, { hasNode: false, isMember: false, isInstalled: false });
    world.hosts.delete(name);
    const stranded = [...world.pods.values()].filter(({ pinnedTo }) => pinnedTo === name);
    assert.deepEqual(stranded, [], "pinned to the host");
    // Left by a process that was killed after its last phase. The next run overwrites it.
    world.mirror = undefined;
    assertNothingBroken(world);
    assertNothingLeft(world);
}

describe("a simulated host removal @simulation", () => {
    eachSeed("removes a host completely and breaks nothing, however often it is killed", RUNS, async (seed) => {
        const rng = random(seed);
        const world = randomWorld(rng);
        const { name } = rng.pick(world.inventory.hosts);
        world.apiErrors = rng.chance(0.3) ? 0.001 : 0;
        const onEntry = () => void (rng.chance(0.02) && electLeader(world, rng));
        await leave(world, rng, name, () =>
            rng.chance(0.5)
                ? { killedAt: { entry: rng.between(0, 30), written: rng.chance(0.5) }, onEntry }
                : { onEntry },
        );
        assertGone(world, name);
    });

    it("reaches the same end state after a kill at every entry of its journal", async function () {
        this.timeout(0);
        for (const [seed, name] of [
            [9, "w1"],
            [9, "cp1"],
            [9, "lb1"],
            [14, "cp1"],
        ] as const) {
            for (const written of [true, false])
                for (let entry = 0, attempts = 2; attempts > 1; entry++) {
                    const rng = random(seed);
                    const world = randomWorld(rng);
                    attempts = await leave(world, rng, name, (attempt) =>
                        attempt === 0 ? { killedAt: { entry, written } } : {},
                    );
                    assertGone(world, name);
                }
        }
    });
});
