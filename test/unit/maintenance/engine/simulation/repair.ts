import assert from "node:assert/strict";
import { DRAIN_HOST } from "../../../../../maintenance/actions/outOfService/drain";
import { runToCompletion } from "./drive";
import { random, type Random } from "./random";
import { simPorts } from "./simPorts";
import type { FaultPlan } from "./simSession";
import { handWrittenWorld, randomWorld, type World } from "./world";

export const RUNS = Number(process.env["QUORATE_SIMULATIONS"] ?? 200);
export const DAY = 86_400_000;

/** Powers a host off, and records any invariant that this violates. `repairHosts` powers it on again. */
export async function powerOff(world: World, name: string): Promise<void> {
    const host = world.hosts.get(name)!;
    // As the manual advises, the operator has stopped a worker's kubelet a minute earlier.
    if (host.host.role === "worker") Object.assign(host, { disconnectedUntil: Infinity, markedAt: world.now - 10_000 });
    host.trouble = "never-back";
    await simPorts(world, random(1), () => undefined).hosts.reboot(name);
}

/** A random cluster, and a plan for one host: often the etcd leader or the VIP's owner. */
export function randomRepair(seed: number) {
    const rng = random(seed);
    const world = rng.chance(0.5) ? randomWorld(rng) : handWrittenWorld(rng);
    const name = rng.pick([world.leader, world.addressOwner, rng.pick(world.inventory.hosts).name]);
    const plan = { steps: [{ role: world.hosts.get(name)!.host.role, hosts: [name] }], skipped: [] };
    return { rng, world, name, plan };
}

/**
 * Returns the kill point for each attempt: the first three quorate processes are killed after a random change or
 * journal entry.
 */
export function kills(rng: Random) {
    return (attempt: number): FaultPlan => {
        assert.ok(attempt < 10, "the run never finishes");
        if (attempt > 2) return {};
        if (rng.chance(0.5)) return { killedAfterChange: rng.between(0, 25) };
        return { killedAt: { entry: rng.between(0, 35), written: rng.chance(0.5) } };
    };
}

/** A simulated repair of a host that was drained first. */
export async function drainedRepair(seed: number) {
    const repair = randomRepair(seed);
    const { world, rng, plan } = repair;
    const betweenAttempts = () => void (world.now += rng.pick([0, DAY]));
    await runToCompletion(world, rng, { plan, action: DRAIN_HOST, faultPlans: kills(rng), betweenAttempts });
    return repair;
}
