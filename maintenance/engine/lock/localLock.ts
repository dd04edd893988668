import { readFileSync } from "node:fs";
import { join } from "node:path";
import { appendWholeTo } from "../../base/appendWhole";
import { LockHeldError } from "../../base/errors";
import { holderText, parseHolder } from "../../ports/lockHolder";
import { isAliveHere, ownHolder } from "./lease";

/**
 * Mutual exclusion between two processes of one run, for when the API and its Lease are down. Each process appends its
 * identity to a file in the run's directory, and the first live one in that file wins.
 * @returns whether all earlier processes are known to be dead; false if one ran on another machine
 * @throws LockHeldError if one is alive
 */
export function takeLocalLock(directory: string, runId: string): boolean {
    const path = join(directory, "processes");
    const own = ownHolder(runId);
    appendWholeTo(path, `${holderText(own)}\n`, 0o600);
    const lines = readFileSync(path, "utf8").split("\n");
    const earlier = lines.slice(0, lines.lastIndexOf(holderText(own)));
    const alive = earlier.find(isAliveHere);
    if (alive === undefined) return earlier.every((line) => parseHolder(line)?.machine === own.machine);
    const next = `wait until that process has finished, or stop it; if it is not quorate, delete ${path}`;
    throw new LockHeldError(alive, undefined, next);
}
