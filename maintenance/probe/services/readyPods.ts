import type { V1EndpointSlice } from "@kubernetes/client-node";
import type { ClusterInventory } from "../../../model/inventory";
import { serviceOf } from "../../drain/objects/endpoints";
import type { ServiceOutage, ServicesReport } from "./outages";

/** A pod, or any other address, behind a Service. */
export interface ServiceEndpoint extends Pick<ServiceOutage, "pod" | "uid" | "host"> {
    /** The same in the slices of both address families. */
    readonly id: string;
    readonly state: "ready" | "unready" | "terminating";
}

/** What a change of its slices has done to a Service. */
export type ServiceChange =
    | { readonly service: string; readonly kind: "ready" | "deleted" }
    /** `lost` are the endpoints that were ready until now. One that is no longer listed counts as terminating. */
    | { readonly service: string; readonly kind: "empty"; readonly lost: readonly ServiceEndpoint[] };

interface Tracked {
    readonly slices: Map<string, readonly ServiceEndpoint[]>;
    ready: readonly ServiceEndpoint[];
    /** How many were ready when it first had any, and the fewest since then. */
    before: number;
    fewest: number;
}

/** The ready pods of every Service, according to its EndpointSlices. Its memory grows only with their number. */
export class ReadyPods {
    private readonly services = new Map<string, Tracked>();
    private readonly hostAt: ReadonlyMap<string, string>;

    constructor({ hosts }: Pick<ClusterInventory, "hosts">) {
        this.hostAt = new Map(hosts.map(({ address, name }) => [address, name]));
    }

    /** By Service. */
    get ready(): [string, readonly ServiceEndpoint[]][] {
        return [...this.services].map(([service, { ready }]) => [service, ready]);
    }

    /** Replaces all slices. */
    replace(slices: readonly V1EndpointSlice[]): ServiceChange[] {
        for (const tracked of this.services.values()) tracked.slices.clear();
        for (const slice of slices) this.store(slice, false);
        return [...this.services].map(([service, tracked]) => this.count(service, tracked));
    }

    /** Applies the change of one slice. */
    update(slice: V1EndpointSlice, isDeleted: boolean): ServiceChange[] {
        const stored = this.store(slice, isDeleted);
        return stored === undefined ? [] : [this.count(...stored)];
    }

    summary(): Pick<ServicesReport, "watched" | "lowest"> {
        const [lowest] = [...this.services]
            .filter(([, { fewest, before }]) => fewest > 0 && fewest < before)
            .map(([service, { fewest, before }]) => ({ service, ready: fewest, before }))
            .sort((left, right) => left.ready / left.before - right.ready / right.before);
        return { watched: this.services.size, ...(lowest && { lowest }) };
    }

    private store(slice: V1EndpointSlice, isDeleted: boolean): [string, Tracked] | undefined {
        const [service, name = ""] = [serviceOf(slice), slice.metadata?.name];
        if (service === undefined) return undefined;
        const tracked = this.services.getOrInsert(service, { slices: new Map(), ready: [], before: 0, fewest: 0 });
        const own = (slice.endpoints ?? []).map(({ addresses: [address = ""], conditions, nodeName, targetRef }) => {
            // With `publishNotReadyAddresses`, only `serving` says whether the pod is ready.
            const isReady = (conditions?.serving ?? conditions?.ready) !== false;
            const state = conditions?.terminating ? "terminating" : isReady ? "ready" : "unready";
            const { name: pod, uid } = targetRef?.kind === "Pod" ? targetRef : {};
            return { id: uid ?? address, pod, uid, host: nodeName ?? this.hostAt.get(address), state } as const;
        });
        if (isDeleted) tracked.slices.delete(name);
        else tracked.slices.set(name, own);
        return [service, tracked];
    }

    /** A Service without pods keeps an empty slice, so one without any slice is deleted. */
    private count(service: string, tracked: Tracked): ServiceChange {
        if (tracked.slices.size === 0) {
            this.services.delete(service);
            return { service, kind: "deleted" };
        }
        const all = [...tracked.slices.values()].flat();
        const earlier = tracked.ready;
        tracked.ready = [...new Map(all.filter(({ state }) => state === "ready").map((one) => [one.id, one])).values()];
        if (tracked.before === 0) tracked.before = tracked.fewest = tracked.ready.length;
        tracked.fewest = Math.min(tracked.fewest, tracked.ready.length);
        if (tracked.ready.length > 0) return { service, kind: "ready" };
        const states = new Map(all.map(({ id, state }) => [id, state]));
        const lost = earlier.map((one) => ({ ...one, state: states.get(one.id) ?? "terminating" }));
        return { service, kind: "empty", lost };
    }
}
