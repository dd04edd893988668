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
import { WRITE_MANIFESTS } from "../manifests/manifestScripts";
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
    CLAIM,
    clientsOf,
    databaseOf,
    KEYS,
    nodesOf,
    OTHER_KEYS,
    ownOf,
    stagedKeysOf,
    storeOf,
} from "./restoreFiles";

const load = (name: string) => loadScript(__dirname, name);

/** Until an etcd member has ended that was told to. */
const END_SECONDS = 60;
/** The same of a unit: systemd kills it after 90 s. */
const UNIT_END_SECONDS = 120;
/** Until the restored API lets things be deleted. */
const SETTLE_SECONDS = 300;
/** Until a kubelet that begins anew has registered its node. */
const REGISTER_SECONDS = 120;

/** Until everything of a control plane has ended. */
export const CONTROL_PLANE_STOP_DEADLINE = API_SERVER_STOP_DEADLINE.plus(Duration.seconds(UNIT_END_SECONDS));
/** Until a member has ended whose host has no API server. */
export const MEMBER_STOP_DEADLINE = Duration.seconds(UNIT_END_SECONDS).plus(Duration.seconds(30));

const DRAINED = { drained: "/var/lib/quorate/drained" };

function endMember(topology: EtcdTopology, host: MemberHost = {}): string {
    const { settings, functions } = memberProcess(topology, host);
    const seconds = memberUnit(topology, host) === undefined ? END_SECONDS : UNIT_END_SECONDS;
    return maintenanceScript("end-member", { ...settings, seconds }, ...functions, 'end_member "$seconds"');
}

/** Ends the API server, and etcd after it. May be run again after an interruption. */
export function stopControlPlaneScript(topology: EtcdTopology, isImmediate: boolean, host?: ApiServerHost): string {
    const text = `(${stopApiServerScript([], isImmediate, host)}) && (${endMember(topology, host)})`;
    return maintenanceScript("stop-control-plane", {}, text);
}

/** Ends a member whose host has no API server. kubeadm's external etcd is a static pod, whose kubelet stops first. */
export function stopMemberScript(topology: EtcdTopology, host: MemberHost = {}): string {
    if (memberUnit(topology, host) !== undefined) return endMember(topology, host);
    return maintenanceScript("stop-member", {}, `(${STOP_KUBELET}) && (${endMember(topology, host)})`);
}

/** Prints the claim that stands then. @param instead one that is taken over */
export function claimScript(claim: string, instead: string): string {
    return maintenanceScript("claim-restore", { ...CLAIM, claim, instead }, load("claim.sh"));
}

/** Ends a claim, and no other. */
export function releaseScript(claim: string, run: string): string {
    return maintenanceScript(
        "release-restore",
        { ...CLAIM, ...DRAINED, ...nodesOf(run), ...ownOf(run), ...databaseOf(run), ...stagedKeysOf(run), claim },
        load("release.sh"),
    );
}

/** Prints what restores have left on a control plane. */
export function showRestoresScript(host: MemberHost): string {
    const settings = { ...CLAIM, ...DRAINED, ...ownOf(""), data: layoutOf(host).etcdDataDirectory };
    return maintenanceScript("show-restores", settings, load("traces.sh"));
}

/** The same for quorate's own hosts, and the host lock of any host. */
export const SHOW_RESTORES = showRestoresScript({});

/** Records, or forgets, that the holder of the host lock drains this host's API server on the load balancers. */
export function markDrainedScript(isDrained: boolean): string {
    return maintenanceScript(
        "mark-drained",
        DRAINED,
        isDrained ? ': >"$drained" && sync -d "$drained"' : 'rm -f "$drained"',
    );
}

/** For what changes the data of a member that is stopped, and what API servers need for that. */
function dataOf(topology: EtcdTopology, run: string, host?: MemberHost): MemberProcess {
    const { settings, functions } = memberProcess(topology, host);
    return {
        settings: { ...settings, ...KEYS, run },
        functions: [...functions, HOLD_MEMBER, WRITE_MANIFESTS],
    };
}

/** Puts data to use that was made on this host. @param run names it */
export function exchangeDataScript(topology: EtcdTopology, run: string, host?: MemberHost): string {
    const { settings, functions } = dataOf(topology, run, host);
    return maintenanceScript("exchange-data", settings, ...functions, OTHER_KEYS, load("exchangeData.sh"));
}

/** Undoes it. */
export function giveDataBackScript(topology: EtcdTopology, run: string, host?: MemberHost): string {
    const { settings, functions } = dataOf(topology, run, host);
    return maintenanceScript("give-data-back", settings, ...functions, load("giveDataBack.sh"));
}

/** Saves the labels, taints, cordons and pod subnets of all nodes, while the API still responds. */
export function keepNodesScript(run: string, host?: ApiServerHost): string {
    const settings = { ...nodesOf(run), data: layoutOf(host ?? {}).etcdDataDirectory, run };
    return maintenanceScript(
        "keep-nodes",
        settings,
        clientsOf(host),
        ...["drains.sh", "nodes.sh", "keepNodes.sh"].map(load),
    );
}

/** Mends what a snapshot says wrongly about today, and prints proofs. @param revision of the snapshot */
export function settleScript(inventory: ClusterInventory, run: string, revision: number, host?: ApiServerHost): string {
    const addresses = inventoryHosts(inventory, "control-plane").map(({ address }) => address);
    const settings = {
        ...storeOf(inventory),
        ...nodesOf(run),
        ...ADDONS,
        ...PROXY_SERVER,
        kube_proxy_manifest: KUBE_PROXY_MANIFEST,
        addresses,
        nodes: inventoryNodes(inventory).map(({ name }) => name),
        revision,
        seconds: SETTLE_SECONDS,
    };
    const texts = [
        "drains.sh",
        "masterLeases.sh",
        "settle.sh",
        ...(profileOf(host).hasManagedEncryption ? [] : ["readSecrets.sh"]),
    ].map(load);
    return maintenanceScript("settle-restore", settings, RETRY, clientsOf(host), ...texts);
}

/** Has pods that look for the API server sent to those alone that have these addresses. */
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
    return maintenanceScript(
        "recreate-nodes",
        settings,
        RETRY,
        clientsOf(host),
        load("nodes.sh"),
        load("recreateNodes.sh"),
    );
}

/** Restarts a node's flannel, and rebuilds its pod network if that has another subnet. */
export function podNetworkScript(subnet: string): string {
    return maintenanceScript("pod-network", { subnet, seconds: REGISTER_SECONDS }, RETRY, REBUILD_POD_NETWORK);
}

/**
 * Gives all nodes the labels, taints and cordons that they had.
 * @param beginning nodes whose kubelets have begun anew, and are waited for
 * @param silent nodes whose hosts do not answer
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

/** Until the last of them has what it had. */
export const REGISTER_DEADLINE = Duration.seconds(REGISTER_SECONDS).times(5);
