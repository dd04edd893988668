import { type ReleaseName, labReleases } from "./artifacts/labReleases";
import { type Choice, choose, chosen, recordChoice } from "./choice";

const RELEASE: Choice<ReleaseName> = {
    kind: "release",
    options: labReleases,
    fallback: "current",
    change: { current: "upgrade" },
};

/** The release that the lab was created with or upgraded to; `current` for a lab that does not exist yet. */
export function labReleaseName(): Promise<ReleaseName> {
    return chosen(RELEASE);
}

/** Records which release the lab is created with; see {@link choose}. */
export function chooseRelease(name: string | undefined): Promise<void> {
    return choose(RELEASE, name);
}

/** Records the lab's release, even if the lab has hosts. */
export function recordRelease(name: ReleaseName): Promise<void> {
    return recordChoice(RELEASE, name);
}
