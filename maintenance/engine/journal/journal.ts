import { z } from "zod";
import { refuseNewerFormat } from "../../../model/storedFormat";
import { attempt } from "../../../model/attempt";

const time = z.string();
const host = z.string();

const entrySchema = z.discriminatedUnion("kind", [
    /** The first entry. The format of `plan` and `settings` depends on the action. */
    z.object({
        kind: z.literal("run"),
        time,
        formatVersion: z.number().optional(),
        runId: z.string(),
        action: z.string(),
        cluster: z.string(),
        plan: z.unknown(),
        settings: z.unknown(),
    }),
    z.object({
        kind: z.literal("phase"),
        time,
        host,
        phase: z.string(),
        state: z.enum(["started", "finished", "failed", "undone"]),
        detail: z.string().optional(),
    }),
    /** A value that a phase needs again after a crash. */
    z.object({ kind: z.literal("note"), time, host, key: z.string(), value: z.string() }),
    /** `away`: in progress, and can be rolled back. `back`: past the point of no return. The other states are final. */
    z.object({
        kind: z.literal("host"),
        time,
        host,
        state: z.enum(["away", "back", "done", "put-back", "skipped"]),
        detail: z.string().optional(),
    }),
    /** The last entry, unless the run was killed. A `stopped` run can be resumed. */
    z.object({
        kind: z.literal("end"),
        time,
        outcome: z.enum(["finished", "aborted", "stopped"]),
        detail: z.string().optional(),
    }),
]);

/** One line of a journal. The intent to make a change is written before the change. */
export type JournalEntry = z.output<typeof entrySchema>;
/** An entry without its timestamp. */
export type NewEntry = JournalEntry extends infer Entry
    ? Entry extends JournalEntry
        ? Omit<Entry, "time">
        : never
    : never;

/** The write-ahead log of a run. */
export interface Journal {
    readonly entries: readonly JournalEntry[];
    /** Returns when the entry would survive a power loss. */
    append(entry: NewEntry): Promise<void>;
}

/**
 * Parses a journal's NDJSON. An incomplete last line is ignored: the writer was killed while writing it, so it took no
 * action on it.
 * @param path the file's path, for messages
 * @throws StoredFormatError for a journal of a newer version
 * @throws Error naming a line that is not a valid entry
 */
export function parseJournal(text: string, path = "journal"): JournalEntry[] {
    const complete = text.slice(0, text.lastIndexOf("\n") + 1);
    const lines = complete
        .split("\n")
        .filter((line) => line !== "")
        .flatMap(withoutCutEntries);
    const values = lines.map(readJson);
    // Any line may have a version: a newer quorate may have resumed the run.
    for (const value of values) refuseNewerFormat("journal", value, path);
    return lines.map((line, index) => {
        const { data } = entrySchema.safeParse(values[index]);
        if (data !== undefined) return data;
        throw new Error(
            `${path} line ${index + 1} is ${JSON.stringify(line.slice(0, 120))}; expected an entry of quorate's own: the file was changed or belongs to another version; check the cluster with \`quorate status\` and continue by hand`,
        );
    });
}

/** On a full disk, earlier releases wrote the start of an entry, and then the next entry on the same line. */
function withoutCutEntries(line: string): string[] {
    if (!line.startsWith("{") || readJson(line) !== undefined) return [line];
    const pieces = line.split(/(?=\{"time":")/);
    const isWhole = (piece = "") => readJson(piece) !== undefined;
    return isWhole(pieces.at(-1)) ? pieces.filter(isWhole) : [line];
}

function readJson(line: string): unknown {
    return attempt((): unknown => JSON.parse(line));
}
