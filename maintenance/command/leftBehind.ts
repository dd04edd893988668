import type { JournalEntry } from "../engine/journal/journal";
import { hostsIn, runState } from "../engine/journal/runState";

/** What a run would leave behind if it ended now, and who finishes that; for somebody who is about to end it. */
export function leftBehind(runId: string, entries: readonly JournalEntry[]): string {
    const hosts = runState(entries);
    const underWay = hostsIn(entries, ["away", "back"]).map((name) => {
        const last = hosts[name]?.last ?? "";
        const way = hosts[name]?.stage === "back" ? "past the point of return" : "being taken out";
        return `${name} (${way}${last === "" ? "" : `; ${last}`})`;
    });
    const left = underWay.length === 0 ? "no host half done" : underWay.join(", ");
    return `one more signal ends at once and leaves behind ${left}, and the lock of run ${runId}: \`quorate resume\` then finishes it, \`quorate abort\` puts it back; without one the run ends by itself`;
}
