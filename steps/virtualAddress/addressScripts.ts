import { PREFERENCE_FILE } from "../../model/preferenceFile";
import { ADMIN, atPorts, END_QUIETLY } from "../connections/connectionScripts";
import { loadScript } from "../hostScript";
import { RELOAD_DEFERRED } from "../loadBalancer/haproxyConfig";
import { RELOAD_HAPROXY } from "../loadBalancer/reloadHaproxy";
import { maintenanceScript, RETRY } from "../maintenanceScript";

/**
 * The scripts for moving the VIP between two load balancers. keepalived moves it by priority, so the new owner
 * announces it before the old one releases it (TRAPS 70). Packets of the old owner's connections then arrive at the new
 * owner, which would reset them. Instead it forwards them to the old owner, which keeps the address without announcing
 * it, and responds to the clients directly until those connections close.
 */

/** The on-host state that one script creates and another removes. */
const SERVING = { arp_file: "/run/quorate-vrrp.arp" };
const RELEASE_UNIT = "quorate-release-vip";
const FORWARDING = { table: "quorate_address_move", end_unit: "quorate-address-move-end" };
/** The new owner stops forwarding by itself after this time. */
const FORWARD_SECONDS = 900;

const load = (name: string) => loadScript(__dirname, name);
const INTERFACE = load("interface.sh");

/** The VIP, and the ports whose connections must be closed when it moves. */
export interface MovingAddress {
    readonly address: string;
    readonly apiPort: number;
    /** HAProxy's admin socket, which has the same path on every load balancer. */
    readonly adminSocket: string;
    /** The ports of HTTP frontends, whose clients can be asked to close. */
    readonly ingressPorts: readonly number[];
    /** Ports of ingress frontends in `tcp` mode, whose clients HAProxy cannot ask to leave. */
    readonly tcpPorts?: readonly number[];
    /** Pound has the API's connections, so HAProxy does not know their clients. */
    readonly behindPound?: boolean;
}

type Address = Pick<MovingAddress, "address">;

/** Fails with an explanation if the host could not serve the VIP. */
export const CAN_TAKE_ADDRESS = maintenanceScript(
    "can-take-address",
    { preference_file: PREFERENCE_FILE },
    load("canTake.sh"),
);

/** Prints the backends in which this load balancer has no server up, one per line. */
export function unservedScript({ adminSocket }: Pick<MovingAddress, "adminSocket">): string {
    return maintenanceScript("unserved", { admin_socket: adminSocket }, ADMIN, load("unserved.sh"));
}

/** On the new owner, before the VIP arrives: starts forwarding. @param self the load balancer's own address */
export function startForwardingScript({ address }: Address, self: string, oldOwner: string): string {
    const settings = { ...FORWARDING, address, self, old_owner: oldOwner, seconds: FORWARD_SECONDS };
    return maintenanceScript("pass-on", settings, INTERFACE, load("passOn.sh"));
}

/**
 * Keeps a keepalived backup out of the election. Runs after {@link startForwardingScript}, on each backup except the chosen
 * successor, and does nothing where that script has failed.
 */
export function leaveElectionScript(routerId: number): string {
    return maintenanceScript("stand-by", { table: FORWARDING.table, router_id: routerId }, load("standBy.sh"));
}

/** Prints `missing` unless {@link startForwardingScript} is in effect. */
export const CHECK_FORWARDING = maintenanceScript(
    "check-forwarding",
    { table: FORWARDING.table },
    'timeout 10 nft list table ip "$table" >/dev/null 2>&1 || echo missing',
);

/** On the previous owner, if its connections are not forwarded: resets them, because a client that only listens would not notice. */
export function resetConnectionsScript({ address }: Address): string {
    const reset = 'timeout 10 ss -HtnK state established "src $address and ! dst $address" >/dev/null 2>&1 || true';
    return maintenanceScript("reset-connections", { address }, reset);
}

/**
 * On the new owner, once it has the VIP: resets its own processes' connections to the old owner, which no longer work
 * because the address is now local. A client that only listens, such as kube-proxy, would take half a minute to notice.
 */
export function reconnectScript({ address }: Address): string {
    return maintenanceScript("reconnect", { address }, load("reconnect.sh"));
}

/** On the new owner: stops forwarding, once the old owner's connections have closed. */
export const STOP_PASSING_ON = maintenanceScript("stop-passing-on", FORWARDING, load("stopPassingOn.sh"));

/**
 * On the old owner, before the VIP leaves: keeps serving its open connections.
 * @param self the load balancer's own address
 * @param withTimer the host undoes this by itself when forwarding stops
 */
export function keepServingScript({ address }: Address, self: string, withTimer = false): string {
    const release = stopServingScript({ address }, self, true);
    const settings = {
        ...SERVING,
        address,
        self,
        ...(withTimer && { release, release_unit: RELEASE_UNIT, seconds: FORWARD_SECONDS }),
    };
    const timer = withTimer ? [load("limitServing.sh")] : [];
    return maintenanceScript("keep-serving", settings, INTERFACE, ...timer, load("keepServing.sh"));
}

/**
 * Undoes {@link keepServingScript}, once the connections have closed or the VIP is back. @param self the host's own
 * address
 */
export function stopServingScript({ address }: Address, self: string, withTimer = false): string {
    const timer = withTimer
        ? [`timeout 10 systemctl stop ${RELEASE_UNIT}.timer 2>/dev/null; rm -f /run/${RELEASE_UNIT}.sh`]
        : [];
    return maintenanceScript(
        "stop-serving",
        { ...SERVING, address, self },
        INTERFACE,
        ...timer,
        load("stopServing.sh"),
    );
}

/**
 * On the old owner, once new connections go to the new one: closes its connections. Prints how many were cut at the
 * timeout.
 */
export function endConnectionsScript(moving: MovingAddress, apiSeconds: number, ingressSeconds: number): string {
    const { address, apiPort, adminSocket, ingressPorts, tcpPorts = [] } = moving;
    const from = (ports: readonly number[]) =>
        ports.length === 0 ? "" : `src ${address} and ! dst ${address} and ${atPorts(ports)}`;
    const settings = {
        address,
        admin_socket: adminSocket,
        api_seconds: apiSeconds,
        api_sockets: from([apiPort]),
        behind_pound: moving.behindPound === true ? "yes" : "",
        ingress_seconds: ingressSeconds,
        ingress_sockets: from(ingressPorts),
        reload_deferred: RELOAD_DEFERRED,
        tcp_sockets: from(tcpPorts),
    };
    return maintenanceScript(
        "end-connections",
        settings,
        RETRY,
        ADMIN,
        END_QUIETLY,
        RELOAD_HAPROXY,
        load("endConnections.sh"),
    );
}

/**
 * Like {@link endConnectionsScript}, for a program other than HAProxy, such as the API server itself.
 * @param seconds how long to wait for API connections to be idle, and for others to close by themselves
 * @param ingressSeconds how long to wait after that for the others to be idle
 */
export function closeSocketsScript(
    { address, port }: Address & { readonly port: number },
    seconds: number,
    ingressSeconds: number,
): string {
    const settings = { address, api_port: port, seconds, ingress_seconds: ingressSeconds };
    return maintenanceScript("close-sockets", settings, load("closeSockets.sh"));
}
