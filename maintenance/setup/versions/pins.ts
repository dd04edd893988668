import { versionsSchema } from "../../../model/cluster/programs";
import { artifactsOf, filesWithoutChecksum, KNOWN_DIGESTS } from "../../../steps/artifacts/catalogue";
import { neededImages } from "../../../steps/artifacts/digests";
import type { Component } from "../../../steps/artifacts/downloads";
import type { BundleSpec } from "../bundle/bundleContents";
import type { YamlEdit } from "../init/yamlEdit";
import { fetchChecksum, fetchDigest, type Source } from "./upstream";

/**
 * The edits of `quorate:cluster` that pin one version: its key, the checksums and digests that neither the catalogue nor
 * the stack has, and the removal of those of the component's other versions, which a preview would refuse.
 * @param source undefined for the catalogue alone
 * @throws Error naming a value that is unavailable
 */
export async function pinEdits(
    spec: BundleSpec,
    component: Component,
    version: string,
    source: Source | undefined,
): Promise<YamlEdit[]> {
    const { checksums = {}, digests } = spec.artifacts;
    const versions = { ...spec.versions, [component]: versionsSchema.shape[component].parse(version) };
    const files = filesWithoutChecksum(versions, checksums).filter((file) => file.component === component);
    const images = neededImages({ ...spec, versions }, "control-plane").filter(
        (image) => image.version === component && !KNOWN_DIGESTS.has(image.reference) && !(image.reference in digests),
    );
    const edits: YamlEdit[] = [
        { path: ["versions", component], value: version },
        ...removals(spec, component, version),
    ];
    if (files.length + images.length === 0) return edits;
    if (source === undefined) throw new Error(`the catalogue lacks ${version}; omit --from catalogue`);
    for (const file of files)
        edits.push({ path: ["artifacts", "checksums", file.url], value: await fetchChecksum(file, source) });
    for (const { reference } of images)
        edits.push({ path: ["artifacts", "digests", reference], value: await fetchDigest(reference, source) });
    return edits;
}

function removals({ artifacts }: BundleSpec, component: Component, version: string): YamlEdit[] {
    const { files, images } = artifactsOf(component, version);
    const used = [...files.map(({ url }) => url), ...images.map(({ reference }) => reference)];
    const unversioned = (key: string): string => key.replace(/\d+(\.\d+)+(-(alpha|beta|rc)\.\d+)?/g, "");
    return (["checksums", "digests"] as const).flatMap((section) =>
        Object.keys(artifacts[section] ?? {})
            .filter((key) => !used.includes(key) && used.map(unversioned).includes(unversioned(key)))
            .map((key) => ({ path: ["artifacts", section, key] })),
    );
}

/** The edits, followed by the removal of `artifacts.checksums` and `artifacts.digests` if they leave them empty. */
export function withoutEmptySections({ artifacts }: BundleSpec, edits: readonly YamlEdit[]): YamlEdit[] {
    const emptied = (["checksums", "digests"] as const).filter((section) => {
        const own = edits.filter(({ path }) => path[1] === section);
        const count = Object.keys(artifacts[section] ?? {}).length;
        return count > 0 && own.length === count && own.every(({ value }) => value === undefined);
    });
    return [...edits, ...emptied.map((section) => ({ path: ["artifacts", section] }))];
}
