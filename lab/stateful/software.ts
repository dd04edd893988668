import { copyFile } from "node:fs/promises";
import path from "node:path";
import { ensureArtifacts } from "../artifacts/artifact";
import { imageLayers } from "../artifacts/bundle";
import type { Artifact } from "../artifacts/catalogue";
import { dependencyDirectory } from "../artifacts/goBuild";
import { writeImageArchive } from "../artifacts/imageArchive";
import type { ImageRecipe } from "../artifacts/imageCatalogue";
import { ensureNetworkLayer, ensureSkeletonLayer } from "../artifacts/imageLayers";
import { architecture } from "../artifacts/versions";
import { ensureCached } from "../cache";
import { ensurePrograms } from "../programs";
import type { Progress } from "../progress";
import { recipeHash } from "../settings";
import { ensurePostgresLayer, postgresImage } from "./postgresImage";

const MODULE = "stateful";
const CNPG = { source: "github.com/cloudnative-pg/cloudnative-pg", version: "1.31.0" };
const LOCAL_PATH = { source: "github.com/rancher/local-path-provisioner", version: "0.0.37" };
const METALLB = { source: "go.universe.tf/metallb", version: "0.16.2" };

interface Operator extends Artifact {
    /** Its Go module. */
    readonly source: string;
    /** The file in that module that installs it. */
    readonly manifest: string;
}

/** Built only for the profile `stateful`. */
export const statefulArtifacts: readonly Operator[] = [
    {
        name: "local-path",
        ...LOCAL_PATH,
        programs: ["local-path-provisioner"],
        build: { module: MODULE, packages: [LOCAL_PATH.source] },
        manifest: "deploy/local-path-storage.yaml",
    },
    {
        name: "metallb",
        ...METALLB,
        programs: ["controller", "speaker"],
        build: { module: MODULE, packages: [`${METALLB.source}/controller`, `${METALLB.source}/speaker`] },
        manifest: "config/manifests/metallb-native.yaml",
    },
    {
        name: "cloudnative-pg",
        ...CNPG,
        programs: ["manager"],
        build: { module: MODULE, packages: [`${CNPG.source}/cmd/manager`] },
        manifest: `releases/cnpg-${CNPG.version}.yaml`,
    },
];

/** The images of those artifacts, with the names and paths that their manifests expect. */
export const statefulImages: readonly ImageRecipe[] = [
    {
        name: "local-path",
        reference: `docker.io/rancher/local-path-provisioner:v${LOCAL_PATH.version}`,
        programs: { "/usr/bin/local-path-provisioner": "local-path/local-path-provisioner" },
        entrypoint: [],
    },
    ...["controller", "speaker"].map((program) => ({
        name: `metallb-${program}`,
        reference: `quay.io/metallb/${program}:v${METALLB.version}`,
        programs: { [`/${program}`]: `metallb/${program}` },
        entrypoint: [`/${program}`],
    })),
    {
        name: "cloudnative-pg",
        reference: `ghcr.io/cloudnative-pg/cloudnative-pg:${CNPG.version}`,
        programs: {
            "/manager": "cloudnative-pg/manager",
            [`/operator/manager_${architecture}`]: "cloudnative-pg/manager",
        },
        entrypoint: ["/manager"],
    },
];

/** For local-path's helper pod, which needs only a shell. */
const busybox: ImageRecipe = {
    name: "busybox",
    reference: "docker.io/library/busybox:latest",
    programs: {},
    entrypoint: [],
};

/** Files in the cache. */
export interface StatefulSoftware {
    readonly imageArchives: readonly string[];
    readonly manifests: readonly string[];
}

/** Builds or downloads whatever the profile needs and the cache lacks. Later calls need no network. */
export async function ensureStatefulSoftware(progress: Progress): Promise<StatefulSoftware> {
    await ensurePrograms(["psql"], progress);
    const images = await layersByImage(progress);
    const archive = (directory: string, { name }: ImageRecipe): string => path.join(directory, `${name}.tar`);
    const manifest = (directory: string, { name }: Operator): string => path.join(directory, `${name}.yaml`);
    const entry = `artifacts/stateful-${recipeHash([...images], statefulArtifacts)}`;
    const cached = await ensureCached(entry, async (directory) => {
        for (const [recipe, layers] of images) await writeImageArchive(recipe, layers, archive(directory, recipe));
        for (const operator of statefulArtifacts) {
            const source = await dependencyDirectory(MODULE, operator.source);
            await copyFile(path.join(source, operator.manifest), manifest(directory, operator));
        }
    });
    return {
        imageArchives: [...images.keys()].map((recipe) => archive(cached, recipe)),
        manifests: statefulArtifacts.map((operator) => manifest(cached, operator)),
    };
}

async function layersByImage(progress: Progress): Promise<Map<ImageRecipe, string[]>> {
    const locate = await ensureArtifacts(statefulArtifacts, progress);
    const skeleton = await ensureSkeletonLayer();
    const images = new Map([
        [busybox, [skeleton, await ensureNetworkLayer(progress)]],
        [postgresImage, [skeleton, await ensurePostgresLayer(progress)]],
    ]);
    for (const recipe of statefulImages) images.set(recipe, await imageLayers(recipe, locate, progress));
    return images;
}
