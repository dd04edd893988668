import type { CoreV1Event, V1Pod } from "@kubernetes/client-node";
import { redact } from "../../base/redact";
import type { SandboxFailure } from "../../ports/components";
import type { ApiCaller } from "./client/apiCaller";
import { readBody } from "./client/apiRead";
import { listedIn } from "./client/listResponse";

/** A sample is enough to name a node, and keeps the cost independent of the cluster's size. */
const LIMIT = "500";

/** A sample of the pods whose sandbox cannot be created. */
export async function sandboxFailures(api: ApiCaller): Promise<readonly SandboxFailure[]> {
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
            message: redact(event.message ?? ""),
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
    return listedIn<T>(JSON.parse(body.toString()), resource);
}
