import type { V1Volume } from "@kubernetes/client-node";
import type { TemplateSpec } from "./deployment";

/** Volume types that belong to one pod, or that it cannot change. */
const PRIVATE = ["configMap", "secret", "projected", "downwardAPI", "emptyDir", "ephemeral", "image"];
/** Host paths of the node's own system. Any other may be a network file system that all nodes mount. */
const SYSTEM_PATH = /^\/($|(dev|etc|lib|proc|run|sys|tmp|usr|var\/(run|log|lib\/kubelet))(\/|$))/;

/** The volumes that a pod writes to, and that a second pod on another node may see too. */
export function writableSharedVolumes({ volumes = [], containers = [], initContainers = [] }: TemplateSpec): string[] {
    const written = [...initContainers, ...containers]
        .flatMap(({ volumeMounts = [], volumeDevices = [] }) => [
            ...volumeMounts.filter(({ readOnly }) => !readOnly),
            ...volumeDevices,
        ])
        .map(({ name }) => name);
    return volumes.filter((volume) => written.includes(volume.name) && isShared(volume)).map(({ name }) => name);
}

function isShared(volume: V1Volume): boolean {
    if (volume.hostPath !== undefined) return !SYSTEM_PATH.test(volume.hostPath.path);
    const sources = Object.entries(volume).filter(([key]) => key !== "name") as [string, { readOnly?: boolean }][];
    return sources.some(([type, { readOnly }]) => !PRIVATE.includes(type) && !readOnly);
}
