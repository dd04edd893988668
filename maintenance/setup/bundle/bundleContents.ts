import { join } from "node:path";
import { z } from "zod";
import { etcdSchema } from "../../../model/cluster/controlPlane";
import { networkSchema } from "../../../model/cluster/network";
import { artifactsSchema, bundledImageSchema, versionsSchema } from "../../../model/cluster/programs";
import { type SecurityConfig, securitySchema } from "../../../model/cluster/security";
import type { ClusterConfig } from "../../../model/clusterConfig";
import { ConfigError, type ConfigProblem } from "../../../model/configError";
import { parseConfig } from "../../../model/parseConfig";
import {
    controlPlanePrograms,
    releaseDownloads,
    releaseProblems,
    repositoryAndTag,
} from "../../../steps/artifacts/catalogue";
import { digestProblems, pinnedImages } from "../../../steps/artifacts/digests";
import { type Architecture, mirrored } from "../../../steps/artifacts/downloads";
import { readTextFile } from "../../base/textFile";
import { readProject } from "../init/project";
import { StackFile } from "../init/stackFile";

/** The settings of a stack that determine its offline bundle. */
export interface BundleSpec extends Pick<ClusterConfig, "versions" | "etcd">, SecurityConfig {
    /** The checksums and digests that the stack adds to the catalogue, and where the files and images come from. */
    readonly artifacts: Exclude<ClusterConfig["artifacts"], { source: "bundle" }>;
    readonly images: readonly { readonly name: string; readonly reference: string }[];
}

/** A download, and what the bundle takes from it. */
export interface BundleFile {
    readonly url: string;
    /** The path relative to a mirror's URL. */
    readonly mirrorPath: string;
    readonly sha256: string;
    /** By path in the bundle: the member of the archive, or "" for the download itself. */
    readonly members: Readonly<Record<string, string>>;
}

/** An image, and its archive in the bundle. */
export interface BundleImage {
    readonly reference: string;
    /** What is pulled: by digest, except for the stack's additional images. */
    readonly source: string;
    /** The path relative to a mirror's registry; undefined for the stack's additional images. */
    readonly mirrorPath?: string;
    readonly path: string;
}

/** Only these keys are read, so a bundle can be built before the rest of the stack is valid, `artifacts.sha256sums` included. */
const stackSchema = z.object({
    versions: versionsSchema,
    etcd: etcdSchema.prefault({}),
    security: securitySchema.optional(),
    metricsServer: z.boolean().optional(),
    network: z.object({ mode: networkSchema.shape.mode }).prefault({}),
    artifacts: z.looseObject({ images: z.array(bundledImageSchema).default([]) }).prefault({}),
});

/** Reads a stack's file. @throws ConfigError, also for a version without checksums or digests */
export function readBundleSpec(project: string, stack: string): BundleSpec {
    const file = join(project, readProject(project).stackFile(stack));
    const kind = { source: "stack file", maxMiB: 16, remedy: "check --stack and --cwd" };
    const cluster = new StackFile(file, readTextFile(file, kind)).cluster;
    const spec = parseBundleSpec(cluster, file);
    const problems = [...releaseProblems(spec), ...digestProblems(spec), ...spec.images.flatMap(referenceProblems)];
    if (problems.length > 0) throw new ConfigError(file, problems);
    return spec;
}

/** The keys of `quorate:cluster` that select files and images; checksums and digests may be missing. @throws ConfigError */
export function parseBundleSpec(cluster: unknown, file: string): BundleSpec {
    const { artifacts: given, ...keys } = parseConfig(stackSchema, cluster, file);
    const { images, source, checksums, digests, url, imageRegistry } = given;
    const origin = source === "mirror" ? { source, url, imageRegistry } : { source: "release" };
    const schema = z.object({ artifacts: artifactsSchema });
    const parsed = parseConfig(schema, { artifacts: { ...origin, checksums, digests } }, file);
    return { ...keys, images, artifacts: parsed.artifacts as BundleSpec["artifacts"] };
}

/** An archive keeps the reference as it is written, but kubelet looks for the complete one. */
function referenceProblems({ reference }: BundleSpec["images"][number], index: number): ConfigProblem[] {
    const isComplete = /^[^/]*[.:][^/]*\/[^:@]+:[^:@]+$/.test(reference) && !/^docker\.io\/[^/]+$/.test(reference);
    const message = `${reference} needs a registry and a tag, and no digest; write for example docker.io/library/nginx:1.27`;
    return isComplete ? [] : [{ path: `artifacts.images[${index}].reference`, message }];
}

/** The downloads of a bundle. Pure. */
export function bundleFiles(spec: BundleSpec, architecture: Architecture): BundleFile[] {
    const { artifacts, versions } = spec;
    const paths = new Map([
        ["runc", "bin/runc"],
        ...controlPlanePrograms(spec).map(({ name, inBundle }) => [name, inBundle] as const),
    ]);
    const filled = (template: string): string => template.replaceAll("$arch", architecture);
    return releaseDownloads(versions, undefined, artifacts.checksums).map(({ name, url, sha256, members }) => {
        const binaries = Object.keys(members).length === 0 ? [[name, ""] as const] : Object.entries(members);
        const taken = binaries.flatMap(([binary, member]) => {
            const path = paths.get(binary);
            return path === undefined ? [] : [[path, filled(member)] as const];
        });
        return {
            url: mirrored(filled(url), artifacts.source === "mirror" ? artifacts.url : undefined),
            mirrorPath: filled(url).replace("https://", ""),
            sha256: sha256[architecture],
            members: Object.fromEntries(taken),
        };
    });
}

/** The images of a bundle. Pure. */
export function bundleImages(spec: BundleSpec): BundleImage[] {
    const { artifacts } = spec;
    const own = pinnedImages(spec, "control-plane").map(({ name, reference, digest }) => {
        const mirrorPath = reference.replace(/^[^/]*\//, "");
        const [repository] = repositoryAndTag(
            artifacts.source === "mirror" ? `${artifacts.imageRegistry}/${mirrorPath}` : reference,
        );
        return { reference, source: `${repository}@${digest}`, mirrorPath, path: `images/${name}.tar` };
    });
    const additional = spec.images.map(({ name, reference }) => ({
        reference,
        source: reference,
        path: `images/${name}.tar`,
    }));
    return [...own, ...additional];
}
