import { closeSync, fstatSync, fsyncSync, ftruncateSync, openSync, readFileSync } from "node:fs";
import { dirname } from "node:path";
import { STORED_FORMATS } from "../../../model/storedFormat";
import { appendWhole } from "../../base/appendWhole";
import type { Clock } from "../../base/clock";
import { errorLine, LockLostError } from "../../base/errors";
import { type Journal, type JournalEntry, parseJournal } from "./journal";

/**
 * A journal in a new or existing file. Every entry is flushed to disk before the next step. Once another process has
 * written to the file, `append` throws LockLostError, so that a process that was suspended cannot overwrite that
 * progress. An entry that does not fit on the disk is an error, and leaves the file as it was.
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
    const content = readFileSync(path);
    const entries: JournalEntry[] = parseJournal(content.toString(), path);
    let bytes = content.lastIndexOf("\n") + 1;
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
            const line = `${JSON.stringify(stamped)}\n`;
            try {
                appendWhole(file, line, true);
            } catch (cause) {
                const message = `cannot write ${path}: ${errorLine(cause)}; free disk space there first`;
                return Promise.reject(new Error(message, { cause }));
            }
            bytes += Buffer.byteLength(line);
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
