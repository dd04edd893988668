import { mkdir, mkdtemp, readdir, readlink, realpath, rename, rm, writeFile } from "node:fs/promises";
import path from "node:path";
import { isDeepStrictEqual } from "node:util";
import { ConfigError } from "../../model/configError";
import { refuseNewerFormat } from "../../model/storedFormat";
import { RefusedError } from "../base/refusedError";
import { readTextFile } from "../base/textFile";
import { isRecord } from "./apiObject";
import { parseYaml } from "./kubernetesYaml";
import type { ObjectFile } from "./objectFile";

/** Says what an export holds, and marks its folder as one. */
export const MARKER = "quorate-export.yaml";
/** What `objectFile` makes. */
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
 * Fills a folder aside and gives it its name when it is whole. An earlier export of that name is replaced,
 * and a link stays one.
 * @param marker text of `MARKER`: what is exported
 * @throws RefusedError when something else stands there
 */
export async function writeDirectoryAtomically<T>(
    { folder, marker }: { readonly folder: string; readonly marker: string },
    fill: (write: WriteObject, isReplacing: boolean) => Promise<T>,
): Promise<T> {
    const final = await linkedFolder(path.resolve(folder));
    const isReplacing = await holdsExport(final, marker);
    await mkdir(path.dirname(final), { recursive: true });
    // Nobody else reads what is in it.
    const aside = await mkdtemp(`${final}.partial-`);
    const whole = path.join(aside, "new");
    try {
        await mkdir(whole);
        await writeFile(path.join(whole, MARKER), marker);
        const result = await fill(async (file, isSecret) => {
            const target = path.join(whole, file.path);
            await mkdir(path.dirname(target), { recursive: true });
            await writeFile(target, file.text, { flag: "wx", mode: isSecret ? 0o600 : 0o666 });
        }, isReplacing);
        await exchange(whole, final, path.join(aside, "before"));
        return result;
    } finally {
        await rm(aside, { recursive: true, force: true });
    }
}

/** What a symbolic link points to, be it there or not; anything else is itself. */
async function linkedFolder(folder: string): Promise<string> {
    const missing = () =>
        readlink(folder).then(
            (target) => path.resolve(path.dirname(folder), target),
            () => folder,
        );
    return realpath(folder).catch(missing);
}

/** Whether an earlier export of the same stands there; false for an empty folder, or none. @throws RefusedError */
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

/** The old one is back when the new one cannot have its name. */
async function exchange(whole: string, final: string, before: string): Promise<void> {
    const isThere = await rename(final, before).then(
        () => true,
        (error: unknown) => {
            if ((error as NodeJS.ErrnoException).code === "ENOENT") return false;
            throw error;
        },
    );
    try {
        await rename(whole, final);
    } catch (error) {
        if (isThere) await rename(before, final);
        throw error;
    }
}

function refused(folder: string, seen: string): RefusedError {
    return new RefusedError(`export to ${folder}`, [seen], ELSEWHERE);
}
