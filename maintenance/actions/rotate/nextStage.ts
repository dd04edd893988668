import type { InventoryHost } from "../../../model/inventory";
import { hasReached, type HostKeys } from "../../ports/rotation";
import type { Pass } from "./settings";

/** A host that takes part in a rotation, with what was found on it. */
export type RotatedHost = Pick<InventoryHost, "name" | "role"> & Pick<HostKeys, "progress" | "old">;

/** A stage, and the hosts that have yet to complete it. */
export interface NextStage {
    readonly stage: Pass["stage"];
    readonly due: readonly string[];
}

/**
 * What a rotation does next, from the hosts' own records alone. No host uses the new keys before all trust them, and none
 * drops the old ones while any uses them. A host that has joined meanwhile catches up. Pure.
 */
export function nextStage(hosts: readonly RotatedHost[]): NextStage {
    const names = (isDue: (host: RotatedHost) => boolean): string[] => hosts.filter(isDue).map(({ name }) => name);
    if (hosts.some(({ progress }) => hasReached(progress, "finished"))) return { stage: "clean", due: [] };
    const retiring = names(({ progress }) => !hasReached(progress, "retire"));
    if (hosts.some(({ progress }) => progress?.applied === "retire"))
        return { stage: retiring.length > 0 ? "retire" : "clean", due: retiring };
    const trusting = names(({ progress }) => !hasReached(progress, "trust"));
    if (trusting.length > 0) return { stage: "trust", due: trusting };
    const switching = names(({ progress, old }) => !hasReached(progress, "switch") || old.length > 0);
    const isSwitched = hosts.every(
        ({ role, progress }) => role !== "control-plane" || hasReached(progress, "switched"),
    );
    return switching.length === 0 && isSwitched
        ? { stage: "retire", due: retiring }
        : { stage: "switch", due: switching };
}
