import { z } from "zod";
import type { ClusterInventory, InventoryHost } from "../../../model/inventory";
import { type RotationScope, STAGES } from "../../../steps/rotation/rotationScripts";
import { certifiedHosts } from "../../checks/facts/topology";
import type { RollingContext } from "../../phases/hostScope";
import { readSettings, type RunSettings } from "../../phases/runSettings";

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
