import type { LocalVolume } from "../graph/live";
import { evictionAnnotations, lacksClaim, localVolumes } from "../graph/localState";
import { type GraphResource, kindOf } from "../graph/resource";
import { at, hasUnknown, isAbsent, possibleItems } from "../graph/value";
import { containerFields, isPinned, keepsPods, makesPods, workloadOf } from "../graph/workloads";
import { type Consequence, UNKNOWN_VALUES, skipIf, violation } from "./finding";
import { resourceRule } from "./rule";

const FIX = "keep data that matters in a PVC, or list the volume in `disposable`";
const UNSEEN: Consequence = { effect: "loses-data", heading: "Loses local data, if it has any" };
const UNSEEN_FIX = `a run looks at the files; ${FIX}`;
const UNSEEN_STATE = "it has no PVC, so a run looks at the files of its containers";
const SOURCES = ["emptyDir", "ephemeral", "hostPath"];

/** Only a host shows whether a volume has files, so without one every volume that may have some is a finding. */
export const localData = resourceRule({
    name: "local-data",
    wants: "A pod keeps no data in an emptyDir, an ephemeral volume or a hostPath.",
    why: "The replacement of an evicted pod starts without that data.",
    source: { title: "Kubernetes: volumes", url: "https://kubernetes.io/docs/concepts/storage/volumes/#emptydir" },
    advice: "Keep data that matters in a PersistentVolumeClaim.",
    level: "mandatory",
    severity: "high",
    consequence: { effect: "loses-data", heading: "Loses local data" },
    concerns: makesPods,
    check: (resource) => {
        const volumes = volumesOf(resource).filter((volume) => whyHarmless(volume) === undefined);
        const isUnlikely = ({ isSeen, kind, isTemporary }: JudgedVolume) =>
            !isSeen && (isTemporary === true || kind === "container");
        const temporary = volumes.filter((each) => each.isTemporary && isUnlikely(each)).map(({ text }) => text);
        if (resource.live === undefined && hasUnknownVolumes(resource)) return skipIf(resource, UNKNOWN_VALUES);
        return [
            ...volumes
                .filter((volume) => !isUnlikely(volume))
                .map(({ name: volume, text, isSeen, pods }) =>
                    violation(resource, text, isSeen ? FIX : UNSEEN_FIX, {
                        volume,
                        pods,
                        consequence: isSeen ? undefined : UNSEEN,
                    }),
                ),
            ...skipIf(resource, volumes.some(isUnlikely) && [UNSEEN_STATE, ...new Set(temporary)].join(", and of ")),
        ];
    },
});

/** A local volume of a workload, or of one of its running pods. */
interface JudgedVolume extends LocalVolume {
    /** Its host was asked for its files. */
    readonly isSeen?: boolean | undefined;
    readonly pods?: readonly { readonly name: string; readonly node: string }[];
}

/** Why a volume is no finding. One that an annotation gives up becomes one if its host shows files. */
export function whyHarmless({ scratch, isGivenUp, isSeen }: JudgedVolume): string | undefined {
    return scratch ?? (isGivenUp && !isSeen ? "it may hold data, which the pod's annotation gives up" : undefined);
}

/** The local volumes that a drain takes from a workload: as a cluster shows them, or else as its manifest does. */
export function volumesOf(resource: GraphResource): JudgedVolume[] {
    if (resource.live !== undefined)
        return resource.live.pods.flatMap((pod) => pod.volumes.map((volume) => ({ ...volume, pods: [pod] })));
    const workload = workloadOf(resource);
    // A Job's files matter only while it runs, which only a cluster can tell.
    if (workload === undefined || !keepsPods(resource)) return [];
    const { podSpec } = workload;
    const claims = at(resource.properties, "spec", "volumeClaimTemplates");
    return localVolumes({ ...workload, lacksClaim: lacksClaim(kindOf(resource), podSpec, claims) }).map((volume) =>
        isPinned(podSpec) && volume.kind === "hostPath"
            ? { ...volume, scratch: "the pod returns to this node" }
            : volume,
    );
}

function hasUnknownVolumes(resource: GraphResource): boolean {
    const { podSpec, annotations } = workloadOf(resource) ?? {};
    const claims = at(resource.properties, "spec", "volumeClaimTemplates");
    const inputs = [containerFields(resource, "volumeMounts"), evictionAnnotations(annotations), claims];
    const volumes = possibleItems(at(podSpec, "volumes"));
    const local = volumes.filter((each) => SOURCES.some((source) => !isAbsent(at(each, source))));
    return keepsPods(resource) && local.length > 0 && hasUnknown([local, inputs]);
}
