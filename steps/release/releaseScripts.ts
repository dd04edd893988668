import { hasOwnCni } from "../../model/cluster/network";
import { versionsSchema } from "../../model/cluster/programs";
import { layoutOf } from "../../model/hostLayout";
import { isNode } from "../../model/hosts";
import { type ClusterInventory, initialCluster, type InventoryHost, inventoryMembers } from "../../model/inventory";
import { PORTS } from "../../model/ports";
import { minorDistance, type Release } from "../../model/release";
import { KUBELET_RETURN } from "../apiServer/apiServerScripts";
import { images } from "../artifacts/catalogue";
import { ETCD_UNIT } from "../etcd/etcdUnit";
import { loadScript, RELEASE_LIBRARY } from "../hostScript";
import { SHOW_STAGED_FIELDS } from "../kubeletFields/kubeletFiles";
import { LOOPBACK } from "../localBalancer/localBalancerConfig";
import { END_SERVERS, maintenanceScript, OWN_SERVERS, RETRY, STEP_FUNCTIONS } from "../maintenanceScript";
import { IS_SERVING, VERIFY_LEADERS } from "../manifests/manifestScripts";
import { shellQuote } from "../shellQuote";
import { releaseLines } from "./declaredRelease";

// The host scripts of `quorate upgrade`. A release is a set of component versions that `pulumi up` has staged on the
// host.

/** What an upgrade may restart on a host. `control-plane` is the API server, the controller manager and the scheduler. */
export const SERVICES = ["containerd", "kubelet", "etcd", "control-plane"] as const;
export type Service = (typeof SERVICES)[number];

/** The change of one host's release. */
export interface ReleaseChange {
    readonly runId: string;
    readonly from: Release;
    readonly to: Release;
    readonly restarts: readonly Service[];
    /** The tag of etcd's image, on a cluster that kubeadm has created. */
    readonly etcdTag?: string | undefined;
}

/** The workloads in kube-system whose image belongs to the release, in the order in which they are upgraded. */
export const ADDONS = { "kube-proxy": "daemonset", flannel: "daemonset", coredns: "deployment" } as const;
export type Addon = keyof typeof ADDONS;

/** Whether quorate has installed it. Otherwise a workload of that name is the operator's. */
export function isOwnAddon({ network }: ClusterInventory, addon: string): boolean {
    if (addon === "kube-proxy") return network.kubeProxy !== false;
    return addon !== "flannel" || !hasOwnCni({ network });
}

const load = (name: string): string => loadScript(__dirname, name);
/** The lock that precedes every change of an upgrade on a host. */
export const UPGRADE_LOCK = load("exclusive.sh");
const SWITCHING = [UPGRADE_LOCK, RELEASE_LIBRARY, STEP_FUNCTIONS];
const ENDING = [RETRY, OWN_SERVERS, END_SERVERS];
const RESTART_SETTINGS = { etcd_unit: ETCD_UNIT, kubelet_return: KUBELET_RETURN };
const KUBECTL = "timeout 30 kubectl --kubeconfig /etc/kubernetes/admin.conf --namespace kube-system";

/** Script parts that the upgrade of a kubeadm cluster also uses. */
export const SHARED = {
    backup: load("backup.sh"),
    restart: load("restart.sh"),
    restartSettings: RESTART_SETTINGS,
    running: load("running.sh"),
    inSystem: load("inSystem.sh"),
};

/** The image of an add-on in a release. */
export function addonImage(release: Release, addon: Addon): string {
    return images(versionsOf(release), "worker").find(({ name }) => name === addon)?.reference ?? "";
}

function versionsOf({ kubeletSettings: _kubelet, etcdSettings: _etcd, ...versions }: Release) {
    return versionsSchema.parse(versions);
}

function imagesOn(inventory: ClusterInventory, host: InventoryHost, release: Release): string[] {
    if (!isNode(host)) return [];
    return images(versionsOf(release), host.role === "control-plane" ? host.role : "worker")
        .filter(({ name }) => name !== "etcd" || inventory.etcd.topology === "stacked")
        .map(({ reference }) => reference);
}

/** The phases of `kubeadm init` that render the manifests of these services. */
function manifestSettings(inventory: ClusterInventory, host: InventoryHost, services: readonly Service[]) {
    const phases = [
        ...(services.includes("control-plane") ? ["control-plane all"] : []),
        ...(services.includes("etcd") && inventory.etcd.topology === "stacked" ? ["etcd local"] : []),
    ];
    return { phases: host.role === "control-plane" ? phases : [], members: initialCluster(inventory) };
}

/** Prints the health, version and restart count of a host's components. */
export function showRunningScript(inventory: ClusterInventory, host: InventoryHost): string {
    const components = [
        ...(isNode(host) ? ["containerd", "kubelet"] : []),
        ...(inventoryMembers(inventory).some(({ name }) => name === host.name) ? ["etcd"] : []),
        ...(host.role === "control-plane" ? ["kube-apiserver", "kube-controller-manager", "kube-scheduler"] : []),
    ];
    return maintenanceScript(
        "show-running",
        { name: host.name, address: host.address, components },
        load("queries.sh"),
        load("running.sh"),
    );
}

/** Prints a host's active release and staged kubelet fields, as {@link inspectScript} does. */
export const SHOW_ACTIVE = maintenanceScript(
    "show-active-release",
    {},
    SHOW_STAGED_FIELDS,
    RELEASE_LIBRARY,
    `[ ! -e "$active_release" ] || sed 's/^/active /' "$active_release"`,
);

/** Prints a host's active and staged release, what is wrong with the staged one, and how the manifests would change. */
export function inspectScript(inventory: ClusterInventory, host: InventoryHost, to: Release): string {
    const settings = { images: imagesOn(inventory, host, to), ...manifestSettings(inventory, host, SERVICES) };
    return maintenanceScript("inspect-release", settings, SHOW_STAGED_FIELDS, load("inspect.sh"));
}

/** Backs up and prepares; idempotent within a run. */
export function prepareScript(inventory: ClusterInventory, host: InventoryHost, change: ReleaseChange): string {
    const { runId, from, to, restarts } = change;
    const hasNewKubelet = from.kubernetes !== to.kubernetes || from.kubeletSettings !== to.kubeletSettings;
    const settings = {
        run: runId,
        restarts,
        release: releaseLines(to),
        images: imagesOn(inventory, host, to),
        kubelet_phases: isNode(host) && hasNewKubelet ? ["kubelet-config", "post-upgrade"] : [],
        ...manifestSettings(inventory, host, restarts),
    };
    return maintenanceScript("prepare-release", settings, ...SWITCHING, load("prepare.sh"));
}

/**
 * Whether the new kubelet connects directly to its own API server until that is ready. Meanwhile, the node-local load balancer would
 * forward it to an API server of the previous minor version, which the version skew policy forbids.
 */
export function bypassesLocalBalancer(
    { endpoint }: ClusterInventory,
    { role }: InventoryHost,
    { from, to }: ReleaseChange,
): boolean {
    const isNewMinor = minorDistance(from.kubernetes, to.kubernetes) > 0;
    return role === "control-plane" && endpoint.localBalancerPort !== undefined && isNewMinor;
}

/** Ends {@link bypassesLocalBalancer}, with a restart of kubelet; idempotent. */
export function useLocalBalancerScript({ endpoint }: ClusterInventory): string {
    const settings = { balancer: `${LOOPBACK}:${endpoint.localBalancerPort}` };
    return maintenanceScript("use-local-balancer", settings, load("useLocalBalancer.sh"));
}

/** Puts the prepared release in place; idempotent. */
export function activateScript(inventory: ClusterInventory, host: InventoryHost, change: ReleaseChange): string {
    const { runId, from, to, restarts } = change;
    const settings = {
        run: runId,
        release: releaseLines(to),
        restarts,
        kubelet_return: KUBELET_RETURN,
        kubelet_server: bypassesLocalBalancer(inventory, host, change)
            ? `https://${host.address}:${PORTS.apiServer}`
            : "",
        kept_images: [from, to].flatMap((release) => imagesOn(inventory, host, release)),
        ...manifestSettings(inventory, host, restarts),
    };
    return maintenanceScript("activate-release", settings, ...SWITCHING, load("activate.sh"));
}

/**
 * Restarts these services, except containerd, which the activation restarts.
 * @param isServing for the only control plane, which has not been stopped. One script stops and starts it, so a killed run prolongs no outage.
 */
export function restartScript(restarts: readonly Service[], isServing = false): string {
    const settings = { restarts, ...RESTART_SETTINGS };
    const stop =
        isServing && restarts.includes("control-plane")
            ? ["end_servers 'kube-apiserver|kube-controller-manager|kube-scheduler' 5 || exit 1"]
            : [];
    return maintenanceScript("restart-services", settings, UPGRADE_LOCK, ...ENDING, ...stop, load("restart.sh"));
}

/** Restores what a run has replaced, if anything, and restarts these services; idempotent. */
export function rollBackScript(runId: string, restarts: readonly Service[]): string {
    const settings = { run: runId, restarts, ...RESTART_SETTINGS };
    return maintenanceScript("roll-back-release", settings, ...SWITCHING, load("rollBack.sh"), load("restart.sh"));
}

/** Fails unless a write, a read, a watch and a pod log succeed through a control plane's own API server. */
export function canaryScript({ name, address, layout }: InventoryHost): string {
    return maintenanceScript("canary", { name, address, api_port: layoutOf({ layout }).apiPort }, load("canary.sh"));
}

/**
 * Fails unless the host's controller manager and scheduler work as leaders, or another host's have done so with the
 * same manifests.
 */
export function verifyLeadersScript({ address }: InventoryHost): string {
    const verify =
        'why=$(verify_leaders kube-controller-manager kube-scheduler) || { paste -sd " " <<<"$why" >&2; exit 1; }';
    return maintenanceScript("verify-leaders", { address }, STEP_FUNCTIONS, IS_SERVING, VERIFY_LEADERS, verify);
}

/** Prints the versions that are stored in the cluster. */
export const SHOW_CLUSTER = maintenanceScript(
    "show-cluster-release",
    { addons: Object.entries(ADDONS).map(([name, kind]) => `${kind}/${name}`) },
    load("showCluster.sh"),
);

/** Updates kubeadm's objects in the cluster; idempotent. */
export const CONFIGURE_CLUSTER = maintenanceScript("configure-cluster", {}, load("configureCluster.sh"));

/** Changes only the image, so that fields of other owners stay. */
export function setImageCommand(addon: Addon, image: string): string {
    return `${KUBECTL} set image ${ADDONS[addon]}/${addon} ${shellQuote(`*=${image}`)}`;
}

const ADDON_CANARY = load("rolloutCanary.sh");

/**
 * Runs on the canary node: gives its DaemonSet pod the new image, and prints what is still missing, or nothing once the
 * pod works. Idempotent.
 */
export function addonCanaryScript(
    addon: Addon,
    image: string,
    node: string,
    apiPort: number = PORTS.apiServer,
): string {
    const call = 'advance_canary "$addon" "$new_image" "$own_node"';
    const settings = { addon, new_image: image, own_node: node, api_port: apiPort };
    return maintenanceScript("addon-canary", settings, ADDON_CANARY, call);
}

/** Recreates the pods that {@link addonCanaryScript} has changed from their DaemonSets. */
export const END_ADDON_CANARY = maintenanceScript("end-addon-canary", {}, ADDON_CANARY, "end_canary");

/**
 * Prints what an add-on's rollout lacks; nothing when it is complete. It skips workers that are NotReady or out of service, and
 * advances a DaemonSet's rollout that they stall by one pod.
 */
export function rolloutScript(addon: Addon, outOfService: readonly string[] = []): string {
    const settings = { kind: ADDONS[addon], name: addon, out_of_service: outOfService };
    return maintenanceScript("rollout", settings, load("rolloutStatus.sh"));
}

/** Prints the samples of a control plane's own API server that name deprecated APIs in use. */
export function deprecatedApisCommand({ address, layout }: InventoryHost): string {
    const metrics = `${KUBECTL} --server https://${address}:${layoutOf({ layout }).apiPort} --tls-server-name kubernetes get --raw /metrics`;
    return `set -o pipefail; ${metrics} | sed -n '/^apiserver_requested_deprecated_apis/p'`;
}
