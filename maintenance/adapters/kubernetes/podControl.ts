import type { V1Eviction, V1Pod } from "@kubernetes/client-node";
import type { EvictablePod, EvictionResult, PodControl, PodIdentity } from "../../ports/pods";
import { ApiError, NoAnswerError, FORBIDDEN, UNAUTHORIZED } from "../../ports/apiErrors";
import type { ApiCaller } from "./client/apiCaller";
import { createBody, patchBody } from "./client/apiRequests";
import { freshReads } from "./client/freshReads";
import { deletePod, isGone, podPath } from "./podDeletion";
import { blockingBudgets } from "../../drain/evictions/budgets";
import { podRelease } from "./podRelease";

/** The authorizer's message, which distinguishes missing RBAC permissions from an admission denial. */
const NOT_AUTHORIZED = /User ".*" cannot create resource "pods\/eviction"/;
const BUDGET = /disruption ?budget/i;

/** Changes to pods over the Kubernetes API. */
export function openPodControl(api: ApiCaller): PodControl {
    return {
        evict: (pod, { dryRun }) => evict(api, pod, dryRun),
        delete: (pod) => deletePod(api, pod),
        markUnready: (pod, { dryRun }) => markUnready(api, pod, dryRun),
        tryCreate: (pod) => tryCreate(api, pod),
        ...podRelease(api),
    };
}

/**
 * One attempt with Eviction v1 (kubernetes.io/docs/concepts/scheduling-eviction/api-eviction). The UID precondition
 * protects a newer pod with the same name, such as a StatefulSet's. Every response about the pod is a result rather
 * than an error: PDBs reject with 429 and 500, admission with any code, and a terminating namespace with 403.
 * @throws if no API server responds, or none accepts the credentials
 */
async function evict(api: ApiCaller, pod: EvictablePod, dryRun: boolean): Promise<EvictionResult> {
    const { namespace, name, uid } = pod;
    const body: V1Eviction = {
        apiVersion: "policy/v1",
        kind: "Eviction",
        metadata: { namespace, name },
        deleteOptions: { preconditions: { uid }, ...(dryRun ? { dryRun: ["All"] } : {}) },
    };
    const path = `${podPath(namespace, name)}/eviction`;
    try {
        await createBody(api, { path, query: dryRun ? { dryRun: "All" } : {}, object: body });
        return { kind: "evicted" };
    } catch (error) {
        if (isGone(error)) return { kind: "gone" };
        const refusal = refusalIn(error);
        if (refusal === undefined) throw error;
        if (refusal.code === FORBIDDEN && NOT_AUTHORIZED.test(refusal.reason)) {
            return { kind: "forbidden", reason: refusal.reason };
        }
        const budgetMessage = refusal.causes.find(({ reason }) => reason === "DisruptionBudget")?.message;
        const reason = budgetMessage ?? refusal.reason;
        // The PDB's name only improves the message, so a failed lookup does not change the result.
        const budget = BUDGET.test(reason) ? await blockingBudgets(freshReads(api), pod, reason).catch(() => "") : "";
        return { kind: "blocked", budget, reason };
    }
}

/** The rejection of an eviction by the API server, or by a webhook that it called. */
function refusalIn(error: unknown): ApiError | undefined {
    if (error instanceof NoAnswerError) return error.refusals.at(-1);
    return error instanceof ApiError && (error.code !== UNAUTHORIZED || error.isDenial) ? error : undefined;
}

/** Sets the Ready condition to false; the other conditions stay. If another pod has the name by now, its kubelet corrects that. */
async function markUnready(api: ApiCaller, pod: PodIdentity, dryRun: boolean): Promise<string | undefined> {
    const ready = {
        type: "Ready",
        status: "False",
        reason: "NodeMaintenance",
        message: "quorate has taken the pod out of its Services before it stops",
    };
    try {
        await patchBody(api, "strategic", {
            path: `${podPath(pod.namespace, pod.name)}/status`,
            query: dryRun ? { dryRun: "All" } : {},
            object: { status: { conditions: [ready] } },
        });
        return undefined;
    } catch (error) {
        if (isGone(error)) return undefined;
        if (error instanceof ApiError && (error.code === FORBIDDEN || error.isDenial)) return error.reason;
        throw error;
    }
}

async function tryCreate(api: ApiCaller, pod: V1Pod): Promise<ApiError | undefined> {
    try {
        await createBody(api, { path: podPath(pod.metadata?.namespace ?? ""), query: { dryRun: "All" }, object: pod });
        return undefined;
    } catch (error) {
        const refusal = error instanceof NoAnswerError ? error.refusals.at(-1) : error;
        if (refusal instanceof ApiError) return refusal;
        throw error;
    }
}
