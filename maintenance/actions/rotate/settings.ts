import { z } from "zod";
import type { ClusterInventory, InventoryHost } from "../../../model/inventory";
import { type RotationScope, STAGES } from "../../../steps/rotation/rotationScripts";
import { certifiedHosts } from "../../checks/facts/topology";
import type { RollingContext } from "../../phases/hostScope";
import { readSettings, type RunSettings } from "../../phases/runSettings";
import { hasReached, type HostKeys } from "../../ports/rotation";

const pass = z.object({
    id: z.string().regex(/^[\w-]+$/),
    scope: z.enum(["all", "encryption"]),
    /** `clean` restarts nothing: it deletes the old keys from the hosts. */
    stage: z.enum([...STAGES, "clean"]),
    snapshot: z.boolean(),
});

/** One run of a rotation: it takes the hosts through one stage. It contains no secret. */
export type Pass = z.output<typeof pass>;

/** The context of a rotation's phases. */
export interface RotationContext extends RollingContext {
    readonly settings: RunSettings & { readonly rotation: Pass };
}

/** Parses the settings from the journal. @throws ZodError for the settings of another version */
export function readRotationSettings(stored: unknown): RotationContext["settings"] {
    return { ...readSettings(stored), ...z.object({ rotation: pass }).parse(stored) };
}

/** The hosts that have or trust the rotated keys. */
export function rotatedHosts(inventory: ClusterInventory, scope: RotationScope): InventoryHost[] {
    return certifiedHosts(inventory).filter(({ role }) =>
        scope === "all" ? role !== "load-balancer" : role === "control-plane",
    );
}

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
