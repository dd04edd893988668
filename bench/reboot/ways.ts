import type { ClusterInventory } from "../../model/inventory";
import { inventoryHosts } from "../../model/inventory";

/** The methods of rebooting. */
export const wayNames = ["a", "b", "c", "d"] as const;
export type WayName = (typeof wayNames)[number];

/** One step of a hand-written loop on a host. */
export type HandStep =
    /** Sets the host's ingress servers to maint on every load balancer. */
    | "withdraw-ingress"
    | "drain"
    /** Requests the reboot without waiting for it. */
    | "reboot"
    /** Waits 30 s, whatever the host does meanwhile. */
    | "fixed-wait"
    /** Waits until the host has booted and its node is Ready. */
    | "await-node"
    | "uncordon"
    /** Waits until the database of a stateful profile is healthy. */
    | "await-database"
    | "restore-ingress"
    /** Pauses before the next host, so not after the last. */
    | "pause";

/** One method of rebooting. */
export interface Way {
    readonly title: string;
    /** The steps for each node; undefined for quorate, which has its own plan. */
    readonly steps: readonly HandStep[] | undefined;
}

const ARTICLE = ["drain", "reboot", "fixed-wait", "uncordon"] as const;

/**
 * The compared methods: (a) the loop from an article about rebooting such clusters, (b) the same with load balancer
 * control, (c) a loop that waits for nodes but not for endpoints, (d) quorate.
 */
export const WAYS: Readonly<Record<WayName, Way>> = {
    a: { title: "the article's loop", steps: [...ARTICLE, "pause"] },
    b: {
        title: "(a) with balancer control",
        steps: ["withdraw-ingress", ...ARTICLE, "restore-ingress", "pause"],
    },
    c: {
        title: "kubectl drain, wait for Ready",
        steps: ["drain", "reboot", "await-node", "uncordon"],
    },
    d: { title: "quorate reboot", steps: undefined },
};

/** Each round starts with the next way, so that none always gets a new cluster, or always follows the same way. */
export function orderIn(round: number, ways: readonly WayName[]): WayName[] {
    const first = round % ways.length;
    return [...ways.slice(first), ...ways.slice(0, first)];
}

/** The steps of a loop that also waits for the database after each uncordon. */
export function withDatabase(steps: readonly HandStep[]): HandStep[] {
    return steps.flatMap((step): HandStep[] => (step === "uncordon" ? [step, "await-database"] : [step]));
}

/** The hosts that a hand-written loop reboots: workers, then control planes, and no load balancers. */
export function handHosts(inventory: ClusterInventory): string[] {
    const roles = ["worker", "control-plane"] as const;
    return roles.flatMap((role) => inventoryHosts(inventory, role).map(({ name }) => name));
}

/** The steps of each host, as plain data. The last host has no pause. */
export function handPlan(
    steps: readonly HandStep[],
    hosts: readonly string[],
): { readonly host: string; readonly steps: readonly HandStep[] }[] {
    return hosts.map((host, index) => ({
        host,
        steps: steps.filter((step) => step !== "pause" || index < hosts.length - 1),
    }));
}
