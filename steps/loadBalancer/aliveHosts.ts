export interface Server {
    readonly name: string;
    readonly address: string;
    readonly port: number;
    /** Gets connections only while no other server is up. */
    readonly backup?: boolean;
}

/**
 * A backend without traffic, whose TCP checks tell endSessions.lua which hosts have lost power. A live kernel accepts
 * or refuses a connection immediately, however busy the host is, so three timeouts within a second mean that it is
 * down. The application's own checks can then be slower. HAProxy resets these connections before any program sees them.
 */
export function renderHosts(servers: readonly Server[]): string {
    const hosts = new Map<string, Server>();
    for (const server of servers) if (!hosts.has(server.name)) hosts.set(server.name, server);
    return [
        "backend hosts",
        "    timeout connect 250ms",
        "    default-server check inter 250ms fastinter 100ms fall 3 rise 1",
        ...[...hosts.values()].map(({ name, address, port }) => `    server ${name} ${address}:${port}`),
    ].join("\n");
}
