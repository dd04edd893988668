import type { V1EndpointSlice, V1Service } from "@kubernetes/client-node";
import { orUndefined } from "../../ports/apiErrors";
import type { ApiCaller } from "../kubernetes/client/apiCaller";
import { readJson } from "../kubernetes/client/apiRead";
import { slicesOf } from "../../drain/objects/endpoints";
import { freshReads } from "../kubernetes/client/freshReads";

/** One server behind a Service. */
export interface Replica {
    /** Its base path on the API server. */
    readonly proxyPath: string;
    /** Undefined if the API server chooses the pod. */
    readonly pod?: string;
}

/**
 * The ready pods of a Service, because its proxy would choose one at random. Returns the Service itself if it has
 * only one pod or no ready pod, or does not exist: the API server's response then explains the problem.
 * @param service `NAMESPACE/[https:]NAME:PORT[/PREFIX]`
 */
export async function replicasOf(api: ApiCaller, service: string): Promise<Replica[]> {
    const [namespace, target = ""] = service.split("/");
    const [port, name, ...scheme] = target.split(":").reverse();
    const [found, slices] = await Promise.all([
        orUndefined(readJson<V1Service>(api, `/api/v1/namespaces/${namespace}/services/${name}`)),
        slicesOf(freshReads(api), namespace, name),
    ]);
    const servicePort = found?.spec?.ports?.find((each) => each.name === port || String(each.port) === port);
    const pods = servicePort === undefined ? [] : podsOf(slices, servicePort.name ?? "");
    const ready = pods.filter(({ isReady }) => isReady);
    if (pods.length === 1 || ready.length === 0) return [{ proxyPath: proxyPath(service) }];
    return ready.map(({ pod, port }) => ({ pod, proxyPath: proxyPath(service, [...scheme, pod, port].join(":")) }));
}

/** The base path of a Service on the API server, or of one of its pods. @param pod `[https:]NAME:PORT` */
export function proxyPath(service: string, pod?: string): string {
    const [namespace, target, ...prefix] = service.split("/");
    const object = pod === undefined ? ["services", target] : ["pods", pod];
    return ["/api/v1/namespaces", namespace, ...object, "proxy", ...prefix].join("/");
}

interface Endpoint {
    readonly pod: string;
    readonly port: number;
    readonly isReady: boolean;
}

/** Sorted by name. Each pod is listed once, although a dual-stack Service has it in two slices. */
function podsOf(slices: readonly V1EndpointSlice[], portName: string): Endpoint[] {
    const pods = new Map<string, Endpoint>();
    for (const { ports, endpoints } of slices) {
        const port = ports?.find(({ name = "" }) => name === portName)?.port;
        for (const { targetRef, conditions = {} } of endpoints ?? []) {
            if (port === undefined || targetRef?.kind !== "Pod" || targetRef.name === undefined) continue;
            // `ready` is always true with publishNotReadyAddresses, which Alertmanager's peers need.
            const isReady = (conditions.serving ?? conditions.ready ?? true) && !conditions.terminating;
            pods.set(targetRef.name, { pod: targetRef.name, port, isReady });
        }
    }
    return [...pods.values()].sort((one, other) => one.pod.localeCompare(other.pod));
}
