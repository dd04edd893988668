import { z } from "zod";
import type { Journal, JournalEntry, NewEntry } from "./journal";
import type { RunMirror } from "../../cluster/runStore";

const statusSchema = z.object({ runId: z.string(), hosts: z.record(z.string(), z.string()) });

/** A journal that also publishes each host's latest state to a ConfigMap in the cluster. */
export interface MirroredJournal extends Journal {
    /** Waits for a write in flight. With `remove`, it then deletes the ConfigMap. */
    settle(options: { readonly remove: boolean }): Promise<void>;
}

/**
 * The file is authoritative, and is written first. The ConfigMap is updated best effort: it lags while the API is down,
 * and the next entry brings it up to date.
 */
export function mirroredJournal(
    journal: Journal,
    mirror: RunMirror,
    header: Readonly<Record<string, string>>,
): MirroredJournal {
    const hosts = new Map<string, string>();
    journal.entries.forEach((entry) => updateHostState(hosts, entry));
    let isStale = false;
    let writing: Promise<void> | undefined;

    const write = async () => {
        while (isStale) {
            isStale = false;
            await mirror.write(JSON.stringify({ ...header, hosts: Object.fromEntries(hosts) })).catch(() => undefined);
        }
        writing = undefined;
    };
    return {
        entries: journal.entries,
        async append(entry) {
            await journal.append(entry);
            if (!updateHostState(hosts, entry)) return;
            isStale = true;
            writing ??= write();
        },
        async settle({ remove }) {
            await writing;
            if (remove) await mirror.remove();
        },
    };
}

/** The run and its unfinished hosts, according to the published status; none if that is missing or damaged. */
export function hostsInProgress(status: string | undefined): { readonly runId: string; readonly hosts: string[] } {
    try {
        const { runId, hosts } = statusSchema.parse(JSON.parse(status ?? ""));
        const over = ["done", "skipped", "put-back"];
        return { runId, hosts: Object.keys(hosts).filter((host) => !over.includes(hosts[host] ?? "")) };
    } catch {
        return { runId: "", hosts: [] };
    }
}

/** Records the host state that an entry contains, and returns whether it has one. */
function updateHostState(hosts: Map<string, string>, entry: JournalEntry | NewEntry): boolean {
    if (entry.kind === "phase") hosts.set(entry.host, `${entry.phase} ${entry.state}`);
    else if (entry.kind === "host") hosts.set(entry.host, entry.state);
    else return false;
    return true;
}
