import type { V1Pod, V1ReplicaSet } from "@kubernetes/client-node";
import { labelTest } from "../../drain/objects/labelSelector";
import { HASH_LABEL, RELEASED_LABEL, releasedFrom } from "../../drain/objects/podOwners";
import { controllerOf, isActive, serves } from "../../drain/objects/podView";
import { HOLD_LABEL, heldDeployments, newestFirst } from "../../drain/replacements/surgeState";
import { ApiError, CONFLICT, NoAnswerError, orUndefined } from "../../ports/apiErrors";
import type { ClusterReads } from "../../ports/clusterReads";
import type { PodIdentity, PodRelease } from "../../ports/pods";
import type { ApiCaller } from "./client/apiCaller";
import { patchBody, retryOnConflict } from "./client/apiRequests";
import { freshReads } from "./client/freshReads";
import { deletePod, podPath } from "./podDeletion";

const DELETION_COST = "controller.kubernetes.io/pod-deletion-cost";
const LOWEST_COST = "-2147483647";
/** Forbidden, and invalid. */
const DENIED = [403, 422];
/** The `minReadySeconds` of a hold, unless the Deployment's progress deadline is shorter. */
const HOLD_SECONDS = 120;

/** Releases pods from their ReplicaSets, over the Kubernetes API. */
export function podRelease(api: ApiCaller): PodRelease {
    return {
        release: (pod, { dryRun }) => orDenial(() => retryOnConflict(() => release(api, pod, dryRun))),
        takeBack: (pod) => retryOnConflict(() => takeBack(api, pod)),
        removeHolds: () => retryOnConflict(() => removeHolds(api)),
    };
}

/** The owner reference keeps Argo CD from pruning the pod, and lets it go with its Deployment. */
async function release(api: ApiCaller, identity: PodIdentity, dryRun: boolean): Promise<void> {
    const reads = freshReads(api);
    const pod = await activePod(reads, identity);
    if (pod === undefined || releasedFrom(pod) !== undefined) return;
    const [controller, hash] = [controllerOf(pod), pod.metadata?.labels?.[HASH_LABEL]];
    const set = controller && (await reads.read("apps/v1/replicasets", controller.name, identity.namespace));
    const deployment = set && controllerOf(set);
    if (deployment === undefined || hash === undefined) throw new Error(`pod ${identity.name} has left its Deployment`);
    const { apiVersion, kind, name, uid } = deployment;
    const others = (pod.metadata?.ownerReferences ?? []).filter((each) => each !== controller);
    const ownerReferences = [...others, { apiVersion, kind, name, uid }];
    await patchPod(api, pod, { labels: { [HASH_LABEL]: null, [RELEASED_LABEL]: hash }, ownerReferences }, dryRun);
}

async function takeBack(api: ApiCaller, identity: PodIdentity): Promise<void> {
    const reads = freshReads(api);
    const pod = await activePod(reads, identity);
    const hash = pod?.metadata?.labels?.[RELEASED_LABEL];
    if (pod === undefined || hash === undefined) return;
    const labels = { ...pod.metadata?.labels, [HASH_LABEL]: hash };
    const where = { namespace: identity.namespace, labels: { matchLabels: { [HASH_LABEL]: hash } } };
    const sets = await reads.list("apps/v1/replicasets", where);
    const set = sets.find(({ spec }) => spec && labelTest(spec.selector)(labels));
    // A rollout has finished and removed the ReplicaSet, or the Deployment is gone.
    if (set === undefined) return deletePod(api, identity);
    await markSurplus(api, set);
    const { name, uid } = set.metadata ?? {};
    // Without a moment as an orphan, which the deletion of its ReplicaSet would leave behind.
    const owner = { apiVersion: "apps/v1", kind: "ReplicaSet", name, uid, controller: true, blockOwnerDeletion: true };
    const others = (pod.metadata?.ownerReferences ?? []).filter((each) => each !== releasedFrom(pod));
    const change = { labels: { [HASH_LABEL]: hash, [RELEASED_LABEL]: null }, ownerReferences: [...others, owner] };
    await patchPod(api, pod, change, false);
}

/** With one pod more, a ReplicaSet deletes one that is not ready, or else any, which may have data. This makes it the newest. */
async function markSurplus(api: ApiCaller, { metadata, spec }: V1ReplicaSet): Promise<void> {
    const pods = await freshReads(api).list("v1/pods", {
        namespace: metadata?.namespace,
        labels: spec?.selector ?? {},
    });
    const kept = pods.filter((pod) => serves(pod) && pod.metadata?.annotations?.[DELETION_COST] !== LOWEST_COST);
    const [newest] = kept.sort(newestFirst);
    if (newest === undefined || kept.length < (spec?.replicas ?? 1)) return;
    await patchPod(api, newest, { annotations: { [DELETION_COST]: LOWEST_COST } }, false);
}

async function activePod(reads: ClusterReads, { namespace, name, uid }: PodIdentity): Promise<V1Pod | undefined> {
    const pod = await reads.read("v1/pods", name, namespace);
    return pod?.metadata?.uid === uid && isActive(pod) ? pod : undefined;
}

/** Changes the metadata of the version that was read. */
async function patchPod(api: ApiCaller, { metadata = {} }: V1Pod, change: object, dryRun: boolean): Promise<void> {
    const { namespace = "", name, resourceVersion } = metadata;
    const request = { path: podPath(namespace, name), query: dryRun ? { dryRun: "All" } : {} };
    await orUndefined(patchBody(api, "merge", { ...request, object: { metadata: { ...change, resourceVersion } } }));
}

async function removeHolds(api: ApiCaller): Promise<void> {
    for (const { metadata: { namespace, name, resourceVersion } = {}, spec } of await heldDeployments(
        freshReads(api),
    )) {
        const isOurs = spec?.minReadySeconds === Math.min(HOLD_SECONDS, (spec?.progressDeadlineSeconds ?? 600) - 1);
        const metadata = { labels: { [HOLD_LABEL]: null }, resourceVersion };
        const object = { metadata, ...(isOurs && { spec: { minReadySeconds: null } }) };
        const path = `/apis/apps/v1/namespaces/${namespace}/deployments/${name}`;
        await orUndefined(patchBody(api, "merge", { path, object }));
    }
}

/** @returns the message of a denial by RBAC or admission @throws any other failure */
async function orDenial(change: () => Promise<void>): Promise<string | undefined> {
    try {
        await change();
        return undefined;
    } catch (error) {
        const refusal = error instanceof NoAnswerError ? error.refusals.at(-1) : error;
        if (!(refusal instanceof ApiError) || refusal.code === CONFLICT) throw error;
        const isDenied = refusal.isDenial || DENIED.includes(refusal.code) || refusal.reason.includes("webhook");
        if (!isDenied) throw error;
        return refusal.reason;
    }
}
