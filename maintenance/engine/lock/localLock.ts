import { appendFileSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { LockHeldError } from "../../base/lockErrors";
import { holderText, parseHolder } from "../../cluster/lockHolder";
import { isAliveHere, ownHolder } from "./lease";

/**
 * Keeps two processes of one run apart while the Lease cannot: each appends itself to a file in the run's directory, and the first one
 * that is alive has the run.
 * @returns whether all earlier processes are known to be dead; not if one ran on another machine
 * @throws LockHeldError while one is alive
 */
export function takeLocalLock(directory: string, runId: string): boolean {
    const path = join(directory, "processes");
    const own = ownHolder(runId);
    appendFileSync(path, `${holderText(own)}\n`, { mode: 0o600 });
    const lines = readFileSync(path, "utf8").split("\n");
    const earlier = lines.slice(0, lines.lastIndexOf(holderText(own)));
    const alive = earlier.find(isAliveHere);
    if (alive === undefined) return earlier.every((line) => parseHolder(line)?.machine === own.machine);
    const next = `wait until that process has finished, or stop it; if it is not quorate, delete ${path}`;
    throw new LockHeldError(alive, undefined, next);
}
