import type { V1Deployment } from "@kubernetes/client-node";
import { createHash } from "node:crypto";
import { ownerKey } from "../../drain/objects/podOwners";
import type { RolloutChanges } from "../../ports/rollouts";
import { ApiError, CONFLICT, NoAnswerError, orUndefined } from "../../ports/apiErrors";
import type { ApiCaller } from "./client/apiCaller";
import { patchBody, retryOnConflict } from "./client/apiRead";
import { freshReads, listPages } from "./client/freshReads";
import { RESTARTED_AT, restartedAt } from "./deployment";
import { deploymentOf, isStaying, lacking } from "./rolloutStatus";

/**
 * Marks a Deployment whose `minReadySeconds` quorate has set to hold its old pod. The value is that pod's node, so the
 * node's next drain finds a hold that a killed run has left, even without a journal.
 */
const HELD_ON = "quorate.dev/surge-from";
/** A hold expires by itself, so the rollout finishes even if quorate is killed. */
const HOLD_SECONDS = 120;
const DEFAULT_PROGRESS_DEADLINE = 600;

interface Patch {
    readonly labels?: object;
    readonly spec?: object;
}

/** Restarts of Deployments over the Kubernetes API. */
export function rolloutChanges(api: ApiCaller): RolloutChanges {
    const reads = freshReads(api);
    return {
        restart: (pod) =>
            orDenial(() =>
                retryOnConflict(async () => {
                    const deployment = await deploymentOf(reads, pod);
                    if (deployment === undefined || lacking(deployment).length > 0) return;
                    if (restartedAt(deployment) === pod.at || !(await isStaying(reads, pod))) return;
                    await patch(api, deployment, restartPatch(deployment, pod.node, pod.at));
                }),
            ),
        release: (node, pods) =>
            retryOnConflict(async () => {
                for (const held of await heldDeployments(api, node)) {
                    const { namespace = "", name } = held.metadata ?? {};
                    const key = ownerKey({ namespace, owner: `Deployment/${name}` });
                    const isWanted = pods?.some((pod) => ownerKey(pod) === key) ?? true;
                    if (isWanted) await patch(api, held, releasePatch(held));
                }
            }),
        revert: (pod) =>
            retryOnConflict(async () => {
                const deployment = await deploymentOf(reads, pod);
                if (deployment === undefined || restartedAt(deployment) !== pod.at) return;
                if (!(await isStaying(reads, pod))) return;
                const { labels, spec } = releasePatch(deployment);
                const template = restartTemplate(pod.restartedAt ?? null);
                await patch(api, deployment, { ...(labels && { labels }), spec: { ...spec, template } });
            }),
    };
}

/** The Deployments with a hold on a pod of this node, by default of any node. */
export async function heldDeployments(api: ApiCaller, node?: string): Promise<V1Deployment[]> {
    const value = node === undefined ? undefined : labelValue(node);
    const query = { labelSelector: value === undefined ? HELD_ON : `${HELD_ON}=${value}` };
    const listed = await listPages<V1Deployment>(api, { path: "/apis/apps/v1/deployments", query });
    return listed.filter(({ metadata }) => {
        const found = metadata?.labels?.[HELD_ON];
        return found !== undefined && found === (value ?? found);
    });
}

/** Tries a restart in a server-side dry run. @returns why RBAC or admission denies it; undefined if neither does */
export function restartDenial(api: ApiCaller, deployment: V1Deployment, node: string): Promise<string | undefined> {
    const change = restartPatch(deployment, node, new Date().toISOString());
    // Any other failure says nothing about the real request, which is retried.
    return orDenial(() => patch(api, deployment, change, { dryRun: true })).catch(() => undefined);
}

/** A `minReadySeconds` of the Deployment's own is left alone: a change would take the field from its manager. */
function restartPatch(deployment: V1Deployment, node: string, at: string): Patch {
    const template = restartTemplate(at);
    if (deployment.spec?.minReadySeconds && !isHeld(deployment)) return { spec: { template } };
    return { labels: { [HELD_ON]: labelValue(node) }, spec: { template, minReadySeconds: holdSeconds(deployment) } };
}

/** A node's name may have 253 characters, and a label's value 63. */
function labelValue(node: string): string {
    return node.length <= 63 ? node : node.slice(0, 53) + createHash("sha256").update(node).digest("hex").slice(0, 10);
}

function releasePatch(deployment: V1Deployment): Patch {
    if (deployment.metadata?.labels?.[HELD_ON] === undefined) return {};
    return { labels: { [HELD_ON]: null }, ...(isHeld(deployment) && { spec: { minReadySeconds: null } }) };
}

function restartTemplate(at: string | null): object {
    return { metadata: { annotations: { [RESTARTED_AT]: at } } };
}

function isHeld(deployment: V1Deployment): boolean {
    const { metadata, spec } = deployment;
    return metadata?.labels?.[HELD_ON] !== undefined && spec?.minReadySeconds === holdSeconds(deployment);
}

/** The API server requires less than the progress deadline. */
function holdSeconds({ spec }: V1Deployment): number {
    return Math.min(HOLD_SECONDS, (spec?.progressDeadlineSeconds ?? DEFAULT_PROGRESS_DEADLINE) - 1);
}

async function patch(
    api: ApiCaller,
    { metadata }: V1Deployment,
    { labels, spec }: Patch,
    { dryRun = false } = {},
): Promise<void> {
    const { namespace = "", name = "", resourceVersion } = metadata ?? {};
    // A dry run may be made from a cached read.
    const body = { metadata: { labels, ...(!dryRun && { resourceVersion }) }, spec };
    const path = `/apis/apps/v1/namespaces/${encodeURIComponent(namespace)}/deployments/${encodeURIComponent(name)}`;
    await orUndefined(patchBody(api, "merge", { path, query: dryRun ? { dryRun: "All" } : {}, object: body }));
}

/** Forbidden, and invalid. */
const DENIED = [403, 422];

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
