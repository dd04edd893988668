import type { V1EndpointSlice } from "@kubernetes/client-node";
import { Duration } from "../../../model/duration";
import type { ClusterInventory } from "../../../model/inventory";
import { openApiCaller } from "../../adapters/kubernetes/client/apiCaller";
import { apiServers, type ClusterAccess } from "../../adapters/kubernetes/client/kubeconfig";
import { type ListWatcher, WATCH_LENGTH, watchList } from "../../adapters/kubernetes/client/watchList";
import { covers, isOfRun, latestOutages, type ServiceOutage, type ServicesReport } from "./outages";
import { ReadyPods, type ServiceChange, type ServiceEndpoint } from "./readyPods";

/** What a run knows about the outages that it causes. */
export interface OutageJudge {
    /** Undefined unless the run has taken this endpoint or its host. */
    causeOf(service: string, lost: ServiceEndpoint): "announced" | "unannounced" | undefined;
    /** Whether the run has evicted this pod, and expects no replacement. */
    isLasting?(lost: ServiceEndpoint): boolean;
    /** False if the pod has finished, or its workload wants no other. @param isNew whether the outage has just begun */
    isWanted?(outage: ServiceOutage, isNew: boolean): Promise<boolean>;
    /** Until when the run waits for an announced outage to end; undefined if it does not. @param since when it began to wait */
    deadlineOf?(outage: ServiceOutage, since: number): Promise<number | undefined>;
}

/** The run that a watch belongs to. */
export interface WatchedRun {
    readonly judge: OutageJudge;
    /** What its earlier attempts have recorded. */
    readonly earlier: readonly ServiceOutage[];
    /** The Services of the routes that get requests. */
    readonly measured: readonly string[];
    /** Called at each change of an outage that can excuse failed requests, or that a later attempt must know. */
    record(outage: ServiceOutage): void;
}

const SLICES = "/apis/discovery.k8s.io/v1/endpointslices";
const TIMEOUT = Duration.seconds(10);
/** A longer silence of the API server is a gap. */
const MAX_SILENCE = WATCH_LENGTH.plus(Duration.seconds(2));
const NO_RUN: WatchedRun = { judge: { causeOf: () => undefined }, earlier: [], measured: [], record: () => undefined };

/** Starts the watch. Returns once it has listed the Services or has failed to; it then keeps trying. */
export async function watchServices(
    access: ClusterAccess,
    inventory: ClusterInventory,
    run: WatchedRun = NO_RUN,
): Promise<ServiceWatch> {
    const watch = new ServiceWatch(inventory, run);
    void watchList(openApiCaller(access, apiServers(access, inventory), TIMEOUT), SLICES, watch, watch.stop.signal);
    await watch.started.promise;
    return watch;
}

/** Follows the ready pods of all Services, and records when one has none. */
export class ServiceWatch implements ListWatcher<V1EndpointSlice> {
    readonly started = Promise.withResolvers<void>();
    readonly stop = new AbortController();
    private readonly pods: ReadyPods;
    /** By Service. */
    private readonly open: Map<string, ServiceOutage>;
    /** Those of the run, and by Service the longest other one, so that a Service that flaps takes no more memory. */
    private readonly ended = { own: [] as ServiceOutage[], others: new Map<string, ServiceOutage>() };
    private readonly gaps: ServicesReport["gaps"] = [];
    private seenAt: number;
    private isListed = false;
    private hasWatched = false;
    private failure: string | undefined;

    constructor(
        inventory: Pick<ClusterInventory, "hosts">,
        private readonly run: WatchedRun,
        private readonly now: () => number = Date.now,
    ) {
        this.pods = new ReadyPods(inventory);
        this.seenAt = now();
        const unfinished = latestOutages(run.earlier).filter(({ state }) => state !== "over");
        this.open = new Map(unfinished.map((outage) => [outage.service, { ...outage, state: "down" }]));
    }

    listed(slices: readonly V1EndpointSlice[]): void {
        this.advance(this.isListed);
        this.failure = undefined;
        const changes = this.pods.replace(slices);
        // An earlier attempt's outage that has ended meanwhile has no known length.
        for (const outage of this.isListed ? [] : [...this.open.values()]) {
            if (changes.some(({ service, kind }) => service === outage.service && kind === "empty")) continue;
            this.open.delete(outage.service);
            this.run.record({ ...outage, state: "over" });
        }
        changes.forEach((change) => this.apply(change));
        this.isListed = true;
        this.started.resolve();
    }

    changed(slice: V1EndpointSlice, isDeleted: boolean): void {
        this.caughtUp();
        this.pods.update(slice, isDeleted).forEach((change) => this.apply(change));
    }

    caughtUp(): void {
        this.advance(false);
        this.hasWatched = true;
    }

    failed(why: string): void {
        this.failure = why;
        this.started.resolve();
    }

    /** What it has seen so far. */
    async report(): Promise<ServicesReport> {
        await this.review();
        const open = [...this.open.values()].map((outage) => this.untilNow(outage));
        return {
            ...this.pods.summary(),
            ...(!this.hasWatched && this.failure !== undefined && { watched: 0, failure: this.failure }),
            outages: [...this.ended.own, ...this.ended.others.values(), ...open],
            gaps: [...this.gaps, ...this.currentGap(false)],
        };
    }

    /** The Services whose announced outage the run still waits for. One that is past its deadline becomes overdue. */
    async awaited(since: number): Promise<string[]> {
        await this.review();
        const awaited: string[] = [];
        for (const outage of [...this.open.values()].filter(({ cause }) => cause === "announced")) {
            const deadline = await this.run.judge.deadlineOf?.(outage, since);
            if (deadline === undefined || outage.state !== "down") continue;
            if (this.now() < deadline) awaited.push(outage.service);
            else outage.state = "overdue";
        }
        return awaited;
    }

    private apply(change: ServiceChange): void {
        const { service, kind } = change;
        const outage = this.open.get(service);
        if (kind === "empty") return outage === undefined ? this.begin(service, change.lost) : undefined;
        if (outage !== undefined) this.end(outage, kind === "deleted" ? "removed" : outage.cause);
        if (kind !== "deleted") return;
        this.ended.others.delete(service);
        // Its route fails until it is created again.
        if (this.run.measured.includes(service)) this.begin(service, [{ id: "", state: "terminating" }]);
    }

    private begin(service: string, lost: readonly ServiceEndpoint[]): void {
        const last = lost.find((endpoint) => this.run.judge.causeOf(service, endpoint)) ?? lost[0];
        if (last === undefined) return;
        const { pod, uid, host, state } = last;
        const cause = this.run.judge.causeOf(service, last) ?? (state === "terminating" ? "removed" : "other");
        const outage: ServiceOutage = {
            service,
            cause,
            pod,
            uid,
            host,
            start: this.now(),
            milliseconds: 0,
            state: "down",
        };
        if (cause === "unannounced" && this.isCovered(service, host)) outage.cause = "announced";
        if (this.run.judge.isLasting?.(last)) outage.isLasting = true;
        this.open.set(service, outage);
        this.record(outage);
        void this.review(outage);
    }

    private end(outage: ServiceOutage, cause: ServiceOutage["cause"]): void {
        this.open.delete(outage.service);
        this.record(outage, { ...this.untilNow(outage), state: "over", cause });
        const { own, others } = this.ended;
        if (isOfRun(outage)) own.push(outage);
        else if (outage.milliseconds >= (others.get(outage.service)?.milliseconds ?? 0))
            others.set(outage.service, outage);
    }

    /** Also if it is the second outage on that host: a replacement that tolerates the cordon goes down with it. */
    private isCovered(service: string, host: string | undefined): boolean {
        const isSame = (other: ServiceOutage): boolean =>
            other.cause === "announced" && other.service === service && other.host === host;
        const earlier = [...this.run.earlier, ...this.ended.own];
        return earlier.some(isSame) || this.open.values().some((other) => covers(other, service));
    }

    /** Takes the blame off the run where an autoscaler or a user has removed a workload on a host in progress. */
    private async review(begun?: ServiceOutage): Promise<void> {
        for (const outage of (begun ? [begun] : [...this.open.values()]).filter(isOfRun)) {
            const isWanted = await this.run.judge.isWanted?.(outage, outage === begun).catch(() => true);
            if (isWanted === false) this.record(outage, { cause: "removed" });
        }
    }

    private record(outage: ServiceOutage, change: Partial<ServiceOutage> = {}): void {
        const matters = isOfRun(outage) || this.run.measured.includes(outage.service);
        Object.assign(outage, change);
        if (matters) this.run.record({ ...outage });
    }

    private untilNow(outage: ServiceOutage): ServiceOutage {
        return { ...outage, milliseconds: this.now() - outage.start };
    }

    private advance(hasMissedChanges: boolean): void {
        this.gaps.push(...this.currentGap(hasMissedChanges));
        this.seenAt = this.now();
    }

    private currentGap(hasMissedChanges: boolean): ServicesReport["gaps"] {
        const milliseconds = this.now() - this.seenAt;
        return hasMissedChanges || milliseconds > MAX_SILENCE.milliseconds ? [{ at: this.seenAt, milliseconds }] : [];
    }
}
