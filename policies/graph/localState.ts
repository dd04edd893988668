import { UNKNOWN, type Value, at, isAbsent, items, text } from "./value";
import { isSystemPath, purposeOf } from "./volumePurpose";
import { type Container, allContainersOf, containersOf } from "./workloads";

const SAFE_TO_EVICT = "cluster-autoscaler.kubernetes.io/safe-to-evict";
const DO_NOT_EVICT = [
    [SAFE_TO_EVICT, "false"],
    ["karpenter.sh/do-not-disrupt", "true"],
    ["karpenter.sh/do-not-evict", "true"],
] as const;

/** A volume that may hold data, and is not replaced with its pod. */
export interface DataVolume {
    readonly name: string;
    /** For example `emptyDir data at /data`. */
    readonly text: string;
    /** Nothing but the lack of a sign of scratch suggests that it holds data. */
    readonly isGuess: boolean;
    readonly isEmptyDir: boolean;
    readonly hostPath: string | undefined;
}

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
    readonly annotations: Value;
    readonly podSpec: Value;
    /** Its controller adds PVCs that the template does not list. */
    readonly claimTemplates?: readonly Value[];
    /**
     * Whether its controller puts a replacement on any node. An operator that gives its own pods a host path also
     * decides on which node they run.
     */
    readonly movesFreely: boolean;
}

/** A pod's volumes that may hold data which its replacement does not get. Scratch volumes are left out. */
export function dataVolumes(pod: PodShape): DataVolume[] {
    if (isSafeToEvict(pod.annotations)) return [];
    const listed = (text(at(pod.annotations, `${SAFE_TO_EVICT}-local-volumes`)) ?? "").split(",").map((l) => l.trim());
    return items(at(pod.podSpec, "volumes"))
        .filter((volume) => isLocal(volume, pod) && !listed.includes(nameOf(volume)) && mayHoldData(pod, volume))
        .map((volume) => describe(pod, volume));
}

function nameOf(named: Value): string {
    return text(at(named, "name")) ?? "";
}

/** A volume without a source is an emptyDir, and so is Helm's `emptyDir:` without a value. */
function isEmptyDir(volume: Value): boolean {
    if (volume === UNKNOWN || typeof volume !== "object" || volume === null) return false;
    const sources = Object.keys(volume).filter((key) => key !== "name" && !isAbsent(at(volume, key)));
    return sources.length === 0 || sources.includes("emptyDir");
}

function isLocal(volume: Value, { movesFreely }: PodShape): boolean {
    const path = text(at(volume, "hostPath", "path"));
    if (path === undefined) return isEmptyDir(volume) || !isAbsent(at(volume, "ephemeral"));
    return movesFreely && !isSystemPath(path) && at(volume, "hostPath", "type") !== "Socket";
}

/** A mount of unknown purpose counts as data, unless the pod has a PVC to keep its data in, or the files stay on the host. */
function mayHoldData(pod: PodShape, volume: Value): boolean {
    const [name, isOnHost] = [nameOf(volume), !isAbsent(at(volume, "hostPath"))];
    const mounts = mountsOf(pod, name);
    if (mounts.length === 0) return !isOnHost;
    // Charts for a read-only root file system cut one volume into the directories that their entry point writes.
    const isGenerated =
        mountsIn(initContainersOf(pod), name).length > 0 ||
        mounts.some((mount) => !isWritable(mount) || Boolean(at(mount, "subPath")));
    const purposes = mounts.filter(isWritable).map((mount) => purposeOf(name, pathOf(mount), isGenerated && !isOnHost));
    return purposes.includes("data") || (purposes.includes("unknown") && !isOnHost && !writesToClaim(pod));
}

function writesToClaim({ podSpec, claimTemplates = [] }: PodShape): boolean {
    const claims = items(at(podSpec, "volumes")).filter((volume) => {
        const claim = at(volume, "persistentVolumeClaim");
        return !isAbsent(claim) && isWritable(claim);
    });
    return [...claims, ...claimTemplates.map((template) => at(template, "metadata"))].some((claim) =>
        mountsIn(containersOf(podSpec), nameOf(claim)).some(isWritable),
    );
}

function isWritable(mount: Value): boolean {
    return at(mount, "readOnly") !== true;
}

function pathOf(mount: Value): string {
    return text(at(mount, "mountPath")) ?? "";
}

function initContainersOf({ podSpec }: PodShape): readonly Container[] {
    return allContainersOf({ initContainers: at(podSpec, "initContainers") });
}

/** The mounts of the running containers, or else those of the init containers. */
function mountsOf(pod: PodShape, volume: string): Value[] {
    const running = mountsIn(containersOf(pod.podSpec), volume);
    return running.length > 0 ? running : mountsIn(initContainersOf(pod), volume);
}

function mountsIn(containers: readonly Container[], volume: string): Value[] {
    return containers.flatMap(({ value }) =>
        items(at(value, "volumeMounts")).filter((each) => nameOf(each) === volume),
    );
}

function describe(pod: PodShape, volume: Value): DataVolume {
    const [name, hostPath] = [nameOf(volume), text(at(volume, "hostPath", "path"))];
    const paths = mountsOf(pod, name).map(pathOf);
    const isGuess = !paths.some((each) => purposeOf(name, each, hostPath === undefined) === "data");
    if (hostPath !== undefined) return { name, text: `hostPath ${hostPath}`, isGuess, isEmptyDir: false, hostPath };
    const path = paths.find((each) => purposeOf(name, each, true) !== "scratch") ?? paths[0];
    const kind = isEmptyDir(volume) ? "emptyDir" : "ephemeral volume";
    const where = path === undefined ? "" : ` at ${path}`;
    return { name, text: `${kind} ${name}${where}`, isGuess, isEmptyDir: isEmptyDir(volume), hostPath };
}
