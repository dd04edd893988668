import { existsSync } from "node:fs";
import { join } from "node:path";
import { versionsSchema } from "../../../model/cluster/programs";
import { ANY_VERSION, images, programs } from "../../../steps/artifacts/catalogue";
import type { Architecture } from "../../../steps/artifacts/downloads";
import { EXIT } from "../../base/exitCodes";
import type { Io } from "../../base/io";
import { bundleFiles, bundleImages, readBundleSpec } from "../../setup/bundle/bundleContents";
import { createBundle, verifyBundle } from "../../setup/bundle/bundleDirectory";
import type { FormatOptions } from "../options/commonOptions";
import { printResult } from "../printResult";

/** Options of `quorate bundle create` and `quorate bundle list`. */
export interface BundleOptions {
    readonly stack: string;
    readonly cwd: string;
    readonly arch: Architecture;
}

/** `quorate bundle create`. */
export async function runCreate(directory: string, { cwd, stack, arch }: BundleOptions, io: Io): Promise<void> {
    const report = (line: string): unknown => io.stderr.write(`quorate: ${line}\n`);
    const sha256sums = await createBundle(readBundleSpec(cwd, stack), arch, directory, report);
    io.stdout.write(`Created ${directory} for ${arch}. Copy it to every node and etcd host, and set:\n`);
    io.stdout.write(`artifacts.sha256sums: ${sha256sums}\n`);
}

/** `quorate bundle list`. */
export function runList({ cwd, stack, arch, ...output }: BundleOptions & FormatOptions, io: Io): void {
    // Ignore the configured mirror, because this list is for filling it.
    const { artifacts, ...rest } = readBundleSpec(cwd, stack);
    const { checksums, digests } = artifacts;
    const spec = { ...rest, images: [], artifacts: { source: "release", checksums, digests } } as const;
    const files = bundleFiles(spec, arch).map(({ url, mirrorPath, sha256 }) => ({ url, mirrorPath, sha256 }));
    const pulled = bundleImages(spec).map(({ source, mirrorPath }) => ({ source, mirrorPath }));
    const lines = [
        ...files.map(({ url, mirrorPath, sha256 }) => `file ${url} ${mirrorPath} ${sha256}`),
        ...pulled.map(({ source, mirrorPath }) => `image ${source} ${mirrorPath}`),
    ];
    printResult(io, output, { files, images: pulled }, () => lines.join("\n"));
}

/** `quorate bundle verify`. */
export async function runVerify(directory: string, io: Io): Promise<void> {
    // Any version works here, because the archives have the same names in all of them.
    const archives = images(versionsSchema.parse({ kubernetes: ANY_VERSION }), "control-plane");
    const required = [
        ...programs().map(({ inBundle }) => inBundle),
        // External etcd needs the binary, and stacked etcd the image.
        existsSync(join(directory, "bin/etcd")) ? "bin/etcd" : "images/etcd.tar",
        ...archives.filter(({ name }) => name !== "etcd").map(({ name }) => `images/${name}.tar`),
    ];
    const { sha256sums, problems } = await verifyBundle(directory, required);
    if (problems.length === 0)
        return void io.stdout.write(`${directory} is intact.\nartifacts.sha256sums: ${sha256sums}\n`);
    io.stderr.write(`quorate: ${directory} is incomplete or damaged; copy or create it again:\n`);
    for (const problem of problems) io.stderr.write(`  ${problem}\n`);
    io.exit(EXIT.unhealthy);
}
