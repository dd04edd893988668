import type { V1Pod } from "@kubernetes/client-node";
import { dataVolumes, doNotEvictMark, isSafeToEvict } from "../../../policies/graph/localState";
import type { Value } from "../../../policies/graph/value";
import { kindToAwait } from "../../ports/awaitedOwners";
import type { LocalState, LocalVolume } from "../../ports/impact";
import { isProbePod } from "./probePod";

/** With another `--root-dir`, a volume is not found, and so does not count as empty. */
const KUBELET_PODS = "/var/lib/kubelet/pods";

/** What a pod's object says about the state that its eviction destroys. @param owner as `EvictablePod.owner` */
export function localState({ metadata = {}, spec }: V1Pod, owner: string): LocalState {
    const { annotations, uid } = metadata;
    const doNotEvict = doNotEvictMark(annotations);
    const mark = doNotEvict !== undefined && { doNotEvict };
    if (isSafeToEvict(annotations) || isProbePod({ metadata })) return { ...mark, isSafeToEvict: true };
    const volumes = dataVolumes({ annotations, podSpec: spec as Value, movesFreely: kindToAwait(owner) !== undefined });
    const localVolumes = volumes.map(({ name, text, isEmptyDir, hostPath }): LocalVolume => {
        const directory = isEmptyDir ? `${KUBELET_PODS}/${uid}/volumes/kubernetes.io~empty-dir/${name}` : hostPath;
        return { text, staysOnNode: hostPath !== undefined, ...(directory !== undefined && { directory }) };
    });
    return { ...mark, ...(localVolumes.length > 0 && { localVolumes }) };
}
