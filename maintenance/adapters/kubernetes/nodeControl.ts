import type { V1Node, V1Taint, V1Pod } from "@kubernetes/client-node";
import pLimit from "p-limit";
import { ZONE_LABEL } from "../../../model/spread";
import { tolerates } from "../../../model/tolerates";
import { CONTROL_PLANE_ROLE } from "../../../model/labels";
import {
    EXCLUSION,
    type NodeControl,
    type NodeView,
    OUT_OF_SERVICE_TAINT,
    REMEDIATION_EXCLUSION,
    type Resources,
    type StrandedPods,
    CORDONED_BY,
} from "../../ports/nodes";
import { orUndefined } from "../../ports/apiErrors";
import type { ApiCaller } from "./client/apiCaller";
import { attachedVolumes } from "../../drain/volumes/attachedVolumes";
import { patchBody, readJson, retryOnConflict, writeJson } from "./client/apiRequests";
import type { ClusterReads, MetadataOnly } from "../../ports/clusterReads";
import { freshReads, listPages, METADATA_ONLY } from "./client/freshReads";
import { missingLocalPods, nodeLocalPods, unreadyLocalPods, localPodKey } from "../../drain/nodeWork";
import { nodeFacts, lacksFlannel } from "./node";
import {
    belongsToNode,
    claimsOf,
    CORDON_TAINT,
    identityOf,
    isEndedByShutdown,
    isFinished,
    isMirror,
    NOTHING,
    podsOnNodes,
    qualifiedName,
    readResources,
    requestsOf,
    sum,
} from "../../drain/objects/podView";
import { deletePod } from "./podDeletion";
import { readRebooters } from "./rebooters";
import { readRemediators } from "./remediation";

/** Taints nodes that are still to be rebooted, so that the scheduler prefers the others. */
export const AVOIDED_TAINT = "quorate.dev/reboot-pending";
const AVOIDED = { key: AVOIDED_TAINT, effect: "PreferNoSchedule" } as const;

/**
 * The taints of a node whose kubelet or network is down. The node lifecycle controller removes the NoExecute ones at
 * its next check, every 5 s (`--node-monitor-period`). Until then, pods without a toleration are not scheduled there,
 * or are evicted again.
 */
const NOT_READY_TAINTS: ReadonlySet<string> = new Set([
    "node.kubernetes.io/not-ready",
    "node.kubernetes.io/unreachable",
    "node.kubernetes.io/network-unavailable",
    // Cilium's operator removes it once the node's agent is ready.
    "node.cilium.io/agent-not-ready",
]);

/** The resources and pod slots that a node's pods use. */
interface Load {
    readonly requested: Resources;
    readonly pods: number;
}
const EMPTY: Load = { requested: NOTHING, pods: 0 };
/** If its pods were not read, a node counts as full rather than empty. */
const UNKNOWN: Load = { requested: { cpu: Infinity, memory: Infinity }, pods: Infinity };
/** kubelet's default for `maxPods`. */
const DEFAULT_MAX_PODS = 110;
/** Nodes that are patched concurrently. */
const PARALLEL = 20;

/** A merge patch. */
type NodePatch = Partial<Record<"metadata" | "spec", object>>;

const nodePath = (name: string): string => `/api/v1/nodes/${encodeURIComponent(name)}`;

/** Nodes over the Kubernetes API. @param reads the source of reads, which may be cached */
export function openNodeControl(api: ApiCaller, reads: ClusterReads = freshReads(api)): NodeControl {
    /**
     * Applies the patch that `change` computes from the current node, with retries on conflict. Undefined means no
     * change.
     */
    const patch = (name: string, change: (node: V1Node) => NodePatch | undefined): Promise<void> =>
        retryOnConflict(async () => {
            const node = await readJson<V1Node>(api, nodePath(name));
            const wanted = change(node);
            if (wanted === undefined) return;
            const body = {
                ...wanted,
                metadata: { ...wanted.metadata, resourceVersion: node.metadata?.resourceVersion },
            };
            await patchBody(api, "merge", { path: nodePath(name), object: body });
        });
    /** Like `patch`, but ignores a deleted node, which has nothing to roll back. */
    const patchIfExists = (...args: Parameters<typeof patch>) => orUndefined(patch(...args));
    return {
        async list({ withRequests = true } = {}) {
            const [nodes, pods] = await Promise.all([
                reads.list("v1/nodes"),
                withRequests ? reads.list("v1/pods") : undefined,
            ]);
            const loads = pods && loadByNode(pods);
            return nodes.map((node) => nodeView(node, loads && (loads.get(node.metadata?.name ?? "") ?? EMPTY)));
        },
        async matching(labelSelector) {
            const request = { path: "/api/v1/nodes", accept: METADATA_ONLY, query: { labelSelector } };
            return (await listPages<MetadataOnly>(api, request)).map(({ metadata }) => metadata?.name ?? "");
        },
        async node(name) {
            const node = await reads.read("v1/nodes", name);
            return node && nodeView(node);
        },
        cordon: (name, runId, options) => patch(name, (node) => cordonPatch(node, runId, options?.exclude ?? false)),
        uncordon: (name, runId) => patchIfExists(name, (node) => uncordonPatch(node, runId)),
        async setAvoided(names, avoided) {
            const limit = pLimit(PARALLEL);
            const patches = names.map((name) =>
                limit(() => patchIfExists(name, (node) => taintPatch(node, AVOIDED, avoided))),
            );
            // Wait for every patch before throwing. A patch still in flight could be applied after its rollback.
            await Promise.allSettled(patches);
            await Promise.all(patches);
        },
        setOutOfService: async (name, isOut) =>
            void (await patchIfExists(name, (node) => taintPatch(node, OUT_OF_SERVICE_TAINT, isOut))),
        strandedPods: async (name) => strandedPods(await podsOnNodes(reads, [name])),
        async removeEnded(name) {
            const ended = (await podsOnNodes(reads, [name])).filter(
                (pod) => belongsToNode(pod) && !isMirror(pod) && isEndedByShutdown(pod),
            );
            await Promise.all(ended.map((pod) => deletePod(api, identityOf(pod))));
            return ended.map(qualifiedName);
        },
        async remove(name) {
            await orUndefined(writeJson(api, "DELETE", { path: nodePath(name) }));
        },
        rebooters: () => readRebooters(api, reads),
        remediators: () => readRemediators(api, reads),
        volumesAttached: (name, claims) => attachedVolumes(reads, name, claims),
        nodeLocalPods: async (name) => nodeLocalPods(reads, await podsOnNodes(reads, [name])),
        missingLocalPods: async (name, before) => missingLocalPods(reads, await podsOnNodes(reads, [name]), before),
        unreadyLocalPods: async (name, before, excused = []) => {
            const required = (await podsOnNodes(reads, [name])).filter((pod) => !excused.includes(localPodKey(pod)));
            return unreadyLocalPods(reads, required, before);
        },
    };
}

function nodeView(node: V1Node, { requested, pods }: Load = UNKNOWN): NodeView {
    const facts = nodeFacts(node);
    const taints = node.spec?.taints ?? [];
    const address = node.status?.addresses?.find(({ type }) => type === "InternalIP")?.address;
    const zone = node.metadata?.labels?.[ZONE_LABEL];
    const since = node.status?.conditions?.find(({ type }) => type === "Ready")?.lastTransitionTime;
    return {
        ...facts,
        ...(!facts.ready && since !== undefined && { notReadySince: new Date(since) }),
        ...(taints.some(({ key }) => key === OUT_OF_SERVICE_TAINT.key) && { outOfService: true }),
        ...(zone && { zone }),
        ...(address !== undefined && { address }),
        podCidr: node.spec?.podCIDR,
        lacksFlannel: lacksFlannel(node),
        excluded: node.metadata?.labels?.[EXCLUSION.label] === EXCLUSION.value,
        excludedFromRemediation: node.metadata?.labels?.[REMEDIATION_EXCLUSION.marker] !== undefined,
        cordonedByRun: facts.cordoned ? node.metadata?.annotations?.[CORDONED_BY] : undefined,
        notReadyTaints: [...new Set(taints.map(({ key }) => key))].filter((key) => NOT_READY_TAINTS.has(key)),
        avoided: taints.some(({ key }) => key === AVOIDED_TAINT),
        reserved: taints.some(({ key, effect }) => key === CONTROL_PLANE_ROLE && effect !== "PreferNoSchedule"),
        bootId: node.status?.nodeInfo?.bootID ?? "",
        allocatable: readResources(node.status?.allocatable),
        requested,
        freePodSlots: Math.max(0, Number(node.status?.allocatable?.["pods"] ?? DEFAULT_MAX_PODS) - pods),
    };
}

/** Sorts the pods of a dead node by what the out-of-service taint does to them. Pure. */
export function strandedPods(pods: readonly V1Pod[]): StrandedPods {
    const running = pods.filter((pod) => !isFinished(pod));
    const movable = running.filter((pod) => !belongsToNode(pod));
    const leaving = movable.filter((pod) => secondsTolerated(pod) <= 0);
    const tolerating = movable.filter((pod) => secondsTolerated(pod) > 0);
    const timeLimit = (seconds: number): string => (seconds === Infinity ? "" : ` (for at most ${seconds} s)`);
    // The node controller changes only the condition Ready, so this one is as kubelet last reported it.
    const wasReady = ({ status }: V1Pod): boolean =>
        status?.conditions?.some((each) => each.type === "ContainersReady" && each.status === "True") === true;
    return {
        leaving: leaving.map(qualifiedName),
        tolerating: tolerating.map((pod) => qualifiedName(pod) + timeLimit(secondsTolerated(pod))),
        claims: leaving.flatMap(claimsOf),
        unready: running.filter((pod) => belongsToNode(pod) && !wasReady(pod)).map(localPodKey),
    };
}

/** The first matching toleration decides. Garbage collection deletes a terminating pod whatever it tolerates. */
function secondsTolerated({ metadata, spec }: V1Pod): number {
    const toleration = spec?.tolerations?.find((each) => tolerates(each, OUT_OF_SERVICE_TAINT));
    if (toleration === undefined || metadata?.deletionTimestamp !== undefined) return 0;
    return toleration.tolerationSeconds ?? Infinity;
}

function loadByNode(pods: readonly V1Pod[]): ReadonlyMap<string, Load> {
    const loads = new Map<string, Load>();
    for (const pod of pods) {
        if (isFinished(pod)) continue;
        const node = pod.spec?.nodeName ?? "";
        const { requested, pods: count } = loads.get(node) ?? EMPTY;
        loads.set(node, { requested: sum(requested, requestsOf(pod)), pods: count + 1 });
    }
    return loads;
}

function cordonPatch({ metadata, spec }: V1Node, runId: string, exclude: boolean): NodePatch | undefined {
    const { label, marker } = REMEDIATION_EXCLUSION;
    const labels = labelPatch({
        ...(exclude && metadata?.labels?.[EXCLUSION.label] === undefined && { [EXCLUSION.label]: EXCLUSION.value }),
        ...(metadata?.labels?.[label] === undefined && { [label]: "true", [marker]: "true" }),
    });
    if (spec?.unschedulable === true) return labels && { metadata: labels };
    return { metadata: { ...labels, annotations: { [CORDONED_BY]: runId } }, spec: { unschedulable: true } };
}

/**
 * Removes the unschedulable taint together with the cordon, so that the node is schedulable immediately. The node
 * lifecycle controller would remove it too, but tries only once, and gives up after a conflicting write.
 */
function uncordonPatch(node: V1Node, runId: string): NodePatch | undefined {
    const { label, marker } = REMEDIATION_EXCLUSION;
    const present = node.metadata?.labels ?? {};
    const cordonedBy = node.metadata?.annotations?.[CORDONED_BY];
    const isHeldByOtherRun = node.spec?.unschedulable === true && cordonedBy !== undefined && cordonedBy !== runId;
    const labels = labelPatch({
        ...(present[EXCLUSION.label] === EXCLUSION.value && { [EXCLUSION.label]: null }),
        ...(marker in present && !isHeldByOtherRun && { [label]: null, [marker]: null }),
    });
    if (cordonedBy !== runId) return labels && { metadata: labels };
    return {
        metadata: { ...labels, annotations: { [CORDONED_BY]: null } },
        spec: { unschedulable: false, taints: taintsExcept(node, CORDON_TAINT.key) },
    };
}

function labelPatch(labels: Readonly<Record<string, string | null>>): object | undefined {
    return Object.keys(labels).length === 0 ? undefined : { labels };
}

function taintPatch(node: V1Node, taint: V1Taint, isWanted: boolean): NodePatch | undefined {
    const others = taintsExcept(node, taint.key);
    if (isWanted === others.length < (node.spec?.taints ?? []).length) return undefined;
    return { spec: { taints: [...others, ...(isWanted ? [taint] : [])] } };
}

function taintsExcept({ spec }: V1Node, key: string): V1Taint[] {
    return (spec?.taints ?? []).filter((taint) => taint.key !== key);
}
