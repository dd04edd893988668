import { existsSync, lstatSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { readdir, readlink, realpath } from "node:fs/promises";
import path from "node:path";
import { isDeepStrictEqual } from "node:util";
import { ConfigError } from "../../model/configError";
import { isRecord } from "../../model/records";
import { refuseNewerFormat } from "../../model/storedFormat";
import { RefusedError } from "../base/errors";
import { isAlive } from "../base/isAlive";
import { readTextFile } from "../base/textFile";
import { parseYaml } from "./kubernetesYaml";
import type { ObjectFile } from "./objectFile";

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

// An export is built in DIR.partial-PID-RANDOM/new. Every change there is synchronous, so no signal handler exits in the middle of one.

const NEW = "new";
const BEFORE = "before";
/** What follows the directory's name. Earlier releases wrote no PID. */
const SUFFIX = /^\.partial-(?:(\d+)-)?[A-Za-z0-9]{6}$/;

/**
 * Runs `fill` with the path of a directory to create, and renames that to `final`. Nothing else remains, also if the process exits
 * meanwhile.
 */
async function replaceFolder<T>(final: string, fill: (folder: string) => Promise<T>): Promise<T> {
    // mkdtemp makes it readable only by its owner.
    const temporary = mkdtempSync(`${final}.partial-${process.pid}-`);
    const cleanUp = () => discard(temporary, final);
    process.once("exit", cleanUp);
    try {
        const result = await fill(path.join(temporary, NEW));
        if (existsSync(final)) renameSync(final, path.join(temporary, BEFORE));
        renameSync(path.join(temporary, NEW), final);
        return result;
    } finally {
        process.off("exit", cleanUp);
        cleanUp();
    }
}

/** Cleans up after this user's exports to `final` that were killed. */
function discardAbandoned(final: string): void {
    const [parent, name] = [path.dirname(final), path.basename(final)];
    for (const entry of existsSync(parent) ? readdirSync(parent) : []) {
        const [suffix, pid] = (entry.startsWith(name) && SUFFIX.exec(entry.slice(name.length))) || [];
        // In a container, each run can have the same PID.
        if (suffix === undefined || (pid !== undefined && Number(pid) !== process.pid && isAlive(Number(pid))))
            continue;
        const temporary = path.join(parent, entry);
        const stats = lstatSync(temporary);
        const isOwn = stats.isDirectory() && stats.uid === (process.getuid?.() ?? stats.uid);
        if (isOwn && readdirSync(temporary).every((each) => [NEW, BEFORE].includes(each))) discard(temporary, final);
    }
}

/** Between the two renames, the earlier export is in there, and is moved back. */
function discard(temporary: string, final: string): void {
    const isBetween = [NEW, BEFORE].every((name) => existsSync(path.join(temporary, name))) && !existsSync(final);
    if (isBetween) renameSync(path.join(temporary, BEFORE), final);
    rmSync(temporary, { recursive: true, force: true });
}
