import { Duration } from "../../model/duration";
import {
    type ApiServerHost,
    KUBELET_RETURN,
    START_API_SERVER,
    startApiServerScript,
} from "../apiServer/apiServerScripts";
import { loadScript } from "../hostScript";
import { maintenanceScript, RETRY } from "../maintenanceScript";
import { type EtcdTopology, type MemberProcess, memberProcess } from "../members/memberProcess";
import { ADDONS, CLIENTS, clientsOf, KEYS, manifestFunctions, ownOf, stagedKeysOf, storeOf } from "./restoreFiles";
import { REENCRYPT } from "../keys/keyFunctions";

/** The extra scripts for restoring the snapshot of another cluster, which had other CAs, keys and hosts. */

const load = (name: string) => loadScript(__dirname, name);

/** The timeout for a started etcd member to serve. */
const MEMBER_SECONDS = 120;
/** The timeout for the restored cluster's controllers and webhooks to allow writes of Secrets. */
const RENEW_SECONDS = 600;
/** The timeout for a controller manager to become leader and issue all tokens. */
const TOKEN_SECONDS = 120;

const kubeSystem = (...kinds: readonly string[]) => kinds.map((kind) => `/registry/${kind}/kube-system/`);

/**
 * The etcd key prefixes that belong to this cluster rather than to the snapshot: its nodes, the objects that `pulumi
 * up` and kubeadm have written, and their pods, which keep running.
 */
const OWN = {
    /** These overwrite the snapshot's objects of the same name, and keep its others. */
    beside: [
        "/registry/configmaps/kube-public/",
        ...kubeSystem("configmaps", "serviceaccounts", "roles", "rolebindings"),
        ...kubeSystem("deployments", "daemonsets", "replicasets", "controllerrevisions", "services/specs"),
    ],
    /** These replace all of the snapshot's objects under the prefix. The nodes come last. */
    instead: [
        "/registry/secrets/kube-system/bootstrap-token-",
        ...kubeSystem("pods", "services/endpoints", "endpointslices", "leases"),
        "/registry/leases/kube-node-lease/",
        "/registry/csinodes/",
        "/registry/minions/",
    ],
};
/**
 * State that applied only to the lost hosts: API server addresses, leader Leases and volume attachments. Kubernetes
 * recreates all of it.
 */
const STALE_PREFIXES = ["/registry/masterleases/", "/registry/leases/", "/registry/volumeattachments/"];

/** Saves this cluster's own objects, while etcd still has them. */
export function saveOwnObjectsScript(topology: EtcdTopology, run: string): string {
    return maintenanceScript("keep-own", { ...storeOf(topology), ...ownOf(run), ...OWN }, CLIENTS, load("keepOwn.sh"));
}

/** The only line of the saved objects, if the snapshot is this cluster's. An earlier quorate refuses it. */
const KEYS_ONLY = { keys_only: "- retired keys" };

/** In place of {@link saveOwnObjectsScript}, for a snapshot of this cluster whose encryption key was retired. */
export function keysOnlyScript(run: string): string {
    const write = 'echo "$keys_only" >"$own_file.new" && sync -d "$own_file.new" && mv -f "$own_file.new" "$own_file"';
    return maintenanceScript("keep-none", { ...ownOf(run), ...KEYS_ONLY }, write);
}

/**
 * Starts a host's etcd member and waits for it, but not for an API server. Prints `Active Alarm(s)` with their names if
 * there are any. Idempotent.
 */
export function startMemberScript(topology: EtcdTopology, host?: ApiServerHost): string {
    const { settings, functions } = memberProcess(topology, host);
    return maintenanceScript(
        "start-member",
        { ...settings, kubelet_return: KUBELET_RETURN, seconds: MEMBER_SECONDS },
        ...functions,
        clientsOf(host),
        load("startMember.sh"),
    );
}
/** The longest time that the start of a member may take. */
export const MEMBER_START_DEADLINE = Duration.seconds(MEMBER_SECONDS).times(2);

/** The systemd unit of the step that stops a stacked control plane. */
export const STOP_CONTROL_PLANE_UNIT = "quorate-stop-control-plane";

/**
 * Starts all components of a control plane, after cancelling any stop that a killed process has left running.
 * Idempotent.
 * @param unit the systemd unit of its etcd member
 */
export function startControlPlaneScript(host?: ApiServerHost, unit?: MemberProcess): string {
    return maintenanceScript(
        "start-control-plane",
        unit?.settings ?? {},
        manifestFunctions(host),
        `timeout 120 systemctl stop ${STOP_CONTROL_PLANE_UNIT}.service 2>/dev/null`,
        ...(unit === undefined ? [] : [...unit.functions, "start_member || exit 1"]),
        "release_manifest kube-apiserver",
        host === undefined ? START_API_SERVER : startApiServerScript(host),
    );
}

/**
 * Installs the other cluster's encryption keys on a control plane without an etcd member. On the others, the data swap
 * does this.
 */
export function installKeysScript(run: string): string {
    const settings = { ...KEYS, ...stagedKeysOf(run) };
    return maintenanceScript("install-keys", settings, load("installKeys.sh"));
}

/** Writes the saved objects into the restored data. @param revision the snapshot's revision */
export function writeOwnObjectsScript(topology: EtcdTopology, run: string, revision: number): string {
    const settings = { ...storeOf(topology), ...ownOf(run), ...OWN, ...KEYS_ONLY, gone: STALE_PREFIXES, revision };
    return maintenanceScript("adopt-own", settings, CLIENTS, load("adoptOwn.sh"));
}

/** Rewrites Secrets and reissues tokens with this cluster's keys. @param revision the snapshot's revision */
export function renewSecretsScript(topology: EtcdTopology, revision: number, run = ""): string {
    const settings = {
        ...storeOf(topology),
        revision,
        seconds: RENEW_SECONDS,
        ...ADDONS,
        ...KEYS,
        ...ownOf(run),
        ...KEYS_ONLY,
    };
    return maintenanceScript("renew-secrets", settings, RETRY, CLIENTS, REENCRYPT, load("renewSecrets.sh"));
}

/** The longest time that rewriting all Secrets and tokens may take. */
export const RENEW_DEADLINE = Duration.seconds(RENEW_SECONDS).times(3).plus(Duration.parse("1m"));

/** Prints the Secrets that have not received a new token in time, as `namespace/name`, separated by spaces. */
export const WAIT_FOR_TOKENS = maintenanceScript(
    "wait-for-tokens",
    { seconds: TOKEN_SECONDS },
    load("waitForTokens.sh"),
);

/** Removes the other cluster's key from the API server's configuration. The API server must be restarted afterwards. */
export const FORGET_KEYS = maintenanceScript("forget-keys", KEYS, load("forgetKeys.sh"));
