import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { createReadStream, existsSync } from "node:fs";
import { chmod, copyFile, mkdir, rename, rm, writeFile } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { pipeline } from "node:stream/promises";
import { promisify } from "node:util";
import type { Architecture } from "../../../steps/artifacts/downloads";
import { RefusedError } from "../../base/errors";
import { readBytes } from "../../base/textFile";
import { type BundleFile, bundleFiles, bundleImages, type BundleSpec } from "./bundleContents";

const SUMS = "SHA256SUMS";
/** The external tools. They follow the machine's settings for proxies, CAs and registry logins. */
const TOOLS = ["curl", "tar", "skopeo"];

/**
 * Downloads and verifies a bundle next to `directory`, and gives it that name once it is complete. A rerun after an interruption keeps the
 * verified downloads.
 * @returns the checksum of its SHA256SUMS
 * @throws RefusedError if the directory exists or a tool is missing
 */
export async function createBundle(
    spec: BundleSpec,
    architecture: Architecture,
    directory: string,
    report: (line: string) => void,
): Promise<string> {
    await refuseUnlessPossible(directory);
    const work = `${resolve(directory)}.partial`;
    const bundle = join(work, "bundle");
    await rm(bundle, { recursive: true, force: true });
    for (const name of ["bin", "cni", "images"]) await mkdir(join(bundle, name), { recursive: true });
    const [files, images] = [bundleFiles(spec, architecture), bundleImages(spec)];
    for (const file of files) {
        report(`downloading ${file.url}`);
        await place(file, await download(file, work), bundle);
    }
    for (const { source, reference, path } of images) {
        report(`pulling ${source}`);
        const platform = ["--override-os", "linux", "--override-arch", architecture];
        // The archive's path is relative, because skopeo would cut it at a colon.
        const copy = [
            "copy",
            "--quiet",
            "--retry-times",
            "3",
            `docker://${source}`,
            `oci-archive:${path}:${reference}`,
        ];
        await tool(`cannot pull ${source}`, "skopeo", [...platform, ...copy], bundle);
    }
    const lines: string[] = [];
    const paths = [...files.flatMap(({ members }) => Object.keys(members)), ...images.map(({ path }) => path)];
    for (const path of paths.sort()) lines.push(`${await sha256Of(join(bundle, path))}  ${path}\n`);
    await writeFile(join(bundle, SUMS), lines.join(""));
    await rename(bundle, resolve(directory));
    await rm(work, { recursive: true });
    return sha256Of(join(directory, SUMS));
}

async function refuseUnlessPossible(directory: string): Promise<void> {
    if (existsSync(directory)) throw new RefusedError("bundle", [`${directory} exists`], "name a new directory");
    const missing: string[] = [];
    for (const name of TOOLS) await promisify(execFile)(name, ["--version"]).catch(() => missing.push(name));
    if (missing.length > 0)
        throw new RefusedError("bundle", [`not installed: ${missing.join(", ")}`], "install what is missing");
}

async function download({ url, sha256 }: BundleFile, work: string): Promise<string> {
    const file = join(work, sha256);
    if (existsSync(file) && (await sha256Of(file)) === sha256) return file;
    const retryOptions = ["--retry", "3", "--connect-timeout", "15", "--speed-limit", "1000", "--speed-time", "60"];
    await tool(`cannot download ${url}`, "curl", ["-fsSL", ...retryOptions, "--output", file, url]);
    const found = await sha256Of(file);
    if (found !== sha256) throw new Error(`${url} has sha256 ${found}, expected ${sha256}; no bundle was created`);
    return file;
}

async function place({ url, members }: BundleFile, downloaded: string, bundle: string): Promise<void> {
    const unpacked = join(dirname(downloaded), "unpacked");
    const inArchive = Object.values(members).filter((member) => member !== "");
    await mkdir(unpacked, { recursive: true });
    if (inArchive.length > 0)
        await tool(`cannot unpack ${url}`, "tar", ["-xzf", downloaded, "-C", unpacked, ...inArchive]);
    for (const [path, member] of Object.entries(members)) {
        await copyFile(member === "" ? downloaded : join(unpacked, member), join(bundle, path));
        await chmod(join(bundle, path), 0o755);
    }
    await rm(unpacked, { recursive: true });
}

async function tool(failure: string, name: string, args: readonly string[], cwd?: string): Promise<void> {
    await promisify(execFile)(name, args, { cwd }).catch((error: Error & { readonly stderr?: string }) => {
        throw new Error(`${failure}: ${error.stderr?.trim().split("\n").at(-1) || error.message}`);
    });
}

/** What `verifyBundle` has found. */
export interface BundleVerdict {
    /** The checksum of SHA256SUMS: the value for `artifacts.sha256sums`. */
    readonly sha256sums: string;
    readonly problems: readonly string[];
}

/** Compares every file with SHA256SUMS, and checks that the bundle has what every cluster needs. @throws ConfigError without SHA256SUMS */
export async function verifyBundle(directory: string, required: readonly string[]): Promise<BundleVerdict> {
    // Read as hosts read it: a byte order mark or a CR makes a line invalid there.
    const sums = readBytes(join(directory, SUMS), {
        source: "bundle",
        maxMiB: 1,
        remedy: "give the directory of a bundle",
    });
    const lines = sums.toString().split("\n");
    const problems: string[] = [];
    const listed = new Set<string>();
    for (const [index, line] of lines.entries()) {
        if (line === "") continue;
        const [, expected, path] = /^([0-9a-f]{64}) [ *]((?:[\w-][\w.-]*\/)*[\w-][\w.-]*)$/.exec(line) ?? [];
        if (path === undefined) {
            problems.push(`line ${index + 1} of ${SUMS} is not "CHECKSUM  bin/NAME" with an LF line ending`);
            continue;
        }
        listed.add(path);
        const found = await sha256Of(join(directory, path)).catch(() => undefined);
        if (found !== expected)
            problems.push(`${path} ${found === undefined ? "is missing or unreadable" : "is damaged"}`);
    }
    problems.push(...required.filter((path) => !listed.has(path)).map((path) => `${SUMS} does not list ${path}`));
    return { sha256sums: createHash("sha256").update(sums).digest("hex"), problems };
}

async function sha256Of(file: string): Promise<string> {
    const hash = createHash("sha256");
    await pipeline(createReadStream(file), hash);
    return hash.digest("hex");
}
