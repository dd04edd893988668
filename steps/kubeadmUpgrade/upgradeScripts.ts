import { layoutOf } from "../../model/hostLayout";
import { type ClusterInventory, hasMember, type InventoryHost } from "../../model/inventory";
import { loadScript } from "../hostScript";
import { maintenanceScript, STEP_FUNCTIONS } from "../maintenanceScript";
import { unpackedKubeadm, unpackedKubelet } from "../packages/kubernetesScripts";
import { type Addon, ADDONS, type ReleaseChange, type Service, SHARED, UPGRADE_LOCK } from "../release/releaseScripts";
import { shellQuote } from "../shellQuote";

// The host scripts that upgrade a cluster that was created with kubeadm.

/** The static pods that have the version of Kubernetes. */
export const CONTROL_PLANE = ["kube-apiserver", "kube-controller-manager", "kube-scheduler"] as const;

const load = (name: string): string => loadScript(__dirname, name);
const KUBEADM = load("kubeadm.sh");
// With coreutils 9.1, as in Debian 12, `cp -p --parents` copies an absolute path only if the working directory is the root.
const SWITCHING = [
    UPGRADE_LOCK,
    "set -euo pipefail",
    "cd /",
    SHARED.backup,
    "backup=/var/backups/quorate-upgrade/$run",
];

/** The unpacked kubeadm of a version without its `v`; otherwise the installed one. */
const kubeadmOf = (version?: string): string => (version === undefined ? "kubeadm" : unpackedKubeadm(`v${version}`));

/** Prints a node's files, which may contain secrets. */
export const SHOW_NODE = maintenanceScript("show-kubeadm-node", {}, load("show.sh"));

/** Prints the manifests for the configuration on standard input. @param version by default, that of the installed kubeadm */
export function renderScript(version?: string): string {
    return maintenanceScript("render-manifests", { kubeadm: kubeadmOf(version) }, load("render.sh"));
}

/** Prints the installed kubeadm's workload of an add-on as JSON, for the configuration on standard input. */
export function renderAddonScript(addon: Addon): string {
    return maintenanceScript("render-addon", { kubeadm: kubeadmOf(), addon }, load("renderAddon.sh"));
}

/** Prints the images for the configuration on standard input. */
export function listImagesScript(version: string): string {
    const list = 'read_configuration\nrun_kubeadm config images list --config "$work/config"';
    return maintenanceScript("list-images", { kubeadm: kubeadmOf(version) }, KUBEADM, list);
}

/** Pulls the images that a node lacks, and fails with the first that cannot be pulled. */
export function pullScript(images: readonly string[]): string {
    return maintenanceScript("pull-images", { images, requests: images.map(imageRequest) }, load("pull.sh"));
}

/**
 * Encodes the protobuf request for an image. The CRI's ImageStatusRequest and PullImageRequest both have an ImageSpec
 * as field 1, whose field 1 is the image.
 */
function imageRequest(image: string): string {
    const varint = (value: number): number[] => (value < 128 ? [value] : [(value % 128) + 128, ...varint(value >> 7)]);
    const firstField = (value: Buffer): Buffer => Buffer.from([0x0a, ...varint(value.length), ...value]);
    const message = firstField(firstField(Buffer.from(image)));
    const prefix = Buffer.alloc(5);
    prefix.writeUInt32BE(message.length, 1);
    return Buffer.concat([prefix, message]).toString("base64");
}

/** Part of the invalid setting that ends a trial. A binary that reports only this one has accepted the others. */
export const INVALID_VALUE = "quorate-trial";

/** Prints how the unpacked kubelet exits with the node's settings, and their files, which may contain secrets. */
export function tryKubeletScript(version: string): string {
    const settings = { kubeadm: kubeadmOf(version), kubelet: unpackedKubelet(`v${version}`), stop_word: INVALID_VALUE };
    return maintenanceScript("try-kubelet", settings, load("tryKubelet.sh"));
}

/** See tryImages.sh for its input and output. */
export const TRY_IMAGES = maintenanceScript("try-images", {}, load("tryImages.sh"));

/** Prints `version V` if this run may have changed the host, and `prepared yes` unless a rollback has started. */
export function showProgressScript(run: string): string {
    const show = '! has_backup || echo "version $(<"$backup/version")"\n! is_prepared || echo "prepared yes"';
    return maintenanceScript("show-upgrade-progress", { run }, ...SWITCHING, show);
}

/** See prepare.sh for its input. Idempotent within a run. @param kubeletServer replaces the server in kubelet.conf */
export function prepareScript({ runId, to }: ReleaseChange, manifestCount: number, kubeletServer = ""): string {
    const settings = {
        run: runId,
        version: `v${to.kubernetes}`,
        kubeadm: kubeadmOf(to.kubernetes),
        manifest_count: manifestCount,
        kubelet_server: kubeletServer,
    };
    return maintenanceScript("prepare-release", settings, ...SWITCHING, load("prepare.sh"));
}

/** Puts the prepared files in place; idempotent. @param isServing for the only control plane, which has not been stopped */
export function activateScript(host: InventoryHost, { runId, to }: ReleaseChange, isServing: boolean): string {
    const settings = {
        ...SHARED.restartSettings,
        run: runId,
        kubeadm: kubeadmOf(to.kubernetes),
        renews: host.role === "control-plane",
        pki: layoutOf(host).pkiDirectory,
        is_serving: isServing,
    };
    return maintenanceScript("activate-release", settings, ...SWITCHING, load("activate.sh"));
}

/** Restores the files that a run has replaced, and restarts these services; idempotent. @param keepsEtcd except for etcd's manifest */
export function rollBackScript(run: string, restarts: readonly Service[], keepsEtcd = false): string {
    const texts = [...SWITCHING, load("rollBack.sh"), SHARED.restart];
    const settings = { ...SHARED.restartSettings, run, restarts, keeps_etcd: keepsEtcd };
    return maintenanceScript("roll-back-release", settings, ...texts);
}

/** Prints the health, version and restart count of a node's components. */
export function showRunningScript(inventory: ClusterInventory, host: InventoryHost): string {
    const layout = layoutOf(host);
    const servers = [...(hasMember(inventory, host.name) ? ["etcd"] : []), ...CONTROL_PLANE];
    const settings = {
        name: host.name,
        address: host.address,
        api_port: layout.apiPort,
        components: ["kubelet", ...(host.role === "control-plane" ? servers : [])],
        etcd_url: layout.etcdEndpoint,
        etcd_ca: layout.etcdCaFile,
        etcd_cert: layout.etcdCertFile,
        etcd_key: layout.etcdKeyFile,
    };
    return maintenanceScript("show-running", settings, load("queries.sh"), SHARED.running);
}

/** Fails unless the host's controller manager and scheduler work as leaders. */
export function verifyLeadersScript(host: InventoryHost): string {
    const texts = [STEP_FUNCTIONS, load("verifyLeaders.sh")];
    return maintenanceScript("verify-leaders", { address: host.address, api_port: layoutOf(host).apiPort }, ...texts);
}

/** Updates kubeadm's objects in the cluster; idempotent. */
export function configureClusterScript(version: string): string {
    const settings = { kubeadm: kubeadmOf(version), version: `v${version}` };
    return maintenanceScript("configure-cluster", settings, load("configureCluster.sh"));
}

/** Changes the image of the add-on's own container, and not those of sidecars. */
export function setImageScript(addon: Addon, image: string): string {
    const set = `in_system set image ${ADDONS[addon]}/${addon} ${shellQuote(`${addon}=${image}`)}`;
    return maintenanceScript("set-image", {}, SHARED.inSystem, set);
}
