import { createHash } from "node:crypto";
import { readFile, readdir, rm, writeFile } from "node:fs/promises";
import path from "node:path";
import { statePath } from "../settings";
import { projectDirectory } from "./pulumi";

const LAYERS = ["cluster", "workloads", "ordinary", "stateful"] as const;

/** The lab's stacks, and what it installs with kubectl. */
export type Layer = (typeof LAYERS)[number];

const recordPath = (layer: Layer) => statePath(`applied-${layer}`);

/** A hash of the configuration and the program. If it is unchanged, there is nothing to apply. */
export async function programHash(...configuration: readonly object[]): Promise<string> {
    const hash = createHash("sha256").update(JSON.stringify(configuration));
    for (const folder of ["model", "steps", "components", "stacks"]) {
        const files = await readdir(path.join(projectDirectory, folder), { recursive: true, withFileTypes: true });
        const names = files.filter((file) => file.isFile()).map((file) => path.join(file.parentPath, file.name));
        for (const name of names.sort()) hash.update(name).update(await readFile(name));
    }
    return hash.digest("hex");
}

/** Whether the layer's last successful `up` had this hash. */
export async function isApplied(layer: Layer, hash: string): Promise<boolean> {
    return (await readFile(recordPath(layer), "utf8").catch(() => "")) === hash;
}

export async function recordApplied(layer: Layer, hash: string): Promise<void> {
    await writeFile(recordPath(layer), hash);
}

/** Makes the next `npm run lab` apply everything again, after hosts were deleted. */
export async function forgetApplied(): Promise<void> {
    await Promise.all(LAYERS.map((layer) => rm(recordPath(layer), { force: true })));
}
