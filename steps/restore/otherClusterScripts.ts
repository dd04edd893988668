import { Duration } from "../../model/duration";
import {
    type ApiServerHost,
    KUBELET_RETURN,
    START_API_SERVER,
    startApiServerScript,
} from "../apiServer/apiServerScripts";
import { loadScript } from "../hostScript";
import { maintenanceScript, OWN_SERVERS, RETRY } from "../maintenanceScript";
import { WRITE_MANIFESTS } from "../manifests/manifestScripts";
import { type EtcdTopology, type MemberProcess, memberProcess } from "../members/memberProcess";
import { ADDONS, CLIENTS, clientsOf, KEYS, OTHER_KEYS, ownOf, stagedKeysOf, storeOf } from "./restoreFiles";

/**
 * What is done besides when a cluster gets the state of another one, which had other authorities, other keys and other hosts.
 */

const load = (name: string) => loadScript(__dirname, name);

/** Until an etcd member serves after it was started. */
const MEMBER_SECONDS = 120;
/** Until controllers and webhooks of the restored cluster let Secrets be written. */
const RENEW_SECONDS = 600;
/** Until a controller manager is the leader and has issued all tokens. */
const TOKEN_SECONDS = 120;

const kubeSystem = (...kinds: readonly string[]) => kinds.map((kind) => `/registry/${kind}/kube-system/`);

/**
 * Prefixes of what belongs to the cluster that is there and not to the state that is wanted: its nodes, what `pulumi up` and kubeadm have
 * written for it, and the pods of that, which go on.
 */
const OWN = {
    /** Put over the other cluster's objects of these names; others of it stay. */
    beside: [
        "/registry/configmaps/kube-public/",
        ...kubeSystem("configmaps", "serviceaccounts", "roles", "rolebindings"),
        ...kubeSystem("deployments", "daemonsets", "replicasets", "controllerrevisions", "services/specs"),
    ],
    /** Put in place of all that the other cluster has there. The nodes come last. */
    instead: [
        "/registry/secrets/kube-system/bootstrap-token-",
        ...kubeSystem("pods", "services/endpoints", "endpointslices", "leases"),
        "/registry/leases/kube-node-lease/",
        "/registry/csinodes/",
        "/registry/minions/",
    ],
};
/** What was true of the lost hosts alone: addresses of API servers, who leads, and which volumes are attached. All of it is made anew. */
const GONE = ["/registry/masterleases/", "/registry/leases/", "/registry/volumeattachments/"];

/** Keeps what is the cluster's own, while etcd still has it. */
export function keepOwnScript(topology: EtcdTopology, run: string): string {
    return maintenanceScript("keep-own", { ...storeOf(topology), ...ownOf(run), ...OWN }, CLIENTS, load("keepOwn.sh"));
}

/**
 * Starts a host's etcd member, waits for it and for no API server, and prints `Active Alarm(s)` with their names if there are any. May be run
 * again after an interruption.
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
/** Until it has succeeded or failed. */
export const MEMBER_START_DEADLINE = Duration.seconds(MEMBER_SECONDS).times(2);

/** Of the step that stops a stacked control plane. */
export const STOP_CONTROL_PLANE_UNIT = "quorate-stop-control-plane";

/** Starts everything of a control plane, and first ends a stop that a killed process has left running. Idempotent. @param unit of its etcd member */
export function startControlPlaneScript(host?: ApiServerHost, unit?: MemberProcess): string {
    return maintenanceScript(
        "start-control-plane",
        unit?.settings ?? {},
        WRITE_MANIFESTS,
        `timeout 120 systemctl stop ${STOP_CONTROL_PLANE_UNIT}.service 2>/dev/null`,
        ...(unit === undefined ? [] : [...unit.functions, "start_member || exit 1"]),
        "release_manifest kube-apiserver",
        host === undefined ? START_API_SERVER : startApiServerScript(host),
    );
}

/** For a control plane without an etcd member; on the others, the swap of the data does this. */
export function installKeysScript(run: string): string {
    const settings = { ...KEYS, ...stagedKeysOf(run) };
    return maintenanceScript(
        "install-keys",
        settings,
        OWN_SERVERS,
        WRITE_MANIFESTS,
        OTHER_KEYS,
        load("installKeys.sh"),
    );
}

/** Puts what was kept into the other cluster's data. @param revision of the snapshot */
export function adoptOwnScript(topology: EtcdTopology, run: string, revision: number): string {
    const settings = { ...storeOf(topology), ...ownOf(run), ...OWN, gone: GONE, revision };
    return maintenanceScript("adopt-own", settings, CLIENTS, load("adoptOwn.sh"));
}

/** Has Secrets and tokens written anew with this cluster's keys. @param revision of the snapshot */
export function renewSecretsScript(topology: EtcdTopology, revision: number): string {
    const settings = { ...storeOf(topology), revision, seconds: RENEW_SECONDS, ...ADDONS };
    return maintenanceScript("renew-secrets", settings, RETRY, CLIENTS, load("renewSecrets.sh"));
}

/** Until the last of them is written, or given up. */
export const RENEW_DEADLINE = Duration.seconds(RENEW_SECONDS).times(3).plus(Duration.parse("1m"));

/** Prints the Secrets that have not received a new token in time, as `namespace/name`, separated by spaces. */
export const WAIT_FOR_TOKENS = maintenanceScript(
    "wait-for-tokens",
    { seconds: TOKEN_SECONDS },
    RETRY,
    CLIENTS,
    load("waitForTokens.sh"),
);

/** Takes the other cluster's key away from the API server, which must begin again after that. */
export const FORGET_KEYS = maintenanceScript("forget-keys", KEYS, load("forgetKeys.sh"));
