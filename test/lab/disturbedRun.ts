import { setTimeout as pause } from "node:timers/promises";
import { REBOOT_SEQUENCES } from "../../maintenance/actions/reboot/reboot";
import { allPhases } from "../../maintenance/engine/action";
import type { JournalEntry } from "../../maintenance/engine/journal/journal";
import { surge, SURGED_NOTE } from "../../maintenance/phases/pods/surge";
import { Beside } from "./cluster/beside";
import { journal, runs } from "./cluster/runFolders";
import { ClusterLab } from "./clusterLab";

const LOOK_MS = 20;

/** How a driver is disturbed. */
export interface Disturbance {
    /** Phases that are still to be met, each as `phaseKey` names it; what was met is taken out. */
    readonly pending: Set<string>;
    /** Whether one driver is disturbed once only. */
    readonly once: boolean;
    /** What names a phase: each of every role, or each name once. */
    readonly phaseKey: (role: string, phase: string) => string;
    disturb(driver: Beside): Promise<void>;
}

/** How a driver ended. */
export interface Driven {
    readonly code: number | null;
    readonly said: string;
    /** Phases in whose middle it was disturbed. */
    readonly met: readonly string[];
}

/** Runs `quorate reboot` or `resume` to its end and disturbs it whenever its journal says that a pending phase has begun. */
export async function disturbed(lab: ClusterLab, words: readonly string[], how: Disturbance): Promise<Driven> {
    const isNew = words[0] === "reboot";
    const runsBefore = runs(lab).length;
    const entries = () => (isNew && runs(lab).length === runsBefore ? [] : journal(lab));
    let read = entries().length;
    const driver = new Beside(lab.startQuorate(...words, "--no-probe"));
    let hasEnded = false;
    void driver.ended.then(() => (hasEnded = true));
    const met: string[] = [];
    while (!hasEnded) {
        await pause(LOOK_MS);
        const all = entries();
        const begun = all.slice(read).flatMap((entry) => phaseBegun(entry, how));
        read = all.length;
        if (how.once && met.length > 0) continue;
        // Phases that go side by side are met together.
        const now = begun.filter((key) => how.pending.delete(key));
        if (now.length > 0) await how.disturb(driver);
        met.push(...now);
    }
    return { code: await driver.ended, said: driver.said, met };
}

/** What the lab's own hosts are, by what their names begin with. */
const ROLES = { lb: "load-balancer", cp: "control-plane", w: "worker" } as const;

/** What they do not have: ingress proxies are on the control planes, balancers on hosts of their own. */
const ABSENT: Readonly<Record<string, readonly string[]>> = {
    worker: ["withdraw-ingress", "ingress-proof", "restore-ingress", "move-leader", "move-service-addresses"],
    "control-plane": ["hand-over-address", "move-vip", "move-service-addresses", "balancer-back", "take-address-back"],
};

/** Phases of the lab's own hosts, as the disturbance names them. */
export function phases({ phaseKey }: Pick<Disturbance, "phaseKey">): string[] {
    const keys = Object.values(ROLES).flatMap((role) =>
        allPhases(REBOOT_SEQUENCES[role])
            .filter(({ name }) => !ABSENT[role]?.includes(name))
            .map(({ name }) => phaseKey(role, name)),
    );
    return [...new Set(keys)];
}

/** Most workers have nothing to surge: that phase counts where it has. */
function phaseBegun(entry: JournalEntry, { phaseKey }: Disturbance): string[] {
    if (entry.kind === "note" && entry.key === SURGED_NOTE) return [phaseKey(roleOf(entry.host), surge.name)];
    if (entry.kind !== "phase" || entry.state !== "started") return [];
    const role = roleOf(entry.host);
    return role === "worker" && entry.phase === surge.name ? [] : [phaseKey(role, entry.phase)];
}

function roleOf(host: string): string {
    return ROLES[host.replace(/\d+$/, "") as keyof typeof ROLES];
}
