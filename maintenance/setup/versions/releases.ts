import { versionsSchema } from "../../../model/cluster/programs";
import { minimumVersions } from "../../../model/clusterRules";
import { artifactsOf, type ComponentArtifacts } from "../../../steps/artifacts/catalogue";
import type { Component } from "../../../steps/artifacts/downloads";
import { minorOf, newestInCatalogue, patchOf } from "../../../steps/artifacts/newestVersions";
import { LookupError } from "./lookupError";
import { fetchChecksum, fetchDigest, type Source } from "./upstream";

/** How many patch numbers in a row may be absent: projects skip a few, and mirrors skip many. */
const LOOKAHEAD = 10;
/** The highest patch number to try. It ends the search if a server responds to every version. */
const MAX_PATCH = 200;

/** What a release needs. @throws Error for a prerelease, a partial version, or a version that quorate refuses */
export function checkedArtifacts(component: Component, version: string): ComponentArtifacts {
    const isRelease = component === "pause" ? /^\d+\.\d+(\.\d+)?$/.test(version) : /^v?[\d.]+$/.test(version);
    if (!isRelease || !versionsSchema.shape[component].safeParse(version).success) {
        const example = component === "pause" ? "3.10.2" : "v1.36.3";
        throw new Error(`${JSON.stringify(version)} is not the version of a final release; write it like ${example}`);
    }
    const needed = artifactsOf(component, version);
    const problems = minimumVersions({ versions: needed.versions, artifacts: { source: "release", digests: {} } });
    const tooOld = problems.find((problem) => problem.path === `versions.${component}`);
    if (tooOld !== undefined) throw new Error(tooOld.message);
    return needed;
}

/**
 * The newest patch release of a version's minor version: the version itself, the catalogue's, or a newer one whose
 * checksums and images are all at the source. It tries patch numbers, because a mirror has no list of releases.
 * @param version for example `v1.36.3`, or `1.37` for any of its releases
 * @param source undefined for the catalogue alone
 * @throws Error if the source fails, or has no release of that minor version
 */
export async function newestPatch(component: Component, version: string, source: Source | undefined): Promise<string> {
    const minor = minorOf(version);
    const named = (patch: number): string =>
        component === "pause" ? `${minor}.${patch}`.replace(/\.0$/, "") : `v${minor}.${patch}`;
    const known = Math.max(patchOf(version), patchOf(newestInCatalogue(component, minor) ?? minor));
    if (source === undefined) return named(known);
    let found: number | undefined;
    let firstMissing: string | undefined;
    for (let patch = patchOf(version); patch <= Math.max(known, found ?? 0) + LOOKAHEAD; patch++) {
        if (patch > MAX_PATCH)
            throw new LookupError(`the source claims to have every patch release of ${minor}`, "unexpected");
        const missing = await missingArtifact(artifactsOf(component, named(patch)), source);
        if (missing === undefined) found = patch;
        firstMissing ??= missing;
    }
    // Fail if not even the current release is there. Otherwise a wrong URL would look like a cluster that is up to
    // date.
    if (found === undefined) {
        throw new LookupError(
            `the source lacks checksum files or images for ${version} and for every later patch release (${firstMissing})`,
            "absent",
        );
    }
    return named(Math.max(known, found));
}

/** The URL and status of the first checksum file or image that the source lacks, if any. */
async function missingArtifact({ files, images }: ComponentArtifacts, source: Source): Promise<string | undefined> {
    try {
        for (const file of files) await fetchChecksum(file, source);
        for (const { reference } of images) await fetchDigest(reference, source);
        return undefined;
    } catch (error) {
        if (error instanceof LookupError && error.kind === "absent") return error.message;
        throw error;
    }
}
