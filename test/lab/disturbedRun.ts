import { setTimeout as pause } from "node:timers/promises";
import { REBOOT_SEQUENCES } from "../../maintenance/actions/reboot/reboot";
import { allPhases } from "../../maintenance/engine/action";
import type { JournalEntry } from "../../maintenance/engine/journal/journal";
import { SURGED_NOTE } from "../../maintenance/phases/pods/evictedPods";
import { surge } from "../../maintenance/phases/pods/surge";
import { BackgroundProcess } from "./cluster/backgroundProcess";
import { journal, runs } from "./cluster/runFolders";
import { ClusterLab } from "./clusterLab";

const LOOK_MS = 20;

/** A fault to inject into the quorate process. */
export interface Disturbance {
    /**
     * The phases in which a fault is still to be injected, by `phaseKey`. A phase is removed once it has been
     * disturbed.
     */
    readonly pending: Set<string>;
    /** Whether each quorate process is disturbed at most once. */
    readonly once: boolean;
    /** Whether a phase counts once for each role, or once by name. */
    readonly phaseKey: (role: string, phase: string) => string;
    disturb(quorate: BackgroundProcess): Promise<void>;
}

/** How a quorate process exited. */
export interface Driven {
    readonly code: number | null;
    readonly output: string;
    /** The phases that were disturbed. */
    readonly met: readonly string[];
}

/**
 * Runs `quorate reboot` or `resume` until it exits, and injects the fault whenever the journal shows that a pending
 * phase has started.
 */
export async function disturbed(lab: ClusterLab, words: readonly string[], how: Disturbance): Promise<Driven> {
    const isNew = words[0] === "reboot";
    const runsBefore = runs(lab).length;
    const entries = () => (isNew && runs(lab).length === runsBefore ? [] : journal(lab));
    let read = entries().length;
    const quorate = new BackgroundProcess(lab.startQuorate(...words, "--no-probe"));
    let hasEnded = false;
    void quorate.ended.then(() => (hasEnded = true));
    const met: string[] = [];
    while (!hasEnded) {
        await pause(LOOK_MS);
        const all = entries();
        const started = all.slice(read).flatMap((entry) => phaseStarted(entry, how));
        read = all.length;
        if (how.once && met.length > 0) continue;
        // Concurrent phases are disturbed by the same fault.
        const now = started.filter((key) => how.pending.delete(key));
        if (now.length > 0) await how.disturb(quorate);
        met.push(...now);
    }
    return { code: await quorate.ended, output: quorate.output, met };
}

/** The role of a lab host, by the prefix of its name. */
const ROLES = { lb: "load-balancer", cp: "control-plane", w: "worker" } as const;

/**
 * Phases that do not run on the default lab, which has its ingress controller on the control planes, and separate load
 * balancer hosts.
 */
const ABSENT: Readonly<Record<string, readonly string[]>> = {
    worker: ["withdraw-ingress", "ingress-proof", "restore-ingress", "move-leader", "move-service-addresses"],
    "control-plane": ["hand-over-address", "move-vip", "move-service-addresses", "balancer-back", "take-address-back"],
};

/** The keys of the phases that run on the default lab. */
export function phases({ phaseKey }: Pick<Disturbance, "phaseKey">): string[] {
    const keys = Object.values(ROLES).flatMap((role) =>
        allPhases(REBOOT_SEQUENCES[role])
            .filter(({ name }) => !ABSENT[role]?.includes(name))
            .map(({ name }) => phaseKey(role, name)),
    );
    return [...new Set(keys)];
}

/** Most workers have no pod to surge, so that phase counts only on a worker that has one. */
function phaseStarted(entry: JournalEntry, { phaseKey }: Disturbance): string[] {
    if (entry.kind === "note" && entry.key === SURGED_NOTE) return [phaseKey(roleOf(entry.host), surge.name)];
    if (entry.kind !== "phase" || entry.state !== "started") return [];
    const role = roleOf(entry.host);
    return role === "worker" && entry.phase === surge.name ? [] : [phaseKey(role, entry.phase)];
}

function roleOf(host: string): string {
    return ROLES[host.replace(/\d+$/, "") as keyof typeof ROLES];
}
