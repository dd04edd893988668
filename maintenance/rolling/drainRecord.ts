import { z } from "zod";
import { ABANDONED_BY, type DrainRecord, type Fence } from "../ports/drains";
import { readSettings, type RunSettings } from "../phases/runSettings";
import { BOOT_ID_NOTE } from "../phases/host/rebootHost";
import type { HostScope } from "../phases/hostScope";
import { LOCAL_PODS_NOTE } from "../phases/node/localPodsNote";
import { REACHABLE_NOTE } from "../phases/node/verifyNetwork";
import { retryUntilAccepted } from "../phases/waits";
import { FAILED_BEFORE_NOTE, notedKeys, TIMED_OUT_NOTE } from "../phases/verify";
import { parseWorkloads, WORKLOADS_NOTE } from "../phases/workloadRecord";

// Maintains the cluster's record of drained hosts. It carries what `quorate drain` knew of a host over to `quorate
// undrain`, which may run later on another machine.

type Entry = DrainRecord[string];

const ownSettings = z.object({ drain: z.object({ by: z.string(), reason: z.string().optional() }).optional() });
/** Run settings, plus who drains the host and why. */
type DrainSettings = RunSettings & z.output<typeof ownSettings>;

/** Parses the settings from the journal. @throws ZodError */
export function readDrainSettings(stored: unknown): DrainSettings {
    return { ...readSettings(stored), ...ownSettings.parse(stored) };
}

/** Records the host as drained. A repeated drain keeps what the first one saw of the host in service. */
export function recordDrain(scope: HostScope): Promise<void> {
    const { host, ports, notes } = scope;
    const { drain }: DrainSettings = scope.settings;
    const nodeLocalPods = notes.read(LOCAL_PODS_NOTE);
    return update(scope, async (earlier) => {
        const entry = earlier ?? firstEntry(scope);
        return {
            ...entry,
            reason: drain?.reason ?? entry.reason,
            bootId: await ports.hosts.bootId(host.name),
            notes: { ...entry.notes, ...(nodeLocalPods && { [LOCAL_PODS_NOTE]: nodeLocalPods }) },
        };
    });
}

/** Records a host that an aborted run leaves out of service. The host need not respond. */
export function recordAbandoned(scope: HostScope, reason: string): Promise<void> {
    const [bootId, nodeLocalPods, timedOut] = [BOOT_ID_NOTE, LOCAL_PODS_NOTE, TIMED_OUT_NOTE].map((key) =>
        scope.notes.read(key),
    );
    return update(scope, (earlier) => {
        const first = firstEntry(scope);
        // The note of node-local pods is kept only with the boot ID, because it applies only after a reboot.
        const notes = {
            ...first.notes,
            ...(bootId && nodeLocalPods && { [LOCAL_PODS_NOTE]: nodeLocalPods }),
            ...(timedOut && { [TIMED_OUT_NOTE]: timedOut }),
        };
        return Promise.resolve(earlier ?? { ...first, by: ABANDONED_BY, reason, bootId: bootId ?? "", notes });
    });
}

/** Records a host that is about to be rebooted, because its kubelet has failed in this boot. */
export function recordHungBoot(scope: HostScope, hungBootId: string): Promise<void> {
    const { drain }: DrainSettings = scope.settings;
    return update(scope, (earlier) => {
        const entry = earlier ?? { ...firstEntry(scope), reason: drain?.reason ?? "", bootId: hungBootId };
        return Promise.resolve({ ...entry, hungBootId });
    });
}

/** Records a host as dead, or how far its fence has come. The host need not respond. */
export function recordFence(scope: HostScope, fence: Fence): Promise<void> {
    const { drain }: DrainSettings = scope.settings;
    return update(scope, (earlier) => {
        const entry = earlier ?? { ...firstEntry(scope), bootId: "" };
        // An operator who fences the host again takes it over from the unattended repair.
        const declared = fence.stage === "declared" && drain && { by: drain.by, reason: drain.reason ?? entry.reason };
        const bootId = fence.bootId ?? earlier?.fence?.bootId;
        return Promise.resolve({ ...entry, ...declared, fence: { ...fence, ...(bootId && { bootId }) } });
    });
}

/** Reads the record, and retries while the API is unreachable. */
export function awaitDrains(scope: HostScope): Promise<DrainRecord> {
    const wait = { what: "the record of drained hosts", deadline: scope.settings.deadlines.ready };
    return retryUntilAccepted(scope, wait, () => scope.ports.drains.read());
}

/** How far the host's fence has come; undefined if it is not fenced. */
export async function readFence(scope: HostScope): Promise<Fence | undefined> {
    return (await awaitDrains(scope))[scope.host.name]?.fence;
}

function firstEntry({ host, ports, notes, settings, runId }: HostScope) {
    const { drain, baseline, reachable, failedBefore }: DrainSettings = settings;
    const reached = reachable?.[host.name];
    const failed = failedBefore?.[host.name];
    // Keep only the workloads that wait for this node. The others have moved, and will have changed by the time it
    // returns.
    const waiting = parseWorkloads(notes.read(WORKLOADS_NOTE)).filter(
        (each) => each.bound.length > 0 || each.waitsForNode,
    );
    return {
        by: drain?.by ?? "unknown",
        reason: "",
        since: ports.clock.now().toISOString().replace(/\.\d+/, ""),
        runId,
        unready: baseline?.unready[host.name] ?? [],
        downIn: (baseline?.downServers ?? []).filter((each) => each.host === host.name).map(({ backend }) => backend),
        notes: {
            [WORKLOADS_NOTE]: JSON.stringify(waiting),
            ...(reached && { [REACHABLE_NOTE]: JSON.stringify(reached) }),
            ...(failed && { [FAILED_BEFORE_NOTE]: JSON.stringify(failed) }),
        },
    };
}

/** Copies the drain's notes into this run's journal. @throws while the host or the API is unreachable */
export async function restoreNotes({ host, ports, notes, settings }: HostScope): Promise<void> {
    const { settledRuns }: RunSettings = settings;
    const bootId = await ports.hosts.bootId(host.name);
    const entry = (await ports.drains.read())[host.name];
    if (entry === undefined) return;
    if (settledRuns?.includes(entry.runId)) {
        // `--accept-faults` also accepts the verifications that have stopped the host's run.
        const accepted = [FAILED_BEFORE_NOTE, TIMED_OUT_NOTE].flatMap((key) => notedKeys(entry.notes[key]));
        return notes.write(FAILED_BEFORE_NOTE, JSON.stringify(accepted));
    }
    for (const [key, value] of Object.entries(entry.notes)) {
        // Skip the note of node-local pods unless the host has rebooted: it makes the verification require new
        // containers.
        if (key !== LOCAL_PODS_NOTE || bootId !== entry.bootId) await notes.write(key, value);
    }
}

/** Records the host as in service. */
export function forgetDrain(scope: HostScope): Promise<void> {
    return update(scope, () => Promise.resolve(undefined));
}

function update(scope: HostScope, change: (entry: Entry | undefined) => Promise<Entry | undefined>): Promise<void> {
    const { host, inventory, ports, settings } = scope;
    const known = [...inventory.hosts.map(({ name }) => name), ...(inventory.outOfService ?? [])];
    const wait = { what: "the record of drained hosts to be written", deadline: settings.deadlines.ready };
    return retryUntilAccepted(scope, wait, async () => {
        const { [host.name]: before, ...others } = await ports.drains.read();
        const after = await change(before);
        // Also drop the entries of fenced hosts that were removed, or a new host with the same name would count as
        // fenced. Keep one while its node exists: the inventory may only be outdated, and `quorate undrain` needs the
        // entry to remove the taint.
        const unknown = Object.keys(others).filter((name) => others[name]?.fence && !known.includes(name));
        const nodes = unknown.length === 0 ? [] : await ports.nodes.list({ withRequests: false });
        const removed = unknown.filter((name) => !nodes.some((node) => node.name === name));
        const kept = Object.entries(others).filter(([name]) => !removed.includes(name));
        await ports.drains.write({ ...Object.fromEntries(kept), ...(after && { [host.name]: after }) });
    });
}
