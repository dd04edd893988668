import type { ServerView } from "./balancers";

/** A node's server in an ingress backend, on every load balancer. */
export type ServerName = Pick<ServerView, "backend" | "host">;

/** Whether a list has this server. */
export function isAmong(list: readonly ServerName[] | undefined, { backend, host }: ServerName): boolean {
    return list?.some((each) => each.backend === backend && each.host === host) === true;
}

/** Describes a server that is down. Journals store this text as the key of a failed verification. */
export function notUpText({ backend, host, balancer }: ServerView): string {
    return `${backend}/${host} is not up on ${balancer}`;
}

/** Whether a load balancer sends requests to this server. */
export function isServing({ up, administrative }: ServerView): boolean {
    return up && administrative === "ready";
}

/** The ingress servers that no load balancer uses. If only some do, the fault is a load balancer's, and moving the VIP is unsafe. */
export function unusedServers(servers: readonly ServerView[]): ServerName[] {
    const used = servers.filter(isServing);
    const unused = servers.filter((server) => server.purpose === "ingress" && !isAmong(used, server));
    return [...new Map(unused.map(({ backend, host }) => [`${backend}/${host}`, { backend, host }])).values()];
}
