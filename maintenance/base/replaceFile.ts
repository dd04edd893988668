import { randomUUID } from "node:crypto";
import * as fs from "node:fs";
import { dirname, resolve } from "node:path";
import { ConfigError } from "../../model/configError";

/**
 * Writes a user's file atomically: after a crash it has the old content or the new. Follows symbolic links, and keeps the owner.
 * Not write-file-atomic or atomically: both take a short write, as on a full disk, for a complete one.
 * @param mode of the result; by default that of the existing file
 * @throws Error for a file that is read-only or not a regular file
 */
export function replaceFile(path: string, content: string | Buffer, mode?: number): void {
    const before = fs.statSync(path, { throwIfNoEntry: false });
    if (before?.isFile() === false) throw new Error(`${path} is not a regular file`);
    if (before !== undefined) fs.accessSync(path, fs.constants.W_OK);
    const target = linkTarget(path);
    const temporary = `${target}.${randomUUID()}.tmp`;
    const wanted = mode ?? before?.mode;
    const descriptor = fs.openSync(temporary, "wx", wanted);
    try {
        if (wanted !== undefined) fs.fchmodSync(descriptor, wanted);
        if (before !== undefined && process.getuid?.() === 0) fs.fchownSync(descriptor, before.uid, before.gid);
        fs.writeFileSync(descriptor, content);
        fs.fsyncSync(descriptor);
        fs.renameSync(temporary, target);
    } finally {
        fs.closeSync(descriptor);
        fs.rmSync(temporary, { force: true });
    }
}

/** Checks before long work that {@link replaceFile} could write this file. @throws ConfigError naming the option */
export function refuseUnwritable(path: string, option: string): void {
    try {
        const before = fs.statSync(path, { throwIfNoEntry: false });
        if (path === "" || before?.isFile() === false) throw new Error("it is not a regular file");
        for (const each of [dirname(linkTarget(path)), ...(before ? [path] : [])])
            fs.accessSync(each, fs.constants.W_OK);
    } catch (error) {
        const message = `cannot be written: ${(error as Error).message}; choose a file in a writable directory`;
        throw new ConfigError("command line", [{ path: `${option} ${path}`, message }]);
    }
}

/** Follows symbolic links, even to a target that does not exist yet. */
function linkTarget(path: string): string {
    if (fs.lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() !== true) return path;
    return linkTarget(resolve(fs.realpathSync(dirname(path)), fs.readlinkSync(path)));
}
