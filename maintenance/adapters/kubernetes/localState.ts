import type { V1Container, V1Pod, V1Volume, V1VolumeMount } from "@kubernetes/client-node";
import { isSidecarPolicy } from "../../../model/containers";
import { kindToAwait } from "../../cluster/awaitedOwners";
import type { LocalState, LocalVolume } from "../../cluster/impact";
import { isProbePod } from "./probePod";
import { isSystemPath, purposeOf } from "./volumePurpose";

const SAFE_TO_EVICT = "cluster-autoscaler.kubernetes.io/safe-to-evict";
const DO_NOT_EVICT = [
    [SAFE_TO_EVICT, "false"],
    ["karpenter.sh/do-not-disrupt", "true"],
    ["karpenter.sh/do-not-evict", "true"],
] as const;

/** With another `--root-dir`, a volume is not found, and so does not count as empty. */
const KUBELET_PODS = "/var/lib/kubelet/pods";

/** What a pod's object says about the state that its eviction destroys. @param owner as `EvictablePod.owner` */
export function localState(pod: V1Pod, owner: string): LocalState {
    const annotations = pod.metadata?.annotations ?? {};
    const annotation = DO_NOT_EVICT.find(([key, value]) => annotations[key] === value);
    const mark = annotation && { doNotEvict: `${annotation[0].split("/")[1]}: "${annotation[1]}"` };
    if (annotations[SAFE_TO_EVICT] === "true" || isProbePod({ metadata: pod.metadata ?? {} }))
        return { ...mark, isSafeToEvict: true };
    const listed = (annotations[`${SAFE_TO_EVICT}-local-volumes`] ?? "").split(/\s*,\s*/);
    const localVolumes = (pod.spec?.volumes ?? [])
        .filter((volume) => !listed.includes(volume.name) && isLocal(volume, owner) && mayHoldData(pod, volume))
        .map((volume) => describe(pod, volume));
    return { ...mark, ...(localVolumes.length > 0 && { localVolumes }) };
}

/** A pod's containers and sidecars. */
export function runningContainers({ spec }: V1Pod): V1Container[] {
    const sidecars = (spec?.initContainers ?? []).filter(({ restartPolicy }) => isSidecarPolicy(restartPolicy));
    return [...sidecars, ...(spec?.containers ?? [])];
}

/** An operator that gives its own pods a host path also decides on which node they run. */
function isLocal({ emptyDir, ephemeral, hostPath }: V1Volume, owner: string): boolean {
    if (hostPath === undefined) return Boolean(emptyDir ?? ephemeral);
    return kindToAwait(owner) !== undefined && !isSystemPath(hostPath.path) && hostPath.type !== "Socket";
}

/** A mount of unknown purpose counts as data, unless the pod has a PVC to keep its data in, or the files stay on the host. */
function mayHoldData(pod: V1Pod, { name, hostPath }: V1Volume): boolean {
    const mounts = mountsOf(pod, name);
    if (mounts.length === 0) return !hostPath;
    // Charts for a read-only root file system cut one volume into the directories that their entry point writes.
    const isGenerated =
        mountsIn(pod.spec?.initContainers ?? [], name).length > 0 ||
        mounts.some(({ readOnly, subPath }) => readOnly || subPath);
    const purposes = mounts.filter(isWritable).map(({ mountPath }) => purposeOf(name, mountPath, isGenerated));
    return purposes.includes("data") || (purposes.includes("unknown") && !hostPath && !writesToClaim(pod));
}

function writesToClaim(pod: V1Pod): boolean {
    return (pod.spec?.volumes ?? []).some(
        ({ name, persistentVolumeClaim: claim }) =>
            claim && !claim.readOnly && mountsIn(runningContainers(pod), name).some(isWritable),
    );
}

function isWritable({ readOnly }: V1VolumeMount): boolean {
    return readOnly !== true;
}

/** The mounts of the running containers, or else those of the init containers. */
function mountsOf(pod: V1Pod, volume: string): V1VolumeMount[] {
    const running = mountsIn(runningContainers(pod), volume);
    return running.length > 0 ? running : mountsIn(pod.spec?.initContainers ?? [], volume);
}

function mountsIn(containers: readonly V1Container[], volume: string): V1VolumeMount[] {
    return containers.flatMap(({ volumeMounts = [] }) => volumeMounts.filter(({ name }) => name === volume));
}

function describe(pod: V1Pod, { name, emptyDir, hostPath }: V1Volume): LocalVolume {
    if (hostPath) return { text: `hostPath ${hostPath.path}`, staysOnNode: true, directory: hostPath.path };
    const paths = mountsOf(pod, name).map(({ mountPath }) => mountPath);
    const path = paths.find((each) => purposeOf(name, each, true) !== "scratch") ?? paths[0];
    return {
        text: `${emptyDir ? "emptyDir" : "ephemeral volume"} ${name}${path === undefined ? "" : ` at ${path}`}`,
        staysOnNode: false,
        ...(emptyDir && { directory: `${KUBELET_PODS}/${pod.metadata?.uid}/volumes/kubernetes.io~empty-dir/${name}` }),
    };
}
