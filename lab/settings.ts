import { createHash } from "node:crypto";
import path from "node:path";

/** The default state directory. */
export const ordinaryState = "/var/lib/quorate-lab";

/** The directory of a running lab's hosts, keys and credentials. `down` removes it. */
export function stateDirectory(): string {
    return path.resolve(process.env["QUORATE_LAB_STATE"] || ordinaryState);
}

/** The directory of what can be rebuilt but is worth keeping: bundles, images and tools. `down` keeps it. */
export function cacheDirectory(): string {
    return path.resolve(process.env["QUORATE_CACHE"] || "/var/cache/quorate");
}

/** A path below {@link stateDirectory}. */
export function statePath(...parts: readonly string[]): string {
    return path.join(stateDirectory(), ...parts);
}

/** A path below {@link cacheDirectory}. */
export function cachePath(...parts: readonly string[]): string {
    return path.join(cacheDirectory(), ...parts);
}

/** Twelve hex digits that change whenever any part changes: names of cache entries. */
export function recipeHash(...parts: readonly unknown[]): string {
    return createHash("sha256").update(JSON.stringify(parts)).digest("hex").slice(0, 12);
}
