import type { LivePod } from "../graph/live";
import { dataVolumes, evictionAnnotations } from "../graph/localState";
import { at, hasUnknown, isAbsent, items, possibleItems } from "../graph/value";
import {
    type Workload,
    containerFields,
    isOperated,
    keepsPods,
    makesPods,
    replacesPods,
    workloadOf,
} from "../graph/workloads";
import { type Consequence, type Finding, UNKNOWN_VALUES, skipIf, violation } from "./finding";
import { resourceRule } from "./rule";

const FIX = "keep data that matters in a PersistentVolumeClaim, or copy it first";
const GUESS: Consequence = { effect: "loses-data", heading: "May lose local data", isGuess: true };
const GUESS_FIX =
    "if that is data, keep it in a PersistentVolumeClaim; if it is scratch, list the volume in the pod's annotation " +
    "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes";
const SOURCES = ["emptyDir", "ephemeral", "hostPath"];

/** Advisory, because the purpose of a volume is guessed from its name and its mount path. */
export const localData = resourceRule({
    name: "local-data",
    wants: "A pod keeps no data in an emptyDir, an ephemeral volume or a hostPath.",
    why: "The replacement of an evicted pod starts without that data.",
    source: { title: "Kubernetes: volumes", url: "https://kubernetes.io/docs/concepts/storage/volumes/#emptydir" },
    advice: "Keep data that matters in a PersistentVolumeClaim.",
    level: "advisory",
    severity: "high",
    settings: {},
    consequence: { effect: "loses-data", heading: "Loses local data" },
    concerns: makesPods,
    check: (resource) => {
        const workload = workloadOf(resource);
        if (workload === undefined) return [];
        const claimTemplates = items(at(resource.properties, "spec", "volumeClaimTemplates"));
        const data = dataVolumes({
            ...workload,
            claimTemplates,
            movesFreely: replacesPods(resource) && !isOperated(resource) && !isPinned(workload),
        });
        const report = (volume: string, pods?: readonly LivePod[]): Finding =>
            data.some(({ text, isGuess }) => isGuess && text === volume)
                ? violation(resource, volume, GUESS_FIX, { pods, consequence: GUESS })
                : violation(resource, volume, FIX, { pods });
        if (resource.live !== undefined)
            return resource.live.pods.flatMap((pod) => pod.lostVolumes.map((volume) => report(volume, [pod])));
        // A Job's files matter only while it runs, which only a cluster can tell.
        if (!keepsPods(resource)) return [];
        const volumes = at(workload.podSpec, "volumes");
        const claims = at(resource.properties, "spec", "volumeClaimTemplates");
        const inputs = [containerFields(resource, "volumeMounts"), evictionAnnotations(workload.annotations), claims];
        const local = possibleItems(volumes).filter((each) => SOURCES.some((source) => !isAbsent(at(each, source))));
        if (local.length > 0 && hasUnknown([local, inputs])) return skipIf(resource, UNKNOWN_VALUES);
        return data.map(({ text }) => report(text));
    },
});

/** A pod that names its node finds its host path again. */
function isPinned({ podSpec }: Workload): boolean {
    return !isAbsent(at(podSpec, "nodeName") ?? at(podSpec, "nodeSelector", "kubernetes.io/hostname"));
}
