import { existsSync, lstatSync, mkdtempSync, readdirSync, renameSync, rmSync } from "node:fs";
import path from "node:path";
import { isAlive } from "../base/isAlive";

// An export is built in DIR.partial-PID-RANDOM/new. Every change there is synchronous, so no signal handler exits in the middle of one.

const NEW = "new";
const BEFORE = "before";
/** What follows the directory's name. Earlier releases wrote no PID. */
const SUFFIX = /^\.partial-(?:(\d+)-)?[A-Za-z0-9]{6}$/;

/**
 * Runs `fill` with the path of a directory to create, and renames that to `final`. Nothing else remains, also if the process exits
 * meanwhile.
 */
export async function replaceFolder<T>(final: string, fill: (folder: string) => Promise<T>): Promise<T> {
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
export function discardAbandoned(final: string): void {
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
