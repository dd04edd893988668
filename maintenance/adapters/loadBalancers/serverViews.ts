import type { DeclaredBalancer, ServerView, BalancerServer } from "../../ports/balancers";
import { backendNames } from "../../../steps/loadBalancer/haproxyConfig";

/** The servers of those backends that the inventory declares on this balancer. */
export function serverViews(
    servers: readonly BalancerServer[],
    { host: balancer, backends }: DeclaredBalancer,
): ServerView[] {
    return backends.flatMap(({ name: backend, purpose }) =>
        serversOf(backend, servers).map((server) => {
            const { name: host, label, administrative, operational, lastCheck, sessions, path } = server;
            // During its `slowstart`, a server has passed its checks and gets requests.
            const up = operational === "up" || operational === "starting";
            const names = { ...(label && { label }), ...(path && { path }) };
            return { balancer, purpose, backend, host, administrative, up, lastCheck, sessions, ...names };
        }),
    );
}

/**
 * The servers of one backend. Their session counts include the sessions in its copies, such as the fallback backend.
 */
export function serversOf(backend: string, servers: readonly BalancerServer[]): BalancerServer[] {
    const names = backendNames(backend);
    const sessions = ({ name }: BalancerServer): number =>
        servers
            .filter((other) => other.name === name && names.includes(other.backend))
            .reduce((sum, other) => sum + other.sessions, 0);
    return servers
        .filter((server) => server.backend === backend)
        .map((server) => ({ ...server, sessions: sessions(server) }));
}
