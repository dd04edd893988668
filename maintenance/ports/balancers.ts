import type { ClusterInventory, InventoryLoadBalancer } from "../../model/inventory";
import type { AvailabilityGap } from "./gaps";

/** The name of an external load balancer, where a managed one has its host's name. No host can have this name. */
export const OWN_BALANCER = "own balancer";

/** A load balancer and its declared backends. */
export type DeclaredBalancer = Pick<InventoryLoadBalancer, "host" | "backends">;

/**
 * The load balancers whose servers quorate can read and set: those with backends, and an external one that has a hook.
 */
export function settableBalancers({
    loadBalancers,
    balancerHook,
}: Pick<ClusterInventory, "loadBalancers" | "balancerHook">): readonly DeclaredBalancer[] {
    const onHosts = loadBalancers.filter(({ backends }) => backends.length > 0);
    return [...onHosts, ...(balancerHook ? [{ host: OWN_BALANCER, backends: balancerHook.backends }] : [])];
}

export type ServerAdminState = "ready" | "drain" | "maint";

/** A backend's server, as one HAProxy or Pound instance reports it. */
export interface BalancerServer {
    readonly backend: string;
    readonly name: string;
    /** Its name in a hand-written HAProxy configuration; `name` is then its node's name. */
    readonly label?: string;
    readonly address: string;
    readonly port: number;
    /** The state according to the health checks. */
    readonly operational: "up" | "starting" | "stopping" | "down";
    /** The state that an operator or quorate has set. */
    readonly administrative: ServerAdminState;
    /** Current sessions. */
    readonly sessions: number;
    /** HAProxy's status of the last health check, for example `L7OK` or `L4CON`; empty without checks. */
    readonly lastCheck: string;
    /** For a server of Pound: its path for `poundctl`. */
    readonly path?: string;
}

/** A server of a declared backend. */
export interface ServerView extends Pick<BalancerServer, "backend" | "label" | "administrative" | "sessions" | "path"> {
    /** The load balancer's host, or `OWN_BALANCER`. */
    readonly balancer: string;
    readonly purpose: "api" | "ingress";
    /** Host of the server. */
    readonly host: string;
    readonly up: boolean;
    /** HAProxy's status of the last health check; missing or empty if there was no check. */
    readonly lastCheck?: string;
}

/** Matches a passed health check, also while the next one runs, and the empty status of a server without checks. */
export const CHECKED = /^(\* )?(L[467]OK)?$/;

/** The servers of one load balancer, or why it is unreachable. */
export interface BalancerView {
    readonly balancer: string;
    /** The error; undefined if it responded. */
    readonly unreachable: string | undefined;
    /** None for a hand-written HAProxy without an admin socket. */
    readonly servers: readonly ServerView[];
}

/** Reads the load balancers' state, through their admin sockets or the hook. */
export interface BalancerReadings {
    /** All servers of one load balancer, including those in undeclared backends. */
    servers(balancer: string): Promise<readonly BalancerServer[]>;
    /** Which units, frontends and backends of a load balancer do not serve. */
    unserved(host: string, down?: readonly Pick<ServerView, "backend" | "host">[]): Promise<readonly string[]>;
    /** What in another installer's setup makes requests fail during maintenance. */
    gaps(): Promise<readonly AvailabilityGap[]>;
    observe(): Promise<readonly BalancerView[]>;
    /** Ingress servers of a host on every balancer that is up. @throws when a balancer is not reachable */
    ingressServers(host: string): Promise<readonly ServerView[]>;
}

/** Controls the load balancers, through their admin sockets or the hook of an external load balancer. */
export interface BalancerControl extends BalancerReadings {
    /**
     * Sets the state of a host's ingress servers on every load balancer, and verifies it.
     * @throws Error naming the load balancer that did not apply it
     */
    setIngress(host: string, state: ServerAdminState): Promise<void>;
    /**
     * Sets the state of a host's API server. A failing `/readyz` takes it out of rotation anyway; `drain` stops new
     * connections earlier, so that the existing ones can be closed first. quorate's HAProxy still uses a drained server
     * while no other is ready, unless it `isLost`: such a server may come back with another etcd cluster.
     */
    setApi(host: string, state: "ready" | "drain", options?: { readonly isLost?: boolean }): Promise<void>;
    /** Closes each API connection to the host while it has no request in flight. @returns how many remain open */
    endApiConnections(host: string): Promise<number>;
    /** Closes those ingress connections to the host that are between two requests, where the load balancer can. */
    endIngressConnections(host: string): Promise<void>;
}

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
