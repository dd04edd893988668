import assert from "node:assert/strict";
import type { RunPlan } from "../../../../../maintenance/engine/plan";
import { plannedHosts } from "../../../../../maintenance/engine/plan";
import { RUN_ID } from "./simSession";
import type { World } from "./world";
import { isApiStopped, isKeepalivedStopped, isKubeletOffline } from "./worldRules";

/** Asserts that the run broke nothing at any time. */
export function assertNothingBroken(world: World): void {
    assert.deepEqual(world.violations, []);
}

/** Asserts that the run left nothing on any host or in the cluster. */
export function assertNothingLeft(world: World): void {
    const hosts = [...world.hosts.values()];
    const names = (found: typeof hosts) => found.map(({ host }) => host.name);
    assert.deepEqual(names(hosts.filter(({ cordonedBy }) => cordonedBy === RUN_ID)), [], "cordoned");
    assert.deepEqual(names(hosts.filter(({ avoided }) => avoided)), [], "tainted");
    assert.deepEqual(names(hosts.filter((host) => isApiStopped(world, host))), [], "API server stopped");
    assert.deepEqual(
        names(hosts.filter((host) => host.isInstalled && isKubeletOffline(world, host))),
        [],
        "kubelet disconnected, pods unready",
    );
    assert.deepEqual(
        [...world.ingress].filter(([, state]) => state !== "ready"),
        [],
        "in maintenance",
    );
    assert.deepEqual(names(hosts.filter(({ host }) => isKeepalivedStopped(world, host.name))), [], "keepalived");
    assert.deepEqual([...world.apiDrained], [], "API server drained");
    assert.deepEqual(
        [...world.pods.values()].filter(({ isReleased }) => isReleased),
        [],
        "released",
    );
    assert.ok(!world.isForwarding, "forwarding rule");
    assert.equal(world.mirror, undefined, "mirror");
}

/** Asserts that every planned host has booted exactly once. */
export function assertAllBooted(world: World, plan: RunPlan): void {
    for (const name of plannedHosts(plan)) assert.equal(world.hosts.get(name)!.boots, 1, `boots of ${name}`);
}

/** The cluster state that a run may change, excluding the run's records. */
export function changeable({ hosts, pods, ingress, apiDrained, addressOwner, leader }: World): string {
    return JSON.stringify([...hosts.values(), ...pods.values(), ...ingress, ...apiDrained, addressOwner, leader]);
}
