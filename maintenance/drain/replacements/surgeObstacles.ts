import type { V1Pod, V1PodSpec } from "@kubernetes/client-node";
import { isServingPort } from "../../../model/containers";
import { specSurgeObstacle, writableSharedVolumes } from "../../../policies/graph/rollouts";
import type { Value } from "../../../policies/graph/value";
import { readEach } from "../../base/concurrently";
import { orEmpty } from "../../ports/apiErrors";
import type { ClusterReads } from "../../ports/clusterReads";
import type { EvictablePod, PodRelease, SinglePod, SurgeSettings } from "../../ports/pods";
import { labelTest } from "../objects/labelSelector";
import { HASH_LABEL, kindToAwait, ownerKey, readOwner, wantedPods } from "../objects/podOwners";
import { hostPorts, isActive } from "../objects/podView";
import { quotaObstacle } from "../scheduling/quotas";

// Which pods get their replacement first. The plan, `doctor` and the drain all ask here.

const HOSTNAME = "kubernetes.io/hostname";
const GONE = "is being deleted";

/**
 * The given pods that are their owner's only replica, except those that are terminating.
 * @param settings those of a run; if it surges, each release is tried in a server-side dry run
 */
export async function singlePods(
    ports: { readonly reads: ClusterReads; readonly pods: Pick<PodRelease, "release"> },
    pods: readonly EvictablePod[],
    settings?: SurgeSettings,
): Promise<SinglePod[]> {
    const alone = [...Map.groupBy(pods, ownerKey).values()].flatMap((own) => (own.length === 1 ? own : []));
    const found = await readEach(alone, async (pod) => {
        const { namespace, name, uid, owner, node, ending } = pod;
        if (ending || (await wantedPods(ports.reads, pod)) !== 1) return [];
        const obstacle = await surgeObstacle(ports.reads, pod, settings);
        if (obstacle === GONE) return [];
        // Any failure but a denial says nothing about the real request, which is retried.
        const tried = !obstacle && settings?.surge ? ports.pods.release(pod, { dryRun: true }) : undefined;
        const denial = await tried?.catch(() => undefined);
        return { namespace, name, uid, owner, node, obstacle: denial ? `denies a patch (${denial})` : obstacle };
    });
    return found.flat();
}

/** Why its owner cannot start a replacement on another node while the pod runs, as a clause; undefined if it can. */
export async function surgeObstacle(
    reads: ClusterReads,
    pod: EvictablePod,
    settings?: SurgeSettings,
): Promise<string | undefined> {
    const { namespace, name, uid, owner } = pod;
    if (kindToAwait(owner) !== "Deployment") return "is not a Deployment";
    const [{ spec } = {}, object] = await Promise.all([readOwner(reads, pod), reads.read("v1/pods", name, namespace)]);
    if (spec === undefined || object?.spec === undefined || object.metadata?.uid !== uid || !isActive(object))
        return GONE;
    const isOnly = (spec.replicas ?? 1) === 1;
    const [shared] = settings?.surgeShared ? [] : writableSharedVolumes(object.spec as unknown as Value);
    return (
        specSurgeObstacle(spec as Value) ??
        domainObstacle(object, isOnly) ??
        (await claimObstacle(reads, namespace, object.spec)) ??
        (shared && `writes to the volume ${shared}, which a second pod could corrupt (--surge allows that)`) ??
        (await selectorObstacle(reads, object, isOnly && !settings?.surgeShared)) ??
        quotaObstacle(reads, pod, object.spec)
    );
}

/** A rule wider than a node, under which the old pod would keep the new one out of its domain. */
function domainObstacle({ metadata: { namespace = "", labels = {} } = {}, spec }: V1Pod, isOnly: boolean) {
    const apart = spec?.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
    const spreads = isOnly ? [] : (spec?.topologySpreadConstraints ?? []);
    const rule = [
        ...apart.filter(({ namespaces = [namespace] }) => namespaces.includes(namespace)),
        ...spreads.filter(({ whenUnsatisfiable }) => whenUnsatisfiable === "DoNotSchedule"),
    ].find(
        ({ topologyKey, labelSelector, matchLabelKeys = [] }) =>
            topologyKey !== HOSTNAME &&
            !matchLabelKeys.includes(HASH_LABEL) &&
            labelSelector !== undefined &&
            labelTest(labelSelector)(labels),
    );
    return rule && `limits its pods in each ${rule.topologyKey}`;
}

/** The same test as the attach-detach controller's (`IsMultiAttachAllowed` in Kubernetes' pkg/volume/util). */
async function claimObstacle(reads: ClusterReads, namespace: string, spec: V1PodSpec): Promise<string | undefined> {
    for (const name of (spec.volumes ?? []).flatMap((volume) => volume.persistentVolumeClaim?.claimName ?? [])) {
        const claim = await reads.read("v1/persistentvolumeclaims", name, namespace);
        const modes = claim?.status?.accessModes ?? claim?.spec?.accessModes ?? [];
        if (!modes.some((mode) => mode.endsWith("Many")))
            return `has the PVC ${name}, which only one node at a time can use`;
    }
    return undefined;
}

/** @param needsClients whether a second pod must save requests, or satisfy a PDB; it may be a second scheduler */
async function selectorObstacle(reads: ClusterReads, pod: V1Pod, needsClients: boolean): Promise<string | undefined> {
    const { namespace, labels = {} } = pod.metadata ?? {};
    if (labels[HASH_LABEL] === undefined) return `has a pod without the label ${HASH_LABEL}`;
    const [services, budgets, policies, daemonSets] = await Promise.all([
        reads.list("v1/services", { namespace }),
        reads.list("policy/v1/poddisruptionbudgets", { namespace }),
        orEmpty(reads.list("networking.k8s.io/v1/networkpolicies", { namespace })),
        reads.list("apps/v1/daemonsets", { namespace }),
    ]);
    const adopter = daemonSets.find(({ spec }) => spec && labelTest(spec.selector)(labels));
    if (adopter !== undefined) return `has pods that DaemonSet ${adopter.metadata?.name} would adopt`;
    const selecting = [
        ...services.filter(({ spec }) => spec?.selector && labelTest({ matchLabels: spec.selector })(labels)),
        ...budgets.filter(({ spec }) => spec?.selector && labelTest(spec.selector)(labels)),
    ];
    const byRevision = [...selecting, ...policies].find(({ spec }) => JSON.stringify(spec).includes(HASH_LABEL));
    if (byRevision !== undefined) return `is selected by its ${HASH_LABEL} in ${byRevision.metadata?.name}`;
    const isWanted = selecting.some(
        ({ spec = {} }) => !("ports" in spec) || spec.ports.some(({ name }) => isServingPort(name)),
    );
    return needsClients && !isWanted && hostPorts(pod).length === 0
        ? "is behind no Service, so a second pod would save no request (--surge starts one)"
        : undefined;
}
