import { atPorts } from "../connections/connectionScripts";
import { loadScript } from "../hostScript";
import { maintenanceScript } from "../maintenanceScript";

/** Scripts for load balancers that others have configured. None leaves a file. */

const load = (name: string) => loadScript(__dirname, name);

/** The timer that starts keepalived again. */
export const KEEPALIVED_RETURN = "quorate-keepalived-return";
const TIMERS = { return_unit: KEEPALIVED_RETURN, early_unit: "quorate-keepalived-early" };
/** Every timer that starts keepalived. */
export const KEEPALIVED_TIMERS: readonly string[] = Object.values(TIMERS);
/**
 * After this time a stopped keepalived starts again by itself. Short, because the VIP may have found no other owner.
 */
const EARLY_SECONDS = 15;
const RETURN_SECONDS = 600;

/** kubeadm's directory of static pods. */
export const MANIFESTS = "/etc/kubernetes/manifests";

/** The keywords that start a section of HAProxy's configuration. */
export const HAPROXY_SECTIONS: readonly string[] = [
    ...["global", "defaults", "frontend", "backend", "listen", "userlist", "peers", "resolvers", "mailers", "program"],
    ...["ring", "cache", "http-errors", "log-forward", "fcgi-app", "crt-store", "log-profile", "traces", "acme"],
];

/** Describes the HAProxy that listens on a port. */
export function showHaproxyScript(port: number): string {
    return maintenanceScript("show-haproxy", { port, sections: HAPROXY_SECTIONS.join("|") }, load("showHaproxy.sh"));
}

/** Describes keepalived, without its password. */
export const SHOW_KEEPALIVED = maintenanceScript("show-keepalived", {}, load("showKeepalived.sh"));

/** Describes the shutdown settings of a node's API server, and other load balancers on the node. */
export const SHOW_NODE = maintenanceScript("show-node", { manifests: MANIFESTS }, load("showNode.sh"));

/** Prints the API servers that a node's own proxy reaches; see showProxy.sh. */
export function showProxyScript(apiPort: number): string {
    return maintenanceScript("show-proxy", { api_port: apiPort }, load("showProxy.sh"));
}

/** Prints every IPv4 and IPv6 address at which other hosts can reach this one. */
export const SHOW_ADDRESSES = maintenanceScript(
    "show-addresses",
    {},
    `timeout 10 ip -o address show scope global | awk '{ sub("/.*", "", $4); print "address\\t" $4 }'`,
);

/** Tries health checks; see tryReadyz.sh. @param config continues the `global` section */
export function tryReadyzScript(pid: number, config: string, count: number): string {
    return maintenanceScript("try-readyz", { pid, config, count }, load("tryReadyz.sh"));
}

/** Describes the program that would get a connection to this address and port. */
export function showListenerScript(address: string, port: number): string {
    return maintenanceScript("show-listener", { address, port }, load("showListener.sh"));
}

/**
 * Stops keepalived, which returns by itself within seconds.
 * @param unit undefined for a pod
 * @param readyzUrl of the API server that a postponed keepalived waits for
 */
export function stopKeepalivedScript(unit: string | undefined, readyzUrl = ""): string {
    const settings = {
        ...TIMERS,
        unit: unit ?? "",
        readyz_url: readyzUrl,
        early_seconds: EARLY_SECONDS,
        return_seconds: RETURN_SECONDS,
    };
    return maintenanceScript("stop-keepalived", settings, load("stopKeepalived.sh"));
}

/**
 * Run once another host has the VIP. Cancels the early restart, so that keepalived starts only at the next boot, or
 * after ten minutes.
 */
export const POSTPONE_KEEPALIVED = maintenanceScript(
    "postpone-keepalived",
    {},
    `timeout 10 systemctl stop ${TIMERS.early_unit}.timer 2>/dev/null || true`,
);

/** Undoes {@link stopKeepalivedScript}; does nothing where that has not run. */
export function startKeepalivedScript(unit: string): string {
    return maintenanceScript("start-keepalived", { ...TIMERS, unit }, load("startKeepalived.sh"));
}

/** A HAProxy whose host no longer has the VIP. */
export interface ClosingHaproxy {
    readonly address: string;
    readonly adminSocket: string | undefined;
    /** The process that reloads it; undefined without master-worker mode. */
    readonly master: number | undefined;
    /** Where it forwards to the API servers in `tcp` mode. */
    readonly apiPorts: readonly number[];
    /** Its other ports in `tcp` mode. */
    readonly tcpPorts: readonly number[];
    readonly httpPorts: readonly number[];
}

/** Closes its clients' connections between requests. Prints how many were cut instead. */
export function closeConnectionsScript(haproxy: ClosingHaproxy, tcpSeconds: number, httpSeconds: number): string {
    const { address, adminSocket, master, apiPorts, tcpPorts, httpPorts } = haproxy;
    const from = (ports: readonly number[]) =>
        ports.length === 0 ? "" : `src ${address} and ! dst ${address} and ${atPorts(ports)}`;
    const settings = {
        admin_socket: adminSocket ?? "",
        master: master ?? "",
        tcp_seconds: tcpSeconds,
        api_sockets: from(apiPorts),
        tcp_sockets: from(tcpPorts),
        http_seconds: httpSeconds,
        http_sockets: from(httpPorts),
        // An empty filter would match every connection of the host.
        all_sockets: from([...apiPorts, ...tcpPorts, ...httpPorts]) || "sport = :0",
    };
    return maintenanceScript("close-connections", settings, load("closeConnections.sh"));
}
