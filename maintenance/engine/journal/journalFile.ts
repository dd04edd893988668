import { closeSync, fstatSync, fsyncSync, ftruncateSync, openSync, readFileSync, writeSync } from "node:fs";
import { dirname } from "node:path";
import { STORED_FORMATS } from "../../../model/storedFormat";
import type { Clock } from "../../base/clock";
import { LockLostError } from "../../base/lockErrors";
import { type Journal, type JournalEntry, parseJournal } from "./journal";

/**
 * A journal in a new or existing file. Every entry is flushed to disk before the next step. Once another process has
 * written to the file, `append` throws LockLostError, so that a process that was suspended cannot overwrite that
 * progress.
 */
export interface JournalFile extends Journal {
    close(): void;
}

/**
 * Opens a journal for its only writer, and truncates an incomplete last line.
 * @throws Error if the file is not a journal
 */
export function openJournalFile(path: string, clock: Clock): JournalFile {
    const file = openSync(path, "a+", 0o600);
    const text = readFileSync(path, "utf8");
    const entries: JournalEntry[] = parseJournal(text, path);
    let bytes = Buffer.byteLength(text.slice(0, text.lastIndexOf("\n") + 1));
    ftruncateSync(file, bytes);
    flushDirectory(dirname(path));
    return {
        entries,
        append(entry) {
            if (fstatSync(file).size !== bytes) {
                return Promise.reject(new LockLostError("another process has continued this run meanwhile"));
            }
            const version = entry.kind === "run" && { formatVersion: STORED_FORMATS.journal.version };
            const stamped = { time: clock.now().toISOString(), ...version, ...entry } as JournalEntry;
            bytes += writeSync(file, `${JSON.stringify(stamped)}\n`);
            fsyncSync(file);
            entries.push(stamped);
            return Promise.resolve();
        },
        close: () => closeSync(file),
    };
}

/** A new file's name is durable only after its directory is flushed. */
function flushDirectory(path: string): void {
    const folder = openSync(path, "r");
    fsyncSync(folder);
    closeSync(folder);
}

/** For a run whose progress is stored on the hosts. */
export function memoryJournal(): JournalFile {
    const entries: JournalEntry[] = [];
    return {
        entries,
        append: (entry) => Promise.resolve(void entries.push({ time: "", ...entry })),
        close: () => undefined,
    };
}
