import { randomUUID } from "node:crypto";
import type * as pulumi from "@pulumi/pulumi";
import { hostsWithRole } from "../../model/clusterConfig";
import type { ClusterInventory } from "../../model/inventory";
import { removedFirst } from "../../steps/machines";
import { type ClusterContext, quorateCommand, reachable } from "../command/quorateCommand";

export interface ReplacementArgs extends ClusterContext {
    readonly recorded: ClusterInventory | undefined;
    /** The step that checks that no maintenance is in progress; from `upGuard`. */
    readonly turn: pulumi.Resource;
    /** A host's preflight checks. Called after the caller has returned to the event loop, so hosts may be created later. */
    readonly accepted: (host: string) => pulumi.Resource | undefined;
}

/** The resources that other steps must depend on. */
export interface ReplacementResources {
    /** Every step on a host of the running cluster depends on this resource, instead of directly on the guard step. */
    readonly admitted: pulumi.Resource;
    /**
     * What a host's preparation and its removal resource must wait for. Until then, the stored removal names the
     * previous machine.
     */
    readonly before: (host: string) => pulumi.Resource[];
}

/**
 * Removes replaced machines once their successors have passed the preflight checks, so that a wrong address removes nothing. While no
 * machine is replaced, the step stays as it last ran, no preview shows it, and nothing waits for it.
 */
export function replacement(
    name: string,
    args: ReplacementArgs,
    options: pulumi.CustomResourceOptions,
): ReplacementResources {
    const { config, recorded, access, turn, accepted } = args;
    const replaced = removedFirst(config, recorded);
    const successors = replaced.map(({ successor }) => successor.name);
    const isNeeded = replaced.length > 0;
    const request = (): object => ({
        purpose: "replace",
        controlPlanes: hostsWithRole(config, "control-plane").map((host) => reachable(host, access)),
        replacements: replaced.map(({ before, successor }) => ({
            host: { name: before.name, address: before.address, role: before.role, ssh: before.ssh },
            successor: reachable(successor, access),
        })),
        ...(isNeeded && config.disposable && { disposable: config.disposable }),
        // Never read. A new value reruns the step in each attempt.
        ...(isNeeded && { attempt: randomUUID() }),
    });
    const preflights = successors.map((host) => Promise.resolve().then(() => accepted(host) ?? turn));
    const step = quorateCommand(
        name,
        args,
        { on: "create", request },
        { ...options, ...(isNeeded ? { dependsOn: [turn, ...preflights] } : { ignoreChanges: ["stdin"] }) },
    );
    return { admitted: isNeeded ? step : turn, before: (host) => (successors.includes(host) ? [step] : []) };
}
