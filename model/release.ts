import { z } from "zod";
import { storedText, parses } from "./storedValues";
import { Version } from "./version";

const version = storedText("a version", (text) => /^\d/.test(text) && parses(() => Version.parse(text)));
const word = storedText("a tag or a hash", (text) => /^\w[\w.-]*$/.test(text));

/**
 * Versions have no leading `v`. The two hashes cover the settings that kubelets and etcd members read only at startup.
 */
export const releaseSchema = z.object({
    kubernetes: version,
    etcd: version,
    containerd: version,
    runc: version,
    cniPlugins: version,
    pause: word,
    coredns: version,
    flannel: version,
    kubeletSettings: word,
    etcdSettings: word,
});

/** What `pulumi up` stages on a host and `quorate upgrade` activates. */
export type Release = Readonly<z.output<typeof releaseSchema>>;
export type ReleaseKey = keyof Release;

/** In the order of plans and of the file on a host. */
export const RELEASE_KEYS: readonly ReleaseKey[] = releaseSchema.keyof().options;

/** A change to one of these makes `pulumi up` stage the whole release. It applies the other keys itself when only they change. */
export const STAGED_KEYS: readonly ReleaseKey[] = RELEASE_KEYS.filter(
    (key) => !["pause", "coredns", "flannel"].includes(key),
);

/** The keys in which two releases differ. */
export function changedKeys(from: Release, to: Release): ReleaseKey[] {
    return RELEASE_KEYS.filter((key) => from[key] !== to[key]);
}

/** How many minor versions `to` is ahead of `from`; negative if it is behind, and infinite across major versions. */
export function minorDistance(from: string, to: string): number {
    const [before, after] = [Version.parse(from), Version.parse(to)];
    return after.major === before.major ? after.minor - before.minor : (after.major - before.major) * Infinity;
}

/** Compares two versions by number. */
export const isOlder = (first: string, than: string): boolean => Version.parse(first).compare(Version.parse(than)) < 0;

/** Sorts versions by number. */
export function oldestFirst(versions: readonly string[]): string[] {
    return versions.toSorted((left, right) => Version.parse(left).compare(Version.parse(right)));
}

/** The value of a key that quorate neither changes nor verifies. */
export const UNMANAGED = "0.0.0";

/** The release of a node whose Kubernetes comes from packages. */
export function packagedRelease(kubernetes: string, etcd = UNMANAGED): Release {
    return releaseSchema.parse({
        ...Object.fromEntries(RELEASE_KEYS.map((key) => [key, UNMANAGED])),
        kubernetes,
        etcd,
    });
}
