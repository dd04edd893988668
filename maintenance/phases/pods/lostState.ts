import type { LossFinding } from "../../drain/checks/losses";
import type { ClusterPorts } from "../../ports/clusterPorts";
import type { PodIdentity } from "../../ports/pods";
import type { HostNotes } from "../hostScope";
import { isPresent } from "../../drain/evictablePods";

// The journal's record of what a run has destroyed with consent, for its last lines, its log and its Events.

const NOTE = "lost";

/** What was lost with one pod. It has no line once the pod is known to have stayed. */
export interface LostState {
    readonly pod: PodIdentity;
    readonly host: string;
    readonly lines: readonly string[];
}

/** Records these losses before they happen, so that a killed run leaves none out. */
export async function noteLosses(
    notes: HostNotes,
    losses: readonly LossFinding[],
    describe: (loss: LossFinding) => string,
): Promise<void> {
    const added = [...Map.groupBy(losses, ({ pod }) => pod?.uid).values()].flatMap((own) => {
        const { pod, host = "" } = own[0] ?? {};
        return pod ? { pod, host, lines: own.map(describe) } : [];
    });
    if (added.length > 0) await notes.write(NOTE, JSON.stringify([...noted(notes), ...added]));
}

/** In a rollback, withdraws the losses of the pods that are still there. One that cannot be checked stays lost. */
export async function withdrawLosses(notes: HostNotes, ports: ClusterPorts): Promise<void> {
    const all = noted(notes);
    if (all.length === 0) return;
    const stayed = await Promise.all(all.map(({ pod }) => isPresent(ports.reads, pod).catch(() => false)));
    await notes.write(NOTE, JSON.stringify(all.map((each, index) => (stayed[index] ? { ...each, lines: [] } : each))));
}

/** What the entries of a journal record as lost, also in attempts that were rolled back. */
export function lostIn(entries: readonly { readonly kind: string; key?: string; value?: string }[]): LostState[] {
    const all = entries.flatMap(({ key, value = "" }) => (key === NOTE ? (JSON.parse(value) as LostState[]) : []));
    return [...new Map(all.map((each) => [each.pod.uid, each])).values()];
}

function noted(notes: HostNotes): LostState[] {
    return JSON.parse(notes.read(NOTE) ?? "[]") as LostState[];
}
