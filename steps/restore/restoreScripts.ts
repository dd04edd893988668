import { Duration } from "../../model/duration";
import { layoutOf } from "../../model/hostLayout";
import { inventoryHosts, inventoryNodes, type ClusterInventory } from "../../model/inventory";
import {
    API_SERVER_STOP_DEADLINE,
    type ApiServerHost,
    STOP_KUBELET,
    stopApiServerScript,
} from "../apiServer/apiServerScripts";
import { memberUnit } from "../host/hostUnits";
import { profileOf } from "../hostProfile";
import { loadScript } from "../hostScript";
import { PROXY_SERVER } from "../localBalancer/localBalancerScripts";
import { maintenanceScript, RETRY } from "../maintenanceScript";
import {
    type EtcdTopology,
    HOLD_MEMBER,
    type MemberHost,
    type MemberProcess,
    memberProcess,
} from "../members/memberProcess";
import { KUBE_PROXY_MANIFEST } from "../network/kubeProxy";
import { REBUILD_POD_NETWORK } from "../network/podNetworkFiles";
import {
    ADDONS,
    HOST_LOCK,
    clientsOf,
    databaseOf,
    KEYS,
    manifestFunctions,
    nodesOf,
    OTHER_KEYS,
    ownOf,
    stagedKeysOf,
    storeOf,
} from "./restoreFiles";
import { METRICS_SERVER, PUBLISH, ROTATION } from "../keys/keyFunctions";
import { ADDON_LABEL } from "../network/addonObjects";

// The host scripts of `quorate restore`.

const load = (name: string) => loadScript(__dirname, name);

/** The timeout for an etcd member to stop. */
const END_SECONDS = 60;
/** The timeout for an etcd unit to stop. systemd kills it after 90 s. */
const UNIT_END_SECONDS = 120;
/** The timeout for the restored API to allow deletions. */
const SETTLE_SECONDS = 300;
/** The timeout for the scheduler and the controller manager to restart, and to take over their restored Leases. */
const LEADER_SECONDS = 120;
/** The timeout for a restarted kubelet to register its node. */
const REGISTER_SECONDS = 120;

/** The timeout for all components of a control plane to stop. */
export const CONTROL_PLANE_STOP_DEADLINE = API_SERVER_STOP_DEADLINE.plus(Duration.seconds(UNIT_END_SECONDS));
/** The timeout for an external etcd member to stop. */
export const MEMBER_STOP_DEADLINE = Duration.seconds(UNIT_END_SECONDS).plus(Duration.seconds(30));

const DRAINED = { drained: "/var/lib/quorate/drained" };

function endMember(topology: EtcdTopology, host: MemberHost = {}): string {
    const { settings, functions } = memberProcess(topology, host);
    const seconds = memberUnit(topology, host) === undefined ? END_SECONDS : UNIT_END_SECONDS;
    return maintenanceScript("end-member", { ...settings, seconds }, ...functions, 'end_member "$seconds"');
}

/** Stops the API server, and then etcd. Idempotent. */
export function stopControlPlaneScript(topology: EtcdTopology, isImmediate: boolean, host?: ApiServerHost): string {
    const text = `(${stopApiServerScript([], isImmediate, host)}) && (${endMember(topology, host)})`;
    return maintenanceScript("stop-control-plane", {}, text);
}

/** Stops an external etcd member. kubeadm's external etcd is a static pod, whose kubelet stops first. */
export function stopMemberScript(topology: EtcdTopology, host: MemberHost = {}): string {
    if (memberUnit(topology, host) !== undefined) return endMember(topology, host);
    return maintenanceScript("stop-member", {}, `(${STOP_KUBELET}) && (${endMember(topology, host)})`);
}

/** Tries to take the host lock, and prints the lock that is then in place. @param instead a lock to take over */
export function acquireLockScript(claim: string, instead: string): string {
    return maintenanceScript("claim-restore", { ...HOST_LOCK, claim, instead }, load("claim.sh"));
}

/** Releases the host lock, unless another run holds it. */
export function releaseScript(claim: string, run: string): string {
    return maintenanceScript(
        "release-restore",
        { ...HOST_LOCK, ...DRAINED, ...nodesOf(run), ...ownOf(run), ...databaseOf(run), ...stagedKeysOf(run), claim },
        load("release.sh"),
    );
}

/** Prints what restores have left on a control plane. */
export function showRestoresScript(host: MemberHost): string {
    const settings = { ...HOST_LOCK, ...DRAINED, ...ROTATION, ...ownOf(""), data: layoutOf(host).etcdDataDirectory };
    return maintenanceScript("show-restores", settings, load("traces.sh"));
}

/** Prints what restores have left on a host that quorate has set up, and the host lock of any host. */
export const SHOW_RESTORES = showRestoresScript({});

/**
 * Sets or clears the record that the holder of the host lock has drained this host's API server on the load balancers.
 */
export function markDrainedScript(isDrained: boolean): string {
    return maintenanceScript(
        "mark-drained",
        DRAINED,
        isDrained ? ': >"$drained" && sync -d "$drained"' : 'rm -f "$drained"',
    );
}

/** The settings and shell functions for changing a stopped member's data, and the API server files that go with it. */
function dataOf(topology: EtcdTopology, run: string, host?: MemberHost): MemberProcess {
    const { settings, functions } = memberProcess(topology, host);
    return {
        settings: { ...settings, ...KEYS, run },
        functions: [...functions, HOLD_MEMBER, manifestFunctions(host)],
    };
}

/** Swaps in the data directory that was staged on this host. @param run the run that staged it */
export function exchangeDataScript(topology: EtcdTopology, run: string, host?: MemberHost): string {
    const { settings, functions } = dataOf(topology, run, host);
    return maintenanceScript("exchange-data", settings, ...functions, OTHER_KEYS, load("exchangeData.sh"));
}

/** Reverts {@link exchangeDataScript}. */
export function rollBackDataScript(topology: EtcdTopology, run: string, host?: MemberHost): string {
    const { settings, functions } = dataOf(topology, run, host);
    return maintenanceScript("give-data-back", settings, ...functions, load("giveDataBack.sh"));
}

/** Keeps a stopped API server from starting, also after a boot, until the start of its control plane or a rollback. */
export function holdApiServerScript(host?: MemberHost): string {
    const hold = 'hold_manifest kube-apiserver && sync -f "$manifests"';
    return maintenanceScript("hold-api-server", {}, manifestFunctions(host), hold);
}

/** Prints what {@link keepNodesScript} has saved, if anything. */
export function showSavedScript(run: string): string {
    return maintenanceScript("show-saved", nodesOf(run), '[ ! -e "$nodes_file" ] || cat "$nodes_file"');
}

/** Prints the API's objects from etcd. @param prefixes relative to the API server's own, such as `jobs/` */
export function readKeysScript(topology: EtcdTopology, prefixes: readonly string[], host?: ApiServerHost): string {
    return maintenanceScript("read-keys", { ...storeOf(topology), prefixes }, clientsOf(host), load("readKeys.sh"));
}

/** Changes the keys that its standard input lists. */
export function writeKeysScript(topology: EtcdTopology, host?: ApiServerHost): string {
    return maintenanceScript("write-keys", storeOf(topology), clientsOf(host), load("writeKeys.sh"));
}

/** Saves the state of all nodes, users and Jobs, and quorate's records, while the API still responds. */
export function keepNodesScript(run: string, host?: ApiServerHost): string {
    const settings = { ...nodesOf(run), data: layoutOf(host ?? {}).etcdDataDirectory, run };
    return maintenanceScript(
        "keep-nodes",
        settings,
        clientsOf(host),
        ...["drains.sh", "nodes.sh", "keepNodes.sh"].map(load),
    );
}

/**
 * Fixes the objects of a snapshot that no longer match the cluster, and prints the verification results.
 * @param revision the snapshot's revision
 * @param absent hosts that are off, whose API servers the `kubernetes` Service must not list
 */
export function settleScript(
    inventory: ClusterInventory,
    run: string,
    revision: number,
    host?: ApiServerHost,
    absent: readonly string[] = [],
): string {
    const addresses = inventoryHosts(inventory, "control-plane").flatMap(({ name, address }) =>
        absent.includes(name) ? [] : address,
    );
    const settings = {
        ...storeOf(inventory),
        ...nodesOf(run),
        ...ADDONS,
        ...PROXY_SERVER,
        kube_proxy_manifest: KUBE_PROXY_MANIFEST,
        pki: layoutOf(host ?? {}).pkiDirectory,
        addon_label: ADDON_LABEL,
        addresses,
        nodes: inventoryNodes(inventory).map(({ name }) => name),
        revision,
        seconds: SETTLE_SECONDS,
    };
    const texts = [
        "drains.sh",
        "masterLeases.sh",
        "retiredKeys.sh",
        "settle.sh",
        ...(profileOf(host).hasManagedEncryption ? [] : ["readSecrets.sh"]),
    ].map(load);
    return maintenanceScript("settle-restore", settings, RETRY, clientsOf(host), PUBLISH, METRICS_SERVER, ...texts);
}

/** Prints those of the scheduler and the controller manager that have not renewed their Lease in time. */
export function waitForLeadersScript(host: ApiServerHost | undefined): string {
    const settings = { seconds: LEADER_SECONDS };
    return maintenanceScript("wait-for-leaders", settings, clientsOf(host), load("waitForLeaders.sh"));
}

/** Points the `kubernetes` Service at only the API servers with these addresses. */
export function forgetApiServersScript(addresses: readonly string[], host?: ApiServerHost): string {
    return maintenanceScript(
        "forget-api-servers",
        { addresses },
        clientsOf(host),
        load("masterLeases.sh"),
        "forget_api_servers",
    );
}

/** Recreates missing Nodes with their previous pod subnets, and prints which kubelets must restart. */
export function recreateNodesScript(run: string, host?: ApiServerHost): string {
    const settings = { ...nodesOf(run), seconds: REGISTER_SECONDS };
    return maintenanceScript("recreate-nodes", settings, RETRY, clientsOf(host), load("recreateNodes.sh"));
}

/** Restarts a node's flannel, and rebuilds its pod network if that has another subnet. */
export function podNetworkScript(subnet: string): string {
    return maintenanceScript("pod-network", { subnet, seconds: REGISTER_SECONDS }, RETRY, REBUILD_POD_NETWORK);
}

/**
 * Restores the saved labels, taints and cordons of all nodes.
 * @param beginning the nodes whose kubelets have restarted, which it waits for
 * @param silent the nodes whose hosts are unreachable
 */
export function restoreNodesScript(
    run: string,
    beginning: readonly string[],
    silent: readonly string[],
    host?: ApiServerHost,
): string {
    const settings = { ...nodesOf(run), beginning, silent, seconds: REGISTER_SECONDS };
    return maintenanceScript(
        "restore-nodes",
        settings,
        RETRY,
        clientsOf(host),
        load("nodes.sh"),
        load("restoreNodes.sh"),
    );
}

/** The longest time that restoring the state of all nodes may take. */
export const REGISTER_DEADLINE = Duration.seconds(REGISTER_SECONDS).times(5);
