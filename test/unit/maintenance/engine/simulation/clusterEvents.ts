import type { Random } from "./random";
import type { SimHost, World } from "./world";
import { isBalancer, isMemberUp, isUp } from "./worldRules";

const HOUR_MILLISECONDS = 3_600_000;

/**
 * Simulates an hour between two quorate processes: etcd leadership and the VIP may move back, and an operator may
 * uncordon nodes.
 */
export function anHourLater(world: World, rng: Random): void {
    world.now += HOUR_MILLISECONDS;
    elect(world, rng);
    if (!rng.chance(0.2)) return;
    for (const host of world.hosts.values()) host.cordonedBy = undefined;
}

/** Simulates a host failure, and the failover of its roles. */
export function takeDown(world: World, rng: Random, host: SimHost): void {
    host.upAt = Infinity;
    elect(world, rng);
}

/** etcd elects another leader, as after a network glitch. */
export function electLeader(world: World, rng: Random): void {
    const voters = upOf(world).filter((host) => host.isMember && isMemberUp(world, host));
    if (voters.length > 0) world.leader = rng.pick(voters).host.name;
}

/** Moves the etcd leadership and the VIP to any host that can have them. */
function elect(world: World, rng: Random): void {
    electLeader(world, rng);
    const balancers = upOf(world).filter((host) => isBalancer(world, host));
    if (balancers.length > 0) world.addressOwner = rng.pick(balancers).host.name;
}

function upOf(world: World): SimHost[] {
    return [...world.hosts.values()].filter((host) => isUp(world, host));
}
