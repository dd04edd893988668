import { z } from "zod";
import { parseJson } from "../../../model/attempt";
import type { Journal, JournalEntry, NewEntry } from "./journal";
import { packJournal } from "./journalCopy";
import type { RunMirror } from "../../ports/runStore";

const statusSchema = z.object({
    runId: z.string(),
    hosts: z.record(z.string(), z.string()),
    /** From `packJournal`. Earlier versions published none. */
    journal: z.string().optional(),
    /** Of `journal`. Write access to a ConfigMap must not let anyone choose what an abort does on hosts. */
    signature: z.string().optional(),
});

/** What a run has published about itself. */
export type RunStatus = z.output<typeof statusSchema>;

/** How long an entry waits for its copy. Some are written while a kubelet is paused. */
const COPY_MILLISECONDS = 1000;

/** A journal that also publishes each host's latest state, and a copy of itself, to a ConfigMap in the cluster. */
export interface MirroredJournal extends Journal {
    /** Waits for a write in flight. With `remove`, it then deletes the ConfigMap. */
    settle(options: { readonly remove: boolean }): Promise<void>;
}

/**
 * The file is authoritative, and is written first. While the API responds, the copy also precedes the change that an
 * entry announces. It lags while the API is down or slow, and the next entry brings it up to date.
 */
export function mirroredJournal(
    journal: Journal,
    mirror: RunMirror,
    header: Readonly<Record<string, string>>,
): MirroredJournal {
    const hosts = new Map<string, string>();
    journal.entries.forEach((entry) => updateHostState(hosts, entry));
    const isCopied = journal.entries[0]?.kind === "run";
    let isStale = false;
    let isLagging = false;
    let writing: Promise<void> | undefined;

    const write = async () => {
        while (isStale) {
            isStale = false;
            const copy = packJournal(journal.entries);
            const signature = copy && (await mirror.sign(copy).catch(() => undefined));
            const status = {
                ...header,
                hosts: Object.fromEntries(hosts),
                ...(signature && { journal: copy, signature }),
            };
            isLagging = await mirror.write(JSON.stringify(status)).then(
                () => false,
                () => true,
            );
        }
        writing = undefined;
    };
    return {
        entries: journal.entries,
        async append(entry) {
            await journal.append(entry);
            if (!updateHostState(hosts, entry) && !(isCopied && entry.kind === "note")) return;
            isStale = true;
            writing ??= write();
            const isIntent = entry.kind !== "phase" || entry.state === "started";
            if (isCopied && isIntent && !isLagging && !(await endsSoon(writing))) isLagging = true;
        },
        async settle({ remove }) {
            await writing;
            if (remove) await mirror.remove();
        },
    };
}

function endsSoon(work: Promise<void>): Promise<boolean> {
    return new Promise((resolve) => {
        const timer = setTimeout(resolve, COPY_MILLISECONDS, false);
        void work.finally(() => {
            clearTimeout(timer);
            resolve(true);
        });
    });
}

/** Reads the published status; that of no run if it is missing or damaged. */
export function parseRunStatus(text: string | undefined): RunStatus {
    return parseJson(statusSchema, text ?? "") ?? { runId: "", hosts: {} };
}

/** The run and its unfinished hosts, according to the published status; none if that is missing or damaged. */
export function hostsInProgress(status: string | undefined): { readonly runId: string; readonly hosts: string[] } {
    const { runId, hosts } = parseRunStatus(status);
    const over = ["done", "skipped", "put-back"];
    return { runId, hosts: Object.keys(hosts).filter((host) => !over.includes(hosts[host] ?? "")) };
}

/** Records the host state that an entry contains, and returns whether it has one. */
function updateHostState(hosts: Map<string, string>, entry: JournalEntry | NewEntry): boolean {
    if (entry.kind === "phase") hosts.set(entry.host, `${entry.phase} ${entry.state}`);
    else if (entry.kind === "host") hosts.set(entry.host, entry.state);
    else return false;
    return true;
}
