import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { readdir, readlink, realpath } from "node:fs/promises";
import path from "node:path";
import { isDeepStrictEqual } from "node:util";
import { ConfigError } from "../../model/configError";
import { isRecord } from "../../model/records";
import { refuseNewerFormat } from "../../model/storedFormat";
import { RefusedError } from "../base/errors";
import { readTextFile } from "../base/textFile";
import { parseYaml } from "./kubernetesYaml";
import type { ObjectFile } from "./objectFile";
import { discardAbandoned, replaceFolder } from "./partialFolder";

/** The file that marks a directory as an export, and records the export's options. */
export const MARKER = "quorate-export.yaml";
/** Matches the paths that `objectFile` produces. */
const OBJECT = /^[^./][^/]*\/[^/]+\/[^/]+\.yaml$/;
const ELSEWHERE = "nothing was written; export to another directory";

/** The options of the export that a `MARKER` file describes. @throws ConfigError if this release cannot read that export */
export function readMarker(file: string): unknown {
    const text = readTextFile(file, { source: "file", maxMiB: 1 });
    let marker: unknown;
    try {
        marker = parseMarker(text);
    } catch (error) {
        throw new ConfigError("export", [{ path: file, message: (error as Error).message }]);
    }
    refuseNewerFormat("export", marker, file);
    return marker;
}

function parseMarker(text: string): unknown {
    const value = parseYaml(text, () => undefined)[0]?.value ?? {};
    return isRecord(value) ? { ...value, formatVersion: String(value["formatVersion"] ?? 1) } : value;
}

/** Writes one file. @param isSecret whether only its owner may read it */
export type WriteObject = (file: ObjectFile, isSecret: boolean) => Promise<void>;

/**
 * Fills a temporary directory, and renames it into place once it is complete. Replaces an earlier export, and keeps a
 * symbolic link. Secrets stay in memory until the end, so that even SIGKILL during the requests leaves none on the disk.
 * @param marker the content of `MARKER`
 * @throws RefusedError if the path holds anything else
 */
export async function writeDirectoryAtomically<T>(
    { folder, marker }: { readonly folder: string; readonly marker: string },
    fill: (write: WriteObject, isReplacing: boolean) => Promise<T>,
): Promise<T> {
    const final = await linkedFolder(path.resolve(folder));
    discardAbandoned(final);
    const isReplacing = await holdsExport(final, marker);
    mkdirSync(path.dirname(final), { recursive: true });
    return replaceFolder(final, async (complete) => {
        const write = (file: Pick<ObjectFile, "path" | "text">, mode: number) => {
            const target = path.join(complete, file.path);
            mkdirSync(path.dirname(target), { recursive: true });
            writeFileSync(target, file.text, { flag: "wx", mode });
        };
        write({ path: MARKER, text: marker }, 0o666);
        const secrets: ObjectFile[] = [];
        const result = await fill(
            async (file, isSecret) => void (isSecret ? secrets.push(file) : write(file, 0o666)),
            isReplacing,
        );
        // An export on another machine takes this one for abandoned.
        if (!existsSync(path.join(complete, MARKER)))
            throw new Error(`${complete} was deleted meanwhile; export again`);
        for (const file of secrets) write(file, 0o600);
        return result;
    });
}

/** The target of a symbolic link, even if it does not exist. Any other path is returned unchanged. */
async function linkedFolder(folder: string): Promise<string> {
    const missing = () =>
        readlink(folder).then(
            (target) => path.resolve(path.dirname(folder), target),
            () => folder,
        );
    return realpath(folder).catch(missing);
}

/**
 * Whether the directory holds an earlier export with the same options; false if it is empty or missing. @throws
 * RefusedError
 */
async function holdsExport(final: string, marker: string): Promise<boolean> {
    const entries = await readdir(final, { recursive: true, withFileTypes: true }).catch((error: unknown) => {
        if ((error as NodeJS.ErrnoException).code === "ENOENT") return [];
        throw error;
    });
    if (entries.length === 0) return false;
    const files = entries
        .filter((entry) => !entry.isDirectory())
        .map((entry) => path.relative(final, path.join(entry.parentPath, entry.name)).replaceAll(path.sep, "/"));
    const strange = files.find((file) => file !== MARKER && !OBJECT.test(file));
    if (!files.includes(MARKER)) throw refused(final, `the directory is not empty and has no ${MARKER}`);
    const earlier = readMarker(path.join(final, MARKER));
    if (strange !== undefined) throw refused(final, `${strange} is not part of an export and would be deleted`);
    if (isDeepStrictEqual(earlier, parseMarker(marker))) return true;
    throw refused(final, `the directory contains an export with other options, which are listed in ${MARKER}`);
}

function refused(folder: string, seen: string): RefusedError {
    return new RefusedError(`export to ${folder}`, [seen], ELSEWHERE);
}
