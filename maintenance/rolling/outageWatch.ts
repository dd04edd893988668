import type { Duration } from "../../model/duration";
import { HEALTH_TIMEOUT } from "../../model/resourceChecks";
import { coalesced } from "../base/coalesced";
import { impactOf } from "../drain/checks/impact";
import { kindToAwait, ownerLabel, ownerKey } from "../drain/objects/podOwners";
import type { OutageWatch, PlanRun } from "../engine/action";
import { hostsIn } from "../engine/journal/runState";
import { drainedHosts, type Plan } from "../engine/plan";
import type { ImpactFacts } from "../drain/podRisks";
import { evictedIn } from "../phases/pods/evictedPods";
import type { RunSettings } from "../phases/runSettings";
import { timesOf } from "../probe/announcedOutages";
import type { OutageEvent } from "../probe/maintenanceEvents";
import { formatLength } from "../report/availability/words";
import { recordedWorkloads } from "./awaitWorkloads";
import { countReplicas, missingReplicas } from "../drain/replacements/missingReplicas";
import { isForced } from "../drain/checks/forced";
import type { Consent } from "../drain/checks/losses";
import { evictable } from "../drain/evictablePods";

/** How often the journal is checked for evictions, and the cluster for ready pods. In milliseconds. */
const EVERY = { journal: 100, cluster: 1000 };

/** An outage that is not over. Times are milliseconds since 1970. */
interface OpenOutage {
    readonly event: OutageEvent;
    downSince?: number | undefined;
    hostBackAt?: number;
    /** An earlier attempt has seen it start, and this one has not seen it yet. */
    isInherited?: boolean;
}

/**
 * The workloads that a plan announces to be down if their pod is evicted, as `namespace/Kind/name`; undefined if there
 * are none. A pod that is replaced first is down only if that fails.
 */
export function announcedWorkloads(facts: ImpactFacts, plan: Plan, consent: Consent): string[] | undefined {
    const down = impactOf(facts, drainedHosts(plan)).filter(({ effect }) => effect === "down");
    const forced = facts.pods.filter((pod) => isForced(consent, pod));
    const keys = [...down.map(({ namespace, workload }) => ({ namespace, owner: workload })), ...forced].map(ownerKey);
    return keys.length === 0 ? undefined : [...new Set(keys)];
}

/**
 * Observes the workloads whose outage the plan has announced, from the eviction of their pod until they have a ready
 * one again.
 * @param earlier the events of the run's earlier attempts
 */
export function watchOutages(
    run: PlanRun,
    earlier: readonly OutageEvent[],
    emit: (event: OutageEvent) => void,
): OutageWatch | undefined {
    const { announced = [] }: RunSettings = run.settings;
    return announced.length === 0 ? undefined : new Outages(run, new Set(announced), earlier, emit);
}

class Outages implements OutageWatch {
    private readonly open: Set<OpenOutage>;
    /** The UIDs of the evicted pods that have been considered. */
    private readonly known: Set<string>;
    private entriesRead = 0;
    private readonly timers: readonly NodeJS.Timeout[];
    private isClosed = false;

    readonly poll = coalesced(async () => {
        this.readJournal();
        await Promise.all([...this.open].map((outage) => this.observe(outage).catch(() => undefined)));
    });

    constructor(
        private readonly run: PlanRun,
        private readonly announced: ReadonlySet<string>,
        earlier: readonly OutageEvent[],
        private readonly emit: (event: OutageEvent) => void,
    ) {
        const unfinished = timesOf(earlier).filter(({ over }) => over === undefined);
        this.open = new Set(unfinished.map(({ event, down }) => ({ event, downSince: down, isInherited: true })));
        this.known = new Set(earlier.map(({ pod }) => pod));
        this.timers = [
            setInterval(() => this.readJournal(), EVERY.journal).unref(),
            setInterval(() => void this.poll(), EVERY.cluster).unref(),
        ];
    }

    async finish(): Promise<void> {
        const { ports, stop, reporter } = this.run;
        const givenUp = new Set<OpenOutage>();
        for (let round = 0; ; round++) {
            await this.poll();
            for (const outage of [...this.open].filter((each) => !givenUp.has(each))) {
                const end = await this.deadlineOf(outage);
                if (end !== undefined && this.now() < end) continue;
                givenUp.add(outage);
                if (end === undefined) continue;
                // "Could not check" is not "over".
                if (outage.downSince === undefined) this.record(outage, "down", outage.event.time);
                this.record(outage, "overdue");
            }
            const awaited = [...this.open].filter((each) => !givenUp.has(each));
            if (awaited.length === 0 || stop.reason !== undefined) return;
            if (round === 0) reporter.line(`waiting for ${awaited.map(({ event }) => ownerLabel(event)).join(", ")}`);
            await ports.clock.pause(EVERY.cluster);
        }
    }

    close(): void {
        this.isClosed = true;
        this.timers.forEach((timer) => clearInterval(timer));
    }

    /** A pod is in the journal before it is evicted. */
    private readJournal(): void {
        const entries = this.run.journal.entries.slice(this.entriesRead);
        this.entriesRead += entries.length;
        for (const note of entries.filter((entry) => entry.kind === "note")) {
            for (const { namespace, owner, uid: pod } of evictedIn(note)) {
                const key = ownerKey({ namespace, owner });
                if (pod === undefined || this.known.has(pod) || !this.announced.has(key)) continue;
                this.known.add(pod);
                if ([...this.open].some(({ event }) => ownerKey(event) === key)) continue;
                // The eviction may have started since the last check.
                const time = this.now() - EVERY.cluster;
                const outage = { event: { time, namespace, owner, host: note.host, pod, outage: "expected" } } as const;
                this.open.add(outage);
                this.record(outage, "expected", time);
            }
        }
    }

    private async observe(outage: OpenOutage): Promise<void> {
        const { ports, journal, reporter } = this.run;
        const { namespace, owner, host } = outage.event;
        if (!hostsIn(journal.entries, ["away", "back"]).includes(host)) outage.hostBackAt ??= this.now();
        const isUp =
            kindToAwait(owner) === undefined
                ? (await countReplicas(ports.reads, { namespace, owner })).ready > 0
                : (await missingReplicas(ports.reads, { namespace, owner, readyBefore: 1 })).length === 0;
        const { isInherited } = outage;
        outage.isInherited = false;
        if (!isUp && outage.downSince === undefined) this.record(outage, "down", (outage.downSince = this.now()));
        // While its host is in progress, a workload that has not been down yet may still have its old pod.
        if (!isUp || (outage.downSince ?? outage.hostBackAt) === undefined || this.isClosed) return;
        // A replacement that tolerates the cordon may be back on the host, and goes down again with it.
        const there = outage.hostBackAt === undefined ? await evictable(ports.reads, [host]) : [];
        if (there.some((pod) => pod.serves && ownerKey(pod) === ownerKey(outage.event))) return;
        this.open.delete(outage);
        // If it has ended while no process was watching, its length is unknown.
        this.record(outage, "over", isInherited ? (outage.downSince ?? outage.event.time) : this.now());
        if (outage.downSince === undefined || isInherited) return;
        reporter.line(
            `${ownerLabel(outage.event)} is ready again after ${formatLength(this.now() - outage.downSince)}`,
        );
    }

    /** When the run's own wait for the workload would time out; undefined if it waits for a node that stays drained. */
    private async deadlineOf({ event, hostBackAt = this.now() }: OpenOutage): Promise<number | undefined> {
        const { ports, settings } = this.run;
        const isBound = recordedWorkloads(this.run).some(
            ({ host, record }) =>
                host === event.host &&
                ownerKey(record) === ownerKey(event) &&
                (record.bound.length > 0 || record.waitsForNode),
        );
        const after = (start: number, { milliseconds }: Duration): number => start + milliseconds;
        if (!isBound) return after(event.time, settings.deadlines.drain);
        const node = await ports.nodes.node(event.host).catch(() => undefined);
        return node?.cordoned ? undefined : after(hostBackAt, settings.deadlines.health ?? HEALTH_TIMEOUT);
    }

    private record({ event }: OpenOutage, outage: OutageEvent["outage"], time = this.now()): void {
        if (!this.isClosed) this.emit({ ...event, outage, time });
    }

    private now(): number {
        return this.run.ports.clock.now().getTime();
    }
}
