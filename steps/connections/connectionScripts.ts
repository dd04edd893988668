import { loadScript } from "../hostScript";
import { maintenanceScript, RETRY } from "../maintenanceScript";

/** Functions that talk to the HAProxy at `admin_socket`. */
export const ADMIN = loadScript(__dirname, "admin.sh");

/** Sends its standard input to HAProxy, and prints the response. */
export function adminScript(adminSocket: string): string {
    return maintenanceScript("haproxy-admin", { admin_socket: adminSocket }, ADMIN, "admin");
}

/** Functions that close connections while they are idle. They need `RETRY` and `ADMIN`. */
export const END_QUIETLY = loadScript(__dirname, "endQuietly.sh");

/** Filter of `ss` for the sockets of clients at any of these ports. */
export function atPorts(ports: readonly number[]): string {
    return `( ${ports.map((port) => `sport = :${port}`).join(" or ")} )`;
}

/** A path through a load balancer to a server. */
export interface ServerRoute {
    readonly backend: string;
    readonly server: string;
    /** The ports of the frontends that lead to it. */
    readonly ports: readonly number[];
}

/**
 * Closes the connections to a server while they are idle, and prints how many are left for each route.
 * @param seconds the timeout for each route
 * @param purpose an API connection that only waits is a watch, and is closed; an ingress connection is left alone
 */
export function endServerConnectionsScript(
    adminSocket: string,
    routes: readonly ServerRoute[],
    seconds: number,
    purpose: "api" | "ingress" = "api",
): string {
    const settings = {
        admin_socket: adminSocket,
        ingress: Number(purpose === "ingress"),
        seconds,
        sockets: routes.map(({ ports }) => atPorts(ports)),
        sessions: routes.map(({ backend, server }) => `be=${backend}(-unchecked)? srv=${server} `),
    };
    return maintenanceScript(
        "end-api-connections",
        settings,
        RETRY,
        ADMIN,
        END_QUIETLY,
        loadScript(__dirname, "endApiConnections.sh"),
    );
}

/** Counts, for each of these ports, the connections that are in use and older than so many seconds. */
export function busyConnectionsScript(adminSocket: string, ports: readonly number[], seconds: number): string {
    const settings = { admin_socket: adminSocket, sockets: atPorts(ports), seconds };
    return maintenanceScript("busy-connections", settings, loadScript(__dirname, "busyConnections.sh"));
}
