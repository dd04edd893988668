import { cp } from "node:fs/promises";
import path from "node:path";
import { ensureArtifacts } from "../artifacts/artifact";
import { imageLayers } from "../artifacts/bundle";
import type { Artifact } from "../artifacts/catalogue";
import { dependencyDirectory } from "../artifacts/goBuild";
import { writeImageArchive } from "../artifacts/imageArchive";
import type { ImageRecipe } from "../artifacts/imageCatalogue";
import { ensureCached } from "../cache";
import type { Progress } from "../progress";
import { recipeHash } from "../settings";
import { ensureAgentLayer } from "./agentLayer";

const MODULE = "cilium";
const SOURCE = "github.com/cilium/cilium";
const VERSION = "1.20.5";

/** The package of each program. */
const PACKAGES = {
    "cilium-agent": "daemon",
    "cilium-dbg": "cilium-dbg",
    "cilium-cni": "plugins/cilium-cni",
    "cilium-mount": "tools/mount",
    "cilium-sysctlfix": "tools/sysctlfix",
    "cilium-operator-generic": "operator",
};

/** Built only for the profile `cilium`. */
export const ciliumArtifact: Artifact = {
    name: "cilium",
    version: VERSION,
    programs: Object.keys(PACKAGES),
    build: {
        module: MODULE,
        packages: Object.values(PACKAGES).map((directory) => `${SOURCE}/${directory}`),
        variables: { [`${SOURCE}/pkg/version.ciliumVersion`]: `${VERSION} lab 2026-01-01T00:00:00Z` },
    },
};

/** conda-forge's build, for amd64 only. */
export const helmArtifact: Artifact = {
    name: "helm",
    version: "4.2.0",
    programs: ["helm"],
    release: {
        files: [
            {
                url: "https://conda.anaconda.org/conda-forge/linux-64/kubernetes-helm-4.2.0-h519d9b9_0.conda",
                sha256: "3ffe57d53a8e727ac8c896efad0c2cd334bda2aa9d79332a0b63beccbbff693b",
                members: ["bin/helm"],
            },
        ],
    },
};

const inUsrBin = (...programs: readonly string[]): Record<string, string> =>
    Object.fromEntries(programs.map((program) => [`/usr/bin/${program}`, `cilium/${program}`]));

const agentImage: ImageRecipe = {
    name: "cilium",
    reference: `quay.io/cilium/cilium:v${VERSION}`,
    programs: {
        ...inUsrBin("cilium-agent", "cilium-dbg", "cilium-mount", "cilium-sysctlfix"),
        "/opt/cni/bin/cilium-cni": "cilium/cilium-cni",
    },
    entrypoint: [],
};

const operatorImage: ImageRecipe = {
    name: "cilium-operator",
    reference: `quay.io/cilium/operator-generic:v${VERSION}`,
    programs: inUsrBin("cilium-operator-generic"),
    entrypoint: [],
};

/** With the names and paths that the chart expects. */
export const ciliumImages: readonly ImageRecipe[] = [agentImage, operatorImage];

/** Paths in the cache. */
export interface CiliumSoftware {
    readonly imageArchives: readonly string[];
    readonly chart: string;
    readonly helm: string;
}

/** Builds or downloads whatever the profile needs and the cache lacks. Later calls need no network. */
export async function ensureCiliumSoftware(progress: Progress): Promise<CiliumSoftware> {
    const locate = await ensureArtifacts([helmArtifact, ciliumArtifact], progress);
    const source = (): Promise<string> => dependencyDirectory(MODULE, SOURCE);
    const tools = await ensureAgentLayer(VERSION, source, progress);
    const images = new Map([
        [agentImage, [...(await imageLayers(agentImage, locate, progress)), tools]],
        [operatorImage, await imageLayers(operatorImage, locate, progress)],
    ]);
    const archive = (directory: string, { name }: ImageRecipe): string => path.join(directory, `${name}.tar`);
    const cached = await ensureCached(`artifacts/cilium-images-${recipeHash([...images])}`, async (directory) => {
        for (const [recipe, layers] of images) await writeImageArchive(recipe, layers, archive(directory, recipe));
        const chart = path.join(await source(), "install/kubernetes/cilium");
        await cp(chart, path.join(directory, "chart"), { recursive: true });
    });
    const imageArchives = ciliumImages.map((recipe) => archive(cached, recipe));
    return { imageArchives, chart: path.join(cached, "chart"), helm: locate("helm/helm") };
}
