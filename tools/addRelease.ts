import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { Argument, Command } from "commander";
import * as semver from "semver";
import { checkedArtifacts } from "../maintenance/setup/versions/releases";
import { fetchChecksum, fetchDigest } from "../maintenance/setup/versions/upstream";
import { versionsSchema } from "../model/cluster/programs";
import { type ChecksumTable, type DigestTable, repositoryAndTag } from "../steps/artifacts/catalogue";
import type { Component } from "../steps/artifacts/downloads";

/** Where `addRelease` reads and writes. */
export interface AddOptions {
    /** Contains `releases.json` and `imageDigests.json`. */
    readonly directory: string;
    /** Serves `https://HOST/PATH` as `MIRROR/HOST/PATH`, for registries too. */
    readonly mirror?: string;
}

/** One value of a release, and its place in the catalogue. */
interface Entry {
    readonly title: string;
    readonly row: Partial<Record<string, string>>;
    readonly key: string;
    readonly fetched: Promise<string>;
}

/**
 * Adds every checksum and digest of one version to the catalogue, and never replaces a value.
 * @returns one line for each value
 * @throws Error with every value that is unavailable or contradicts the catalogue; the files are then unchanged
 */
export async function addRelease(component: Component, version: string, options: AddOptions): Promise<string[]> {
    const { directory, mirror } = options;
    const { files, images } = checkedArtifacts(component, version);
    const checksumFile = path.join(directory, "releases.json");
    const digestFile = path.join(directory, "imageDigests.json");
    const checksums = JSON.parse(readFileSync(checksumFile, "utf8")) as ChecksumTable;
    const digests = JSON.parse(readFileSync(digestFile, "utf8")) as DigestTable;
    const lines = await fill([
        ...files.map((file) => ({
            title: file.url,
            row: ((checksums[file.name] ??= {})[file.version] ??= {}),
            key: file.architecture,
            fetched: fetchChecksum(file, { mirror }),
        })),
        ...images.map(({ reference }) => {
            const [repository, tag] = repositoryAndTag(reference);
            const row = (digests[repository] ??= {});
            return { title: reference, row, key: tag, fetched: fetchDigest(reference, { mirror }) };
        }),
    ]);
    writeTable(checksumFile, checksums);
    writeTable(digestFile, digests);
    return lines;
}

async function fill(entries: readonly Entry[]): Promise<string[]> {
    await Promise.allSettled(entries.map(({ fetched }) => fetched));
    const lines: string[] = [];
    const failures: string[] = [];
    for (const { title, row, key, fetched } of entries) {
        try {
            const [known, value] = [row[key], await fetched];
            if (known !== undefined && known !== value) {
                throw new Error(`${title}: upstream has ${value}, but the catalogue has ${known}`);
            }
            row[key] = value;
            lines.push(`${known === undefined ? "added   " : "verified"} ${value} ${title}`);
        } catch (error) {
            failures.push((error as Error).message);
        }
    }
    if (failures.length > 0) throw new Error(["the catalogue is unchanged:", ...new Set(failures)].join("\n  "));
    return lines;
}

function writeTable(file: string, table: ChecksumTable | DigestTable): void {
    const sorted = Object.entries<object>(table).map(([name, byVersion]) => [name, newestFirst(byVersion)]);
    writeFileSync(file, `${JSON.stringify(Object.fromEntries(sorted), undefined, 4)}\n`);
}

function newestFirst(byVersion: object): object {
    const number = (version: string) => semver.coerce(version) ?? "0.0.0";
    return Object.fromEntries(Object.entries(byVersion).sort(([a], [b]) => semver.rcompare(number(a), number(b))));
}

if (require.main === module) {
    new Command("npm run catalogue:add --")
        .description("Adds a release to the catalogue, with its upstream checksums and image digests.")
        .addArgument(new Argument("<component>", "a key of versions").choices(Object.keys(versionsSchema.shape)))
        .argument("<version>", "for example v1.36.5")
        .option("--mirror <url>", "read https://HOST/PATH from URL/HOST/PATH (default: the upstream sites)")
        .option("--directory <path>", "the catalogue's directory", path.join(__dirname, "../steps/artifacts"))
        .action(async (component: Component, version: string, options: AddOptions) => {
            console.log((await addRelease(component, version, options)).join("\n"));
        })
        .parseAsync()
        .catch((error: unknown) => {
            console.error(`error: ${(error as Error).message}`);
            process.exitCode = 1;
        });
}
