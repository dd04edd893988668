import { PREFERENCE_FILE } from "../../model/preferenceFile";
import { ADMIN, atPorts, END_QUIETLY } from "../connections/connectionScripts";
import { loadScript } from "../hostScript";
import { RELOAD_DEFERRED } from "../loadBalancer/haproxyConfig";
import { RELOAD_HAPROXY } from "../loadBalancer/reloadHaproxy";
import { maintenanceScript, RETRY } from "../maintenanceScript";

/**
 * What a move of the virtual address needs on its two balancers. keepalived moves it by priority, so the new owner announces it
 * before the old one lets go (TRAPS 70). Packets of connections that the old owner has accepted arrive at the new one from then on;
 * it would reset them. Instead it passes them on, and the old owner, which keeps the address without announcing it, answers the
 * clients directly until those connections have ended.
 */

/** What one script leaves on a host and another takes away. */
const SERVING = { arp_file: "/run/quorate-vrrp.arp" };
const RELEASE_UNIT = "quorate-release-vip";
const PASSING_ON = { table: "quorate_address_move", end_unit: "quorate-address-move-end" };
/** The new owner stops passing on by itself after so long. */
const PASS_ON_SECONDS = 900;

const load = (name: string) => loadScript(__dirname, name);
const INTERFACE = load("interface.sh");

/** The address, and where its clients end by themselves. */
export interface MovingAddress {
    readonly address: string;
    readonly apiPort: number;
    /** HAProxy's, the same on every balancer. */
    readonly adminSocket: string;
    /** Ports of HTTP frontends, whose connections end by themselves. */
    readonly ingressPorts: readonly number[];
    /** Ports of ingress frontends in `tcp` mode, whose clients HAProxy cannot ask to leave. */
    readonly tcpPorts?: readonly number[];
    /** Pound has the API's connections, so HAProxy does not know their clients. */
    readonly behindPound?: boolean;
}

type Address = Pick<MovingAddress, "address">;

/** Fails, in words, when the host could not serve the address. */
export const CAN_TAKE_ADDRESS = maintenanceScript(
    "can-take-address",
    { preference_file: PREFERENCE_FILE },
    load("canTake.sh"),
);

/** Prints the backends for which this balancer has no server that is up, one a line. */
export function unservedScript({ adminSocket }: Pick<MovingAddress, "adminSocket">): string {
    return maintenanceScript("unserved", { admin_socket: adminSocket }, ADMIN, load("unserved.sh"));
}

/** On the new owner, before the address comes. @param self the balancer's own address */
export function passOnScript({ address }: Address, self: string, oldOwner: string): string {
    const settings = { ...PASSING_ON, address, self, old_owner: oldOwner, seconds: PASS_ON_SECONDS };
    return maintenanceScript("pass-on", settings, INTERFACE, load("passOn.sh"));
}

/** After {@link passOnScript}, on each keepalived backup except the chosen successor. Does nothing where that script has failed. */
export function standByScript(routerId: number): string {
    return maintenanceScript("stand-by", { table: PASSING_ON.table, router_id: routerId }, load("standBy.sh"));
}

/** Prints `missing` unless {@link passOnScript} is in effect. */
export const CHECK_FORWARDING = maintenanceScript(
    "check-forwarding",
    { table: PASSING_ON.table },
    'timeout 10 nft list table ip "$table" >/dev/null 2>&1 || echo missing',
);

/** On the previous owner, if its connections are not forwarded: resets them, because a client that only listens would not notice. */
export function resetConnectionsScript({ address }: Address): string {
    const reset = 'timeout 10 ss -HtnK state established "src $address and ! dst $address" >/dev/null 2>&1 || true';
    return maintenanceScript("reset-connections", { address }, reset);
}

/**
 * On the new owner, when it has the address: what its own programs have sent to the old one comes to itself from then on, and answers of
 * the old one are refused, as they come from an address of its own. Programs that only listen, such as kube-proxy, would notice after
 * half a minute.
 */
export function reconnectScript({ address }: Address): string {
    return maintenanceScript("reconnect", { address }, load("reconnect.sh"));
}

/** On the new owner, when the old one's connections have ended. */
export const STOP_PASSING_ON = maintenanceScript("stop-passing-on", PASSING_ON, load("stopPassingOn.sh"));

/**
 * On the old owner, before the address goes.
 * @param self the balancer's own address
 * @param withTimer the host undoes this by itself when forwarding stops
 */
export function keepServingScript({ address }: Address, self: string, withTimer = false): string {
    const release = stopServingScript({ address }, self, true);
    const settings = {
        ...SERVING,
        address,
        self,
        ...(withTimer && { release, release_unit: RELEASE_UNIT, seconds: PASS_ON_SECONDS }),
    };
    const timer = withTimer ? [load("limitServing.sh")] : [];
    return maintenanceScript("keep-serving", settings, INTERFACE, ...timer, load("keepServing.sh"));
}

/** On the old owner, when it has no connection of the address any more, or gets it back. @param self the balancer's own address */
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

/** On the old owner, when new connections go to the new one. Prints how many connections were cut when the time was over. */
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
 * The same where another program than HAProxy has the connections, such as the API server itself.
 * @param seconds for the API's connections to be idle, and for those at other ports to end by themselves
 * @param ingressSeconds after that, for those at other ports to be idle
 */
export function closeSocketsScript(
    { address, port }: Address & { readonly port: number },
    seconds: number,
    ingressSeconds: number,
): string {
    const settings = { address, api_port: port, seconds, ingress_seconds: ingressSeconds };
    return maintenanceScript("close-sockets", settings, RETRY, END_QUIETLY, load("closeSockets.sh"));
}
