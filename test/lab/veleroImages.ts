import { readdirSync } from "node:fs";
import path from "node:path";
import { ensureArtifacts } from "../../lab/artifacts/artifact";
import { imageLayers } from "../../lab/artifacts/bundle";
import type { Artifact } from "../../lab/artifacts/catalogue";
import { writeImageArchive } from "../../lab/artifacts/imageArchive";
import type { ImageRecipe } from "../../lab/artifacts/imageCatalogue";
import { ensureCached } from "../../lab/cache";
import { Progress } from "../../lab/progress";
import { recipeHash } from "../../lab/settings";
import type { HostsLab } from "./hostsLab";

const VERSION = "1.18.3";
const PLUGIN_VERSION = "1.14.3";
const MODULE = "github.com/vmware-tanzu/velero";

/** These images take long to build and only tests need them, so they are not among the lab's artifacts. */
export const veleroArtifacts: readonly Artifact[] = [
    {
        name: "velero",
        version: VERSION,
        programs: ["velero", "velero-restore-helper"],
        build: {
            module: "velero",
            packages: [`${MODULE}/cmd/velero`, `${MODULE}/cmd/velero-restore-helper`],
            variables: { [`${MODULE}/pkg/buildinfo.Version`]: `v${VERSION}` },
        },
    },
    {
        name: "velero-plugin-for-aws",
        version: PLUGIN_VERSION,
        programs: ["velero-plugin-for-aws", "cp-plugin"],
        build: {
            module: "velero",
            packages: [`${MODULE}-plugin-for-aws/velero-plugin-for-aws`, `${MODULE}-plugin-for-aws/hack/cp-plugin`],
        },
    },
];

/** Same names, paths and entry points as those that the project publishes. */
export const veleroImages: readonly ImageRecipe[] = [
    {
        name: "velero",
        reference: `docker.io/velero/velero:v${VERSION}`,
        programs: { "/velero": "velero/velero", "/velero-restore-helper": "velero/velero-restore-helper" },
        entrypoint: ["/velero"],
    },
    {
        name: "velero-plugin-for-aws",
        reference: `docker.io/velero/velero-plugin-for-aws:v${PLUGIN_VERSION}`,
        programs: {
            "/plugins/velero-plugin-for-aws": "velero-plugin-for-aws/velero-plugin-for-aws",
            "/bin/cp-plugin": "velero-plugin-for-aws/cp-plugin",
        },
        entrypoint: ["/bin/cp-plugin", "/plugins/velero-plugin-for-aws", "/target/velero-plugin-for-aws"],
    },
];

/** The paths of the Velero build. */
export interface BuiltVelero {
    /** The Velero CLI. */
    readonly program: string;
    /** A directory with an archive of each image. */
    readonly archives: string;
}

/** Builds Velero if the cache lacks it. */
export async function ensureVelero(): Promise<BuiltVelero> {
    const progress = new Progress();
    const locate = await ensureArtifacts(veleroArtifacts, progress);
    const programs = veleroImages.flatMap((recipe) => Object.values(recipe.programs).map(locate));
    const archives = await ensureCached(
        `artifacts/velero-images-${recipeHash(programs, veleroImages)}`,
        async (directory) => {
            for (const recipe of veleroImages) {
                const layers = await imageLayers(recipe, locate, progress);
                await writeImageArchive(recipe, layers, path.join(directory, `${recipe.name}.tar`));
            }
        },
    );
    return { program: locate("velero/velero"), archives };
}

/** Imports Velero's images on hosts, which cannot reach a registry. */
export async function importVeleroImages(
    lab: HostsLab,
    { archives }: BuiltVelero,
    hosts: readonly string[],
): Promise<void> {
    for (const archive of readdirSync(archives)) {
        for (const host of hosts) await lab.importImage(host, path.join(archives, archive));
    }
}
