import type { JournalEntry } from "./journal";

export type HostStage = Extract<JournalEntry, { kind: "host" }>["state"];

/** One host's state in a journal. */
export interface HostRecord {
    /** Undefined until the run has started on the host. */
    readonly stage: HostStage | undefined;
    /** A change that had started is being rolled back. */
    readonly isRollingBack?: true;
    /** Phases that were started and neither undone nor superseded, in order. */
    readonly begun: readonly string[];
    /** The phases in `begun` that have finished at least once. */
    readonly finished: readonly string[];
    /** The last phase entry, for messages. */
    readonly last: string;
    readonly notes: Readonly<Record<string, string>>;
}

const UNTOUCHED: HostRecord = { stage: undefined, begun: [], finished: [], last: "", notes: {} };

/** Journals only grow, and are queried after every entry, so each entry is processed only once. */
const cache = new WeakMap<readonly JournalEntry[], { count: number; hosts: Record<string, HostRecord> }>();

/**
 * The state of every host in a run, from the journal alone. The returned object is updated by later calls as the
 * journal grows.
 */
export function runState(entries: readonly JournalEntry[]): Readonly<Record<string, HostRecord>> {
    const known = cache.getOrInsert(entries, { count: 0, hosts: {} });
    for (; known.count < entries.length; known.count++) {
        const entry = entries[known.count];
        if (entry === undefined || !("host" in entry)) continue;
        known.hosts[entry.host] = applyEntry(known.hosts[entry.host] ?? UNTOUCHED, entry);
    }
    return known.hosts;
}

/** The hosts in one of these stages, in the order of their first entries. */
export function hostsIn(entries: readonly JournalEntry[], stages: readonly HostStage[]): string[] {
    return Object.entries(runState(entries))
        .filter(([, { stage }]) => stage !== undefined && stages.includes(stage))
        .map(([name]) => name);
}

/** The phases that have failed for a host, or whose rollback has, since the host was last rolled back. */
export function failedPhases(entries: readonly JournalEntry[], host: string): string[] {
    const own = entries.filter((entry) => "host" in entry && entry.host === host);
    return own
        .slice(own.findLastIndex((entry) => entry.kind === "host" && entry.state === "put-back") + 1)
        .flatMap((entry) => (entry.kind === "phase" && entry.state === "failed" ? [entry.phase] : []));
}

function applyEntry(record: HostRecord, entry: Extract<JournalEntry, { host: string }>): HostRecord {
    switch (entry.kind) {
        case "note":
            return { ...record, notes: { ...record.notes, [entry.key]: entry.value } };
        case "host":
            if (entry.state === "put-back") return { ...UNTOUCHED, stage: "put-back" };
            if (record.stage === "back" && entry.state === "away")
                return { ...record, stage: "away", isRollingBack: true };
            return { ...record, stage: entry.state };
        case "phase": {
            const others = record.begun.filter((phase) => phase !== entry.phase);
            const begun = entry.state === "undone" ? others : [...others, entry.phase];
            const finished = entry.state === "finished" ? [...record.finished, entry.phase] : record.finished;
            return {
                ...record,
                begun,
                finished: begun.filter((phase) => finished.includes(phase)),
                last: `${entry.phase} ${entry.state}`,
            };
        }
    }
}
