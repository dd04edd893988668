import type { V1Volume } from "@kubernetes/client-node";
import type { TemplateSpec } from "./deployment";
import { isSystemPath } from "../../../policies/graph/volumePurpose";

/** Volume types that belong to one pod, or that it cannot change. */
const PRIVATE = ["configMap", "secret", "projected", "downwardAPI", "emptyDir", "ephemeral", "image"];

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
    const path = volume.hostPath?.path;
    // Any other host path may be a network file system that all nodes mount.
    if (path !== undefined) return !isSystemPath(path) && !/^\/tmp(\/|$)/.test(path);
    const sources = Object.entries(volume).filter(([key]) => key !== "name") as [string, { readOnly?: boolean }][];
    return sources.some(([type, { readOnly }]) => !PRIVATE.includes(type) && !readOnly);
}
