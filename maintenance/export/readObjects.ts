import { existsSync } from "node:fs";
import { readdir, stat } from "node:fs/promises";
import path from "node:path";
import { ConfigError, type ConfigProblem } from "../../model/configError";
import { readBytes, readTextFile } from "../base/textFile";
import { oneLine } from "../base/printable";
import type { ApiObject } from "./apiObject";
import { MARKER, readMarker } from "./exportFolder";
import { type Leniency, NotAManifestError, parseManifests } from "./parseManifests";

const MANIFEST = { source: "manifest", maxMiB: 32, remedy: "give the path of a manifest or a directory" };
const MAX_PROBLEMS = 20;
/** The command that renders a directory with this file. */
const RENDERERS = new Map([
    ["Chart.yaml", "helm template"],
    ["kustomization.yaml", "kubectl kustomize"],
]);

type Warn = (message: string) => void;

/**
 * The objects in a file, in standard input (`-`), or in the YAML and JSON files of a directory tree, ordered by path.
 * @param warn called for each manifest-like file or directory that is skipped, and for duplicate keys
 * @throws ConfigError with each file that is not a valid manifest
 */
export async function readObjects(
    source: string,
    warn: Warn = () => undefined,
    leniency: Leniency = {},
): Promise<readonly ApiObject[]> {
    if (/^https?:\/\//.test(source))
        throw new ConfigError("command line", [{ path: "URL", message: "not supported; download the manifest first" }]);
    const isTree = source !== "-" && (await isDirectory(source));
    if (source !== "-") checkEnclosingExport(source);
    const problems: ConfigProblem[] = [];
    const objects: (readonly ApiObject[])[] = [];
    for (const file of isTree ? await manifestFiles(source, warn) : [source]) {
        const name = isTree ? path.relative(source, file) : file;
        try {
            const text = readTextFile(file, MANIFEST);
            objects.push(parseManifests(text, (message) => warn(`${file}: ${message}`), leniency));
        } catch (error) {
            const message = (error instanceof ConfigError ? error.problems[0] : (error as Error))?.message ?? "";
            if (isTree && isForeign(file, error)) warn(`skipped ${file}: ${message}`);
            else problems.push({ path: oneLine(name), message: oneLine(message) });
        }
    }
    if (problems.length === 0) return objects.flat();
    const unrendered = problems.flatMap(({ path: file }) => {
        const renderer = RENDERERS.get(path.basename(file));
        return renderer === undefined ? [] : { path: file, message: `use the output of \`${renderer}\` instead` };
    });
    if (unrendered.length > 0) throw new ConfigError(source, unrendered);
    const more = problems.splice(MAX_PROBLEMS).length;
    if (more > 0) problems.push({ path: "...", message: `${more} more files are not valid manifests` });
    throw new ConfigError(source === "-" ? "standard input" : source, problems);
}

/** Repositories have files such as package.json and .gitlab-ci.yml next to their manifests. */
function isForeign(file: string, error: unknown): boolean {
    if (path.basename(file).startsWith(".")) return true;
    if (!/\.json$/i.test(file)) return false;
    if (error instanceof NotAManifestError) return true;
    try {
        // In any encoding: UTF-16 has a zero byte next to each of these letters.
        const text = readBytes(file, MANIFEST).toString("latin1").replaceAll("\0", "");
        return !text.includes('"apiVersion"') || !text.includes('"kind"');
    } catch {
        return true;
    }
}

/** A file or subdirectory of an export has the format of that export. Objects are three levels below its root. */
function checkEnclosingExport(source: string): void {
    const markers = ["..", "../..", "../../.."].map((up) => path.resolve(source, up, MARKER));
    const nearest = existsSync(path.join(source, MARKER)) ? undefined : markers.find((marker) => existsSync(marker));
    if (nearest !== undefined) readMarker(nearest);
}

async function manifestFiles(directory: string, warn: Warn): Promise<readonly string[]> {
    const entries = await readdir(directory, { withFileTypes: true }).catch((error: Error) => {
        throw new ConfigError("command line", [{ path: directory, message: `cannot be read: ${error.message}` }]);
    });
    const files: (readonly string[])[] = [];
    for (const entry of entries.toSorted((one, other) => (one.name < other.name ? -1 : 1))) {
        const file = path.join(directory, entry.name);
        if (entry.name === MARKER) readMarker(file);
        else if (entry.isDirectory()) {
            if (!entry.name.startsWith(".")) files.push(await manifestFiles(file, warn));
            else if (entry.name !== ".git") warn(`skipped ${file}: hidden directory`);
        } else if (entry.isSymbolicLink() && (await isDirectory(file))) warn(`skipped ${file}: link to a directory`);
        else if (/\.(ya?ml|json)$/i.test(entry.name) && (entry.isFile() || entry.isSymbolicLink())) files.push([file]);
    }
    return files.flat();
}

async function isDirectory(file: string): Promise<boolean> {
    return (await stat(file).catch(() => undefined))?.isDirectory() === true;
}
