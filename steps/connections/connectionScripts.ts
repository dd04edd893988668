import { loadScript } from "../hostScript";
import { maintenanceScript, RETRY } from "../maintenanceScript";

/** Functions that talk to the HAProxy at `admin_socket`. */
export const ADMIN = loadScript(__dirname, "admin.sh");

/** Sends its standard input to HAProxy, and prints the response. */
export function adminScript(adminSocket: string): string {
    return maintenanceScript("haproxy-admin", { admin_socket: adminSocket }, ADMIN, "admin");
}

/** Functions that end connections at quiet moments; they need `RETRY` and `ADMIN`. */
export const END_QUIETLY = loadScript(__dirname, "endQuietly.sh");

/** Filter of `ss` for the sockets of clients at any of these ports. */
export function atPorts(ports: readonly number[]): string {
    return `( ${ports.map((port) => `sport = :${port}`).join(" or ")} )`;
}

/** A way through a balancer to a server of the API. */
export interface ApiRoute {
    readonly backend: string;
    readonly server: string;
    /** Of the frontends that lead there. */
    readonly ports: readonly number[];
}

/**
 * Ends API connections that pass through a balancer, and prints for each route how many are left.
 * @param seconds for each route at most
 */
export function endApiConnectionsScript(adminSocket: string, routes: readonly ApiRoute[], seconds: number): string {
    const settings = {
        admin_socket: adminSocket,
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
