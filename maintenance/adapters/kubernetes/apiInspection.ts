import type { CoreV1Event, V1Pod } from "@kubernetes/client-node";
import type { Duration } from "../../../model/duration";
import type { ClusterInventory } from "../../../model/inventory";
import type { LeaseRecord } from "../../cluster/runStore";
import type { MovableIngress } from "../../cluster/services";
import { openApiCaller, type ApiCaller } from "./apiCaller";
import { readBody } from "./apiRead";
import { type ComponentCrash, componentCrashes } from "./componentCrashes";
import type { ClusterAccess } from "./kubeconfig";
import { movableIngress } from "./movableIngress";
import { openRunLease } from "./runRecords";

/** A pending pod for which the kubelet could not create a sandbox. */
export interface SandboxFailure {
    /** `namespace/name`. */
    readonly pod: string;
    readonly node: string;
    /** When the kubelet accepted the pod. */
    readonly since: Date;
    /** Of the pod's last FailedCreatePodSandBox event. */
    readonly failedAt: Date;
    readonly message: string;
}

/** Reads of `quorate status` that may fail without failing the others, each from the given API server. */
export interface ApiInspection {
    /** The cluster lock's Lease, if it exists. */
    lease(server: string): Promise<LeaseRecord | undefined>;
    movableIngress(server: string, inventory: ClusterInventory): Promise<readonly MovableIngress[]>;
    componentCrashes(server: string): Promise<readonly ComponentCrash[]>;
    sandboxFailures(server: string): Promise<readonly SandboxFailure[]>;
}

/** A sample is enough to name a node, and keeps the cost independent of the cluster's size. */
const LIMIT = "500";

/** @param timeout of each request */
export function openApiInspection(access: ClusterAccess, timeout: Duration): ApiInspection {
    const at = (server: string) => openApiCaller(access, [server], timeout);
    return {
        lease: (server) => openRunLease(at(server)).read(),
        movableIngress: (server, inventory) => movableIngress(at(server), inventory),
        componentCrashes: (server) => componentCrashes(at(server)),
        sandboxFailures: (server) => sandboxFailures(at(server)),
    };
}

async function sandboxFailures(api: ApiCaller): Promise<readonly SandboxFailure[]> {
    const pods = (await firstPage<V1Pod>(api, "pods", "status.phase=Pending,spec.nodeName!=")).filter(awaitsSandbox);
    // Events have no watch cache, so etcd reads all of them for this query.
    if (pods.length === 0) return [];
    const events = await firstPage<CoreV1Event>(api, "events", "reason=FailedCreatePodSandBox");
    const timeOf = (event: CoreV1Event) => new Date(event.lastTimestamp ?? event.metadata.creationTimestamp ?? 0);
    const oldestFirst = events.toSorted((a, b) => timeOf(a).getTime() - timeOf(b).getTime());
    const lastEvents = new Map(oldestFirst.map((event) => [event.involvedObject.uid, event]));
    return pods.flatMap(({ metadata, spec, status }) => {
        const event = lastEvents.get(metadata?.uid);
        if (event === undefined) return [];
        return {
            pod: `${metadata?.namespace}/${metadata?.name}`,
            node: spec?.nodeName ?? "",
            since: new Date(status?.startTime ?? timeOf(event)),
            failedAt: timeOf(event),
            message: event.message ?? "",
        };
    });
}

/** Leaves out pods that configure their own sandbox: their failure says nothing about the node. */
function awaitsSandbox({ metadata, spec, status }: V1Pod): boolean {
    const condition = status?.conditions?.find(({ type }) => type === "PodReadyToStartContainers");
    const isCustom = spec?.runtimeClassName !== undefined || (spec?.securityContext?.sysctls ?? []).length > 0;
    return condition?.status !== "True" && metadata?.deletionTimestamp === undefined && !isCustom;
}

async function firstPage<T>(api: ApiCaller, resource: string, fieldSelector: string): Promise<readonly T[]> {
    const body = await readBody(api, { path: `/api/v1/${resource}`, query: { fieldSelector, limit: LIMIT } });
    return (JSON.parse(body.toString()) as { items?: T[] | null }).items ?? [];
}
