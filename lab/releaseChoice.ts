import { existsSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import { type ReleaseName, labReleases } from "./artifacts/labReleases";
import { LabError, exitCode } from "./errors";
import { claimState } from "./hosts/claim";
import { statePath } from "./settings";

const recordPath = (): string => statePath("release");

/** The release that the lab was created with or upgraded to; `current` for a lab that does not exist yet. */
export async function labReleaseName(): Promise<ReleaseName> {
    const name = await readFile(recordPath(), "utf8").catch(() => "");
    return isRelease(name) ? name : "current";
}

/**
 * Records which release the lab is created with.
 * @param name as typed; when omitted, the lab keeps its release
 * @throws LabError for an unknown name, or if the lab has hosts and another release
 */
export async function chooseRelease(name: string | undefined): Promise<void> {
    if (name === undefined) return;
    if (!isRelease(name)) {
        const known = Object.entries(labReleases).map(([known, { about }]) => `  ${known}: ${about}`);
        throw new LabError(`unknown release ${name}; expected one of\n${known.join("\n")}`, exitCode.usage);
    }
    const present = await labReleaseName();
    if (name === present) return;
    if (existsSync(statePath("hosts"))) {
        const fix = name === "current" ? "upgrade" : `down, then up --release ${name}`;
        throw new LabError(`the lab has the release ${present}; npm run lab -- ${fix}`);
    }
    await recordRelease(name);
}

/** Records the lab's release, even if the lab has hosts. */
export async function recordRelease(name: ReleaseName): Promise<void> {
    await claimState();
    await writeFile(recordPath(), name);
}

function isRelease(name: string): name is ReleaseName {
    return Object.hasOwn(labReleases, name);
}
