import type { V1Node, V1PersistentVolume, V1Pod, V1PodSpec } from "@kubernetes/client-node";
import { doNotEvictMark, isSafeToEvict, lacksClaim, localVolumes, mountsOf } from "../../../policies/graph/localState";
import type { Value } from "../../../policies/graph/value";
import { allContainersOf } from "../../../policies/graph/workloads";
import type { LocalState, PodVolume } from "../../ports/impact";
import type { EvictablePod } from "../../ports/pods";
import type { ClusterReads } from "../../ports/clusterReads";
import { readEach } from "../../base/concurrently";
import { schedulingProblem } from "../scheduling/placement";
import { readOwner } from "../objects/podOwners";
import { boundClaim, lastingClaimsOf, podsOnNodes } from "../objects/podView";

/** With another `--root-dir`, a volume is not found, and so does not count as empty. */
const KUBELET_PODS = "/var/lib/kubelet/pods";
/**
 * Their operators move a pod's work off the node: KubeVirt migrates a virtual machine when its pod is evicted, and Longhorn
 * allows the eviction of an instance manager once the volumes are safe.
 */
const MOVED_BY_OPERATOR = /^(VirtualMachineInstance\.kubevirt\.io|\w+\.longhorn\.io)\//;

/** What a pod's object says about the state that its eviction destroys. @param owner as `EvictablePod.owner` */
export function localState({ metadata: { labels, annotations } = {}, spec }: V1Pod, owner: string): LocalState {
    const doNotEvict = doNotEvictMark(annotations);
    const mark = doNotEvict !== undefined && { doNotEvict };
    if (MOVED_BY_OPERATOR.test(owner)) return { ...mark, isSafeToEvict: true };
    const podSpec = spec as Value;
    const volumes = localVolumes({ labels, annotations, podSpec, lacksClaim: lacksClaim(owner, podSpec) });
    return {
        ...mark,
        ...(isSafeToEvict(annotations) && { isSafeToEvict: true }),
        ...(volumes.length > 0 && { localVolumes: volumes }),
        ...((spec?.restartPolicy ?? "Always") !== "Always" && !owner.startsWith("Job/") && { runsOnce: true }),
    };
}

/**
 * By UID, the local volumes of these pods, each with its place on the host. They include the claims on a node's disks,
 * which have other files on every node. A pod that is gone has no entry.
 * @param forGood whether the host is being removed, so that no pod returns to it
 */
export async function podVolumes(
    reads: ClusterReads,
    pods: readonly EvictablePod[],
    forGood: boolean,
): Promise<Map<string, PodVolume[]>> {
    const [objects, all] = await Promise.all([
        podsOnNodes(reads, [...new Set(pods.map(({ node }) => node))]),
        pods.some(({ claims }) => claims.length > 0) ? reads.list("v1/persistentvolumes") : [],
    ]);
    const byUid = new Map(objects.map((pod) => [pod.metadata?.uid, pod]));
    const bound = all.filter(({ status }) => status?.phase === "Bound");
    const byClaim = new Map(bound.map((each) => [boundClaim(each), each]));
    let nodes: Promise<V1Node[]> | undefined;
    const entries = await readEach(pods, async (pod) => {
        const object = byUid.get(pod.uid);
        if (object === undefined) return [];
        const own = (pod.localVolumes ?? []).map((volume) => placed(volume, object, byClaim));
        const volumes = [...own, ...hostPathClaims(object, byClaim)];
        const isOnHost = ({ kind, scratch }: PodVolume): boolean => kind === "hostPath" && scratch === undefined;
        const mayReturn = !forGood && !pod.ending && volumes.some(isOnHost);
        const returns =
            mayReturn && (await isPinned(reads, pod, object, byClaim, await (nodes ??= lastingNodes(reads))));
        const judged = volumes.map((volume) => {
            // Its files outlast the pod, and no annotation about an eviction gives them up.
            if (forGood && isOnHost(volume)) return { ...volume, isGivenUp: false };
            if (returns && isOnHost(volume)) return { ...volume, scratch: "the pod returns to this node" };
            return pod.started && !pod.ending ? volume : { ...volume, scratch: "the pod is not running" };
        });
        return [[pod.uid, judged] as const];
    });
    return new Map(entries.flat());
}

/** By PVC, as `namespace/name`. */
type Volumes = ReadonlyMap<string, V1PersistentVolume>;

function placed(volume: PodVolume, { metadata = {}, status = {} }: V1Pod, claims: Volumes): PodVolume {
    const { kind, name, hostPath } = volume;
    const root = `${KUBELET_PODS}/${metadata.uid}`;
    const writers = volume.writers.map((container) => `${root}/containers/${container}`);
    if (hostPath !== undefined) return { ...volume, place: { directory: hostPath } };
    if (kind === "emptyDir")
        return { ...volume, place: { directory: `${root}/volumes/kubernetes.io~empty-dir/${name}`, writers } };
    if (kind === "ephemeral") {
        const { spec, metadata: own } = claims.get(`${metadata.namespace}/${metadata.name}-${name}`) ?? {};
        const directory =
            (spec?.hostPath ?? spec?.local)?.path ?? `${root}/volumes/kubernetes.io~csi/${own?.name}/mount`;
        return { ...volume, place: { directory, writers } };
    }
    const statuses = [...(status.containerStatuses ?? []), ...(status.initContainerStatuses ?? [])];
    const { state, containerID } = statuses.find((each) => `container:${each.name}` === name) ?? {};
    // A container that starts again gets a new file system in any case.
    if (!state?.running) return { ...volume, scratch: volume.scratch ?? "the container is not running" };
    return { ...volume, place: { container: containerID?.replace(/^.*\//, "") ?? "" } };
}

/** No annotation of a pod gives up a claim. */
function hostPathClaims({ metadata, spec }: V1Pod, claims: Volumes): PodVolume[] {
    return (spec?.volumes ?? []).flatMap(({ name, persistentVolumeClaim: source }): PodVolume | [] => {
        const claim = `${metadata?.namespace}/${source?.claimName}`;
        const { local, hostPath = local } = claims.get(claim)?.spec ?? {};
        const isWritten = mountsOf(allContainersOf(spec as Value), name).some(({ isWritable }) => isWritable);
        if (hostPath === undefined || source?.readOnly || !isWritten) return [];
        const text = `${local ? "local volume" : "hostPath"} ${hostPath.path}`;
        return { name: `pvc:${claim}`, kind: "hostPath", text, writers: [], place: { directory: hostPath.path } };
    });
}

/** The nodes without their taints, which may be gone in a moment, apart from that of a control plane. */
async function lastingNodes(reads: ClusterReads): Promise<V1Node[]> {
    return (await reads.list("v1/nodes")).map(({ metadata = {}, spec }) => {
        const taints = spec?.taints?.filter(({ key }) => key.startsWith("node-role.kubernetes.io/")) ?? [];
        return { metadata, spec: { taints } };
    });
}

/** Whether no other node could ever run the pod's replacement. One that is cordoned, down or occupied may soon be free. */
async function isPinned(
    reads: ClusterReads,
    pod: EvictablePod,
    object: V1Pod,
    claims: Volumes,
    nodes: readonly V1Node[],
): Promise<boolean> {
    const volumes = lastingClaimsOf(object).flatMap((claim) => claims.get(claim) ?? []);
    const staysWith = (spec: V1PodSpec | undefined): boolean =>
        spec?.nodeName === pod.node ||
        (nodes.length > 0 &&
            schedulingProblem({ spec: { containers: [], ...spec, nodeName: pod.node } }, volumes, nodes) !== undefined);
    // Its volumes alone keep it there.
    if (staysWith({ containers: [], tolerations: [{ operator: "Exists" }] })) return true;
    // The template may have changed since the pod was made from it.
    const template = (await readOwner(reads, pod))?.spec?.template?.spec;
    return staysWith(template ?? (object.spec && { ...object.spec, nodeName: "" }));
}
