import { optionalAddons, type SecurityConfig } from "../../model/cluster/security";
import type { ClusterConfig } from "../../model/clusterConfig";
import type { ConfigProblem } from "../../model/configError";
import {
    type Image,
    type NodeRole,
    KNOWN_DIGESTS,
    addonImages,
    filesWithoutChecksum,
    images,
    incompleteVersion,
    withoutPackageSuffix,
} from "./catalogue";

type Digests = Readonly<Record<string, string>>;
type Settings = Pick<ClusterConfig, "artifacts" | "versions"> & SecurityConfig;

/**
 * An image and the digest by which it is pulled. Without a digest it comes from a bundle, which has its own checksums.
 */
export interface PinnedImage extends Image {
    readonly digest?: string;
}

/** The system images of a node, with their digests. @throws Error naming an image whose digest is unknown */
export function pinnedImages(config: Settings, role: NodeRole): readonly PinnedImage[] {
    const { artifacts } = config;
    if (artifacts.source === "bundle") return neededImages(config, role);
    return neededImages(config, role).map((image) => {
        const digest = digestOf(image, artifacts.digests);
        if (digest === undefined)
            throw new Error(`${digestKey(image.reference)} is missing; ${lookUp(image.reference)}`);
        return { ...image, digest };
    });
}

/** Every missing digest with the command that prints it, and every digest for an image that the cluster does not run. */
export function digestProblems(config: Settings): ConfigProblem[] {
    const { artifacts, versions } = config;
    if (artifacts.source === "bundle") return [];
    const all = neededImages(config, "control-plane");
    const references = all.map(({ reference }) => reference);
    const missing = all.filter((image) => digestOf(image, artifacts.digests) === undefined);
    // Versions that also lack checksums are already reported by releaseProblems.
    const reported = filesWithoutChecksum(versions, artifacts.checksums).map(({ component }) => component);
    return [
        ...[...Map.groupBy(missing, ({ version }) => version)].flatMap(([component, itsImages]) => {
            const digests = itsImages.map(({ reference }) => ({
                path: digestKey(reference),
                message: `is missing; ${lookUp(reference)}`,
            }));
            if (!reported.includes(component)) return incompleteVersion(versions, component, digests);
            return withoutPackageSuffix(versions, component) === undefined ? digests : [];
        }),
        ...Object.keys(artifacts.digests)
            .filter((reference) => !references.includes(reference))
            .map((reference) => ({
                path: digestKey(reference),
                message: `is not an image of this cluster; write one of ${references.join(", ")}`,
            })),
    ];
}

/** The images that a node of this role runs, with those of the enabled add-ons. */
export function neededImages(config: Settings, role: NodeRole): readonly Image[] {
    const isEnabled = (image: Image) =>
        optionalAddons(config).some((addon) => addon.name === image.name && addon.isEnabled);
    return [...images(config.versions, role), ...addonImages(config.versions).filter(isEnabled)];
}

/** A configured digest overrides the catalogue's: an image that was pushed to a mirror again can have another one. */
function digestOf({ reference }: Image, given: Digests): string | undefined {
    return given[reference] ?? KNOWN_DIGESTS.get(reference);
}

function digestKey(reference: string): string {
    return `artifacts.digests["${reference}"]`;
}

function lookUp(reference: string): string {
    return `copy it from the output of: crane digest ${reference}`;
}
