import { createHash } from "node:crypto";
import { chmod, mkdir, rename, rm, writeFile } from "node:fs/promises";
import path from "node:path";
import { LabError } from "../errors";
import { run } from "../process";
import type { Detail } from "../progress";
import type { Artifact, ReleaseFile } from "./catalogue";

const probeTimeout = 4_000;
const downloadTimeout = 600_000;
const reachable = new Map<string, Promise<boolean>>();

/** Whether the project's download site is reachable. Checked once per site and process. */
export function releaseIsReachable(artifact: Artifact): Promise<boolean> {
    const [file] = artifact.release?.files ?? [];
    const url = file && "checksumUrl" in file ? file.checksumUrl : file?.url;
    if (!url) return Promise.resolve(false);
    const site = new URL(url).origin;
    const known = reachable.get(site) ?? answers(url);
    reachable.set(site, known);
    return known;
}

/** Downloads an artifact's binaries into a directory, and verifies each file. @throws LabError on a wrong checksum */
export async function downloadRelease(artifact: Artifact, directory: string, detail: Detail): Promise<void> {
    for (const file of artifact.release?.files ?? []) {
        detail(`downloading ${file.url}`);
        const [content, expected] = await Promise.all([download(file.url), expectedChecksum(file)]);
        const actual = createHash("sha256").update(content).digest("hex");
        if (actual !== expected)
            throw new LabError(`${file.url} has sha256 ${actual}; expected ${expected}; try again`);
        await unpack(file, content, directory);
    }
}

/** The checksum of a file in a published list, or the list itself when it is one bare checksum. */
export function publishedChecksum(list: string, fileName: string): string | undefined {
    const lines = list.split("\n").map((line) => line.trim().split(/\s+\*?/));
    const named = lines.find(([, name]) => name !== undefined && path.posix.basename(name) === fileName);
    const bare = lines.filter(([sum]) => sum).length === 1 && lines[0]?.length === 1 ? lines[0] : undefined;
    const [sum] = named ?? bare ?? [];
    return sum && /^[0-9a-f]{64}$/.test(sum) ? sum : undefined;
}

async function expectedChecksum(file: ReleaseFile): Promise<string> {
    if ("sha256" in file) return file.sha256;
    const list = await download(file.checksumUrl);
    const expected = publishedChecksum(list.toString("utf8"), path.posix.basename(file.url));
    if (!expected) throw new LabError(`no sha256 for ${file.url} in ${file.checksumUrl}; nothing was installed`);
    return expected;
}

async function unpack(file: ReleaseFile, content: Buffer, directory: string): Promise<void> {
    const downloaded = path.join(directory, path.posix.basename(file.url));
    await writeFile(downloaded, content);
    if (!file.members) return chmod(downloaded, 0o755);
    const unpacked = path.join(directory, ".unpacked");
    await mkdir(unpacked);
    // A conda package is a zip file around the archive.
    const isConda = downloaded.endsWith(".conda");
    if (isConda) await run("unzip", ["-q", downloaded, "-d", unpacked]);
    const archive = isConda ? path.join(unpacked, `pkg-${path.basename(downloaded, ".conda")}.tar.zst`) : downloaded;
    await run("tar", ["-xf", archive, "-C", unpacked, ...file.members]);
    for (const member of file.members) {
        await rename(path.join(unpacked, member), path.join(directory, path.basename(member)));
    }
    await rm(unpacked, { recursive: true });
    await rm(downloaded);
}

async function answers(url: string): Promise<boolean> {
    try {
        return (await fetch(url, { method: "HEAD", signal: AbortSignal.timeout(probeTimeout) })).ok;
    } catch {
        return false;
    }
}

async function download(url: string): Promise<Buffer> {
    try {
        const response = await fetch(url, { signal: AbortSignal.timeout(downloadTimeout) });
        if (response.ok) return Buffer.from(await response.arrayBuffer());
        throw new Error(`status ${response.status}`);
    } catch (error) {
        throw new LabError(
            `cannot download ${url}: ${(error as Error).message}; try again, or check the proxy settings`,
        );
    }
}
