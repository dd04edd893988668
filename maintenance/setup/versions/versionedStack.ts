import { join } from "node:path";
import { z } from "zod";
import { isSameRegistry, parseMirror } from "../../../model/cluster/registries";
import { newClusterVersions } from "../../../steps/artifacts/newestVersions";
import { replaceFile } from "../../base/replaceFile";
import { decodeText, encodeLike, readBytes } from "../../base/textFile";
import { type BundleSpec, parseBundleSpec } from "../bundle/bundleContents";
import { readProject } from "../init/project";
import { StackFile } from "../init/stackFile";
import type { YamlEdit } from "../init/yamlEdit";
import type { Source } from "./upstream";

const STACK_FILE = { source: "stack file", maxMiB: 16, remedy: "check --stack and --cwd" };
const caSchema = z.object({ registries: z.array(z.object({ host: z.string(), ca: z.string().optional() })) });

/** The keys of `quorate:cluster` as they are written, after {@link parseBundleSpec} has accepted them. */
interface WrittenCluster {
    readonly versions: Readonly<Record<string, string | undefined>>;
    readonly artifacts?: { readonly source?: string };
}

/** A cluster's versions, and the file that declares them. */
export interface VersionedStack {
    readonly name: string;
    readonly cluster: WrittenCluster;
    readonly spec: BundleSpec;
    readonly warning?: string | undefined;
    /** Writes atomically, and returns whether the file changed. @throws Error if it was edited since it was read */
    readonly save?: (edits: readonly YamlEdit[]) => boolean;
}

/** Reads a stack's file; without a stack, the versions that `quorate init` would write. @throws ConfigError */
export function readVersionedStack(directory: string, stack: string | undefined): VersionedStack {
    if (stack === undefined) {
        const [name, cluster] = ["a new cluster", { versions: newClusterVersions() }];
        return { name, cluster, spec: parseBundleSpec(cluster, name) };
    }
    const project = readProject(directory);
    const name = project.stackFile(stack);
    const path = join(directory, name);
    const saved = readBytes(path, STACK_FILE);
    const file = new StackFile(name, decodeText(saved, path, STACK_FILE));
    const save = (edits: readonly YamlEdit[]): boolean => {
        const content = encodeLike(saved, file.withEdits(edits));
        if (!readBytes(path, STACK_FILE).equals(saved))
            throw new Error(`${name} was edited during the lookup, so nothing was written; rerun the command`);
        if (content.equals(saved)) return false;
        replaceFile(path, content);
        return true;
    };
    const cluster = file.cluster as WrittenCluster;
    return { name, cluster, spec: parseBundleSpec(cluster, name), warning: project.warning, save };
}

/**
 * Where to look releases up: by default, where the stack's hosts download them.
 * @param from `upstream`, `catalogue` or a mirror's URL
 * @returns undefined for the catalogue alone
 */
export function sourceOf({ cluster, spec }: VersionedStack, from?: string, registry?: string): Source | undefined {
    if (from === "catalogue") return undefined;
    const own = from === undefined && spec.artifacts.source === "mirror" ? spec.artifacts : undefined;
    const mirror = from === "upstream" ? undefined : (from ?? own?.url);
    const url = registry ?? (own && `https://${own.imageRegistry}`);
    if (url === undefined) return { mirror };
    const entry = caSchema
        .safeParse(cluster)
        .data?.registries.find(({ host }) => isSameRegistry(host, parseMirror(url).host));
    return { mirror, registry: { url, ca: entry?.ca } };
}
