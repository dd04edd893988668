import { z } from "zod";
import { refuseNewerFormat, StoredFormatError } from "../../../model/storedFormat";
import { HOST_LOCK } from "../../../steps/restore/restoreFiles";
import { attempt } from "../../../model/attempt";
import type { NewerObjects, RestoreLock, RestoredState, StoredRestoreState } from "../../ports/restore";

const lockSchema = z.object({ id: z.string(), snapshot: z.string(), holder: z.string(), since: z.iso.datetime() });

/**
 * Serializes a host lock. Hosts compare this text byte for byte to take over or release a lock, so version 1 has no
 * `formatVersion`, and its fields keep their order.
 */
export function lockText({ id, snapshot, holder, since }: RestoreLock): string {
    return JSON.stringify({ id, snapshot, holder, since });
}

/** Parses a host lock; undefined if there is none. @throws StoredFormatError if it is newer or damaged */
export function parseLock(text: string, host: string): RestoreLock | undefined {
    if (text.trim() === "") return undefined;
    const subject = `host lock ${HOST_LOCK.file} on ${host}`;
    const stored = attempt((): unknown => JSON.parse(text));
    refuseNewerFormat("hostLock", stored, subject);
    const { data } = lockSchema.safeParse(stored);
    if (data !== undefined) return data;
    const message = "is damaged; make sure that no quorate command is running, then delete the file";
    throw new StoredFormatError(subject, "(whole)", message);
}

/** Parses the output of `SHOW_RESTORES`. @throws StoredFormatError */
export function parseStoredState(stdout: string, host: string): StoredRestoreState {
    const adopting = /^adopting (\S+)$/m.exec(stdout)?.[1];
    return {
        ...(adopting !== undefined && { adopting }),
        ...(/^drained$/m.test(stdout) && { isDrained: true }),
        ...(/^rotating$/m.test(stdout) && { isRotating: true }),
        claim: parseLock(/^claim (.*)$/m.exec(stdout)?.[1] ?? "", host),
        made: [...stdout.matchAll(/^restored (\S+)$/gm)].map(([, id = ""]) => id),
        kept: [...stdout.matchAll(/^before (\S+)$/gm)].map(([, id = ""]) => id),
    };
}

/** Parses the output of the snapshot script's `newer`. */
export function parseNewer(stdout: string): NewerObjects {
    return {
        revision: Number(/^revision (\d+)$/m.exec(stdout)?.[1]),
        now: counted(stdout, "objects"),
        newer: counted(stdout, "newer"),
    };
}

/** Reads lines `WORD COUNT KIND`. */
export function counted(stdout: string, word: string): Readonly<Record<string, number>> {
    const lines = [...stdout.matchAll(/^(\S+) (\d+) (\S+)$/gm)].filter(([, first]) => first === word);
    return Object.fromEntries(lines.map(([, , count, kind = ""]) => [kind, Number(count)]));
}

/** Reads lines `uid NAME UID`. */
export function uidsIn(stdout: string): Readonly<Record<string, string>> {
    return Object.fromEntries(
        [...stdout.matchAll(/^uid (\S+) (\S+)$/gm)].map(([, name = "", uid = ""]) => [name, uid]),
    );
}

/** Parses the output of `settleScript`. */
export function parseRestored(stdout: string): RestoredState {
    const undecryptable = /^undecryptable (.*)$/m.exec(stdout)?.[1];
    return {
        ...(undecryptable !== undefined && { undecryptable }),
        nodes: [...stdout.matchAll(/^node (\S+)$/gm)].map(([, name = ""]) => name),
        uids: uidsIn(stdout),
        watch: /^watch (.*)$/m.exec(stdout)?.[1] ?? "",
    };
}

/** Reads lines `WORD NODE REST`: the rest by node. */
export function byNode(stdout: string, word: string): ReadonlyMap<string, string> {
    const lines = [...stdout.matchAll(/^(\S+) (\S+) ?(.*)$/gm)].filter(([, first]) => first === word);
    return new Map(lines.map(([, , node = "", rest = ""]) => [node, rest]));
}
