import { posix } from "node:path";
import { wildcardSource } from "../../model/matchesWildcard";
import type { LocalVolume } from "./live";
import { UNKNOWN, type Value, at, isAbsent, items, text } from "./value";
import WELL_KNOWN from "./wellKnownVolumes.json";
import { type Container, allContainersOf, containersOf } from "./workloads";

// What a pod's manifest tells about the state that its eviction destroys. A writable local volume holds data, unless
// there is a reason here, or the host shows no file in it (docs/guide/local-data.md). A name is never a reason.

const SAFE_TO_EVICT = "cluster-autoscaler.kubernetes.io/safe-to-evict";
const DO_NOT_EVICT = [
    [SAFE_TO_EVICT, "false"],
    ["karpenter.sh/do-not-disrupt", "true"],
    ["karpenter.sh/do-not-evict", "true"],
] as const;

/** Directories that no program may expect to outlive it, as a POSIX extended regular expression. */
export const TEMPORARY_DIRECTORIES = "(/var)?/(tmp|run)|/var/cache|/dev/shm|.*/[.]cache";
const TEMPORARY = new RegExp(`^(${TEMPORARY_DIRECTORIES})(/|$)`);
/** A volume that is mounted below /tmp was put there for a purpose, as /tmp/kafka-logs is. BIND keeps its zones in a cache. */
const LASTING = /^(\/var)?\/tmp\/(?!(.*\/)?\.cache(\/|$)).|^\/var\/cache\/bind(\/|$)/;
/** Disks are mounted in /run/media. */
const OF_HOST = /^\/(dev|proc|(var\/)?run(?!\/media)|sys|var\/log)(\/|$)/;

const anyOf = (patterns: readonly string[]): string => patterns.map(wildcardSource).join("|");
/** An image is matched by the end of its repository, so that a mirror's copy matches too. */
const ROWS = WELL_KNOWN.map(({ application, why, images, paths, labels = {} }) => ({
    reason: `${application}: ${why}`,
    image: new RegExp(`(^|/)(${anyOf(images)})(:[^/@]*)?(@.*)?$`),
    path: new RegExp(`^(${anyOf(paths)})$`),
    labels: Object.entries(labels),
}));

/** The annotation of a pod that asks not to evict it, with its value. */
export function doNotEvictMark(annotations: Value): string | undefined {
    const mark = DO_NOT_EVICT.find(([key, value]) => at(annotations, key) === value);
    return mark && `${mark[0].split("/")[1]}: "${mark[1]}"`;
}

/** Whether an annotation of a pod gives up all its state. */
export function isSafeToEvict(annotations: Value): boolean {
    return at(annotations, SAFE_TO_EVICT) === "true";
}

/** The annotations of a pod that the functions here read. */
export function evictionAnnotations(annotations: Value): Value {
    return [...DO_NOT_EVICT.map(([key]) => key), `${SAFE_TO_EVICT}-local-volumes`].map((key) => at(annotations, key));
}

/** A pod or a pod template. */
export interface PodShape {
    readonly labels: Value;
    readonly annotations: Value;
    readonly podSpec: Value;
    /** It belongs to a StatefulSet, and has no PVC: its state must be somewhere else. */
    readonly lacksClaim?: boolean;
}

/** Whether a pod of this kind of controller has state, and no PVC to keep it in. */
export function lacksClaim(kind: string, podSpec: Value, claimTemplates: Value = []): boolean {
    const claims = items(at(podSpec, "volumes")).filter((volume) => !isAbsent(at(volume, "persistentVolumeClaim")));
    return /^StatefulSet($|[./])/.test(kind) && claims.length + items(claimTemplates).length === 0;
}

/** A pod's local volumes, each with the reason if it holds no data. */
export function localVolumes(pod: PodShape): LocalVolume[] {
    const listed = (text(at(pod.annotations, `${SAFE_TO_EVICT}-local-volumes`)) ?? "").split(",").map((l) => l.trim());
    const all = [
        ...items(at(pod.podSpec, "volumes")).flatMap((volume) => describe(pod, volume) ?? []),
        ...(pod.lacksClaim ? containersOf(pod.podSpec).map(ownFileSystem) : []),
    ];
    return all.map((volume) =>
        isSafeToEvict(pod.annotations) || listed.includes(volume.name) ? { ...volume, isGivenUp: true } : volume,
    );
}

/** Also with a read-only root, each VOLUME of its image is writable. */
function ownFileSystem({ name }: Container): LocalVolume {
    return { name: `container:${name}`, kind: "container", text: `the file system of container ${name}`, writers: [] };
}

/** A container's use of a volume. A block device has the path `/`. */
interface Mount {
    readonly container: Container;
    readonly path: string;
    readonly isWritable: boolean;
}

/** How these containers use a volume. */
export function mountsOf(containers: readonly Container[], volume: string): Mount[] {
    return containers.flatMap((container) =>
        [...items(at(container.value, "volumeMounts")), ...items(at(container.value, "volumeDevices"))]
            .filter((mount) => at(mount, "name") === volume)
            .map((mount) => ({
                container,
                path: posix.resolve("/", text(at(mount, "mountPath")) ?? ""),
                isWritable: at(mount, "readOnly") !== true,
            })),
    );
}

function describe(pod: PodShape, volume: Value): LocalVolume | undefined {
    const [name, kind] = [text(at(volume, "name")) ?? "", kindOf(volume)];
    if (kind === undefined) return undefined;
    const hostPath = text(at(volume, "hostPath", "path"));
    const all = mountsOf(allContainersOf(pod.podSpec), name);
    // A replacement's init containers fill its own volumes again. On the host, they may add to what is there.
    const written = (kind === "hostPath" ? all : mountsOf(containersOf(pod.podSpec), name)).filter((m) => m.isWritable);
    // An operator's init container tells what its volume is for. On the host, only the writer's own image does.
    const rowOf = (mount: Mount) =>
        ROWS.find(
            ({ path, image, labels }) =>
                path.test(mount.path) &&
                (kind === "hostPath" ? [mount] : all).some((m) =>
                    image.test(text(at(m.container.value, "image")) ?? ""),
                ) &&
                labels.every(([key, value]) => at(pod.labels, key) === value),
        );
    const unlisted = written.filter((mount) => rowOf(mount) === undefined);
    const [lasting] = unlisted.filter(({ path }) => !TEMPORARY.test(path) || LASTING.test(path));
    const where = (lasting ?? unlisted[0] ?? written[0] ?? all[0])?.path ?? "/";
    const label = `${kind === "emptyDir" ? kind : "ephemeral volume"} ${name}${where === "/" ? "" : ` at ${where}`}`;
    const writers = [...new Set(written.map(({ container }) => container.name))];
    const found = { name, kind, text: kind === "hostPath" ? `hostPath ${hostPath}` : label, writers, hostPath };

    if (written.length === 0) return { ...found, scratch: "no running container may write to it" };
    const [listed] = written.flatMap((mount) => rowOf(mount)?.reason ?? []);
    if (unlisted.length === 0) return { ...found, scratch: listed };
    if (hostPath !== undefined)
        return OF_HOST.test(posix.normalize(hostPath)) ? { ...found, scratch: "it belongs to the host" } : found;
    const isInMemory = /^(Memory|HugePages)/.test(text(at(volume, "emptyDir", "medium")) ?? "");
    if (lasting !== undefined && !isInMemory) return found;
    if (pod.lacksClaim) return { ...found, isTemporary: true };
    return { ...found, scratch: isInMemory ? "it is in memory" : (listed ?? "it is a temporary directory") };
}

/** A volume without a source is an emptyDir, and so is Helm's `emptyDir:` without a value. */
function kindOf(volume: Value): LocalVolume["kind"] | undefined {
    if (volume === UNKNOWN || typeof volume !== "object" || volume === null) return undefined;
    const sources = Object.keys(volume).filter((key) => key !== "name" && !isAbsent(at(volume, key)));
    if (sources.length === 0) return "emptyDir";
    return (["emptyDir", "ephemeral", "hostPath"] as const).find((kind) => sources.includes(kind));
}
