import type { ClusterInventory, InventoryLoadBalancer } from "../../model/inventory";
import type { AvailabilityGap } from "./gaps";

/** What the user's own balancer is called where others have the name of their host; no host can have it. */
export const OWN_BALANCER = "own balancer";

/** A balancer, and what it should have. */
export type DeclaredBalancer = Pick<InventoryLoadBalancer, "host" | "backends">;

/** Balancers that can be asked and set: the cluster's, or the user's own where a hook speaks for it. */
export function settableBalancers({
    loadBalancers,
    balancerHook,
}: Pick<ClusterInventory, "loadBalancers" | "balancerHook">): readonly DeclaredBalancer[] {
    const onHosts = loadBalancers.filter(({ backends }) => backends.length > 0);
    return [...onHosts, ...(balancerHook ? [{ host: OWN_BALANCER, backends: balancerHook.backends }] : [])];
}

export type ServerAdminState = "ready" | "drain" | "maint";

/** A server of a backend as one HAProxy, or Pound, runs it. */
export interface BalancerServer {
    readonly backend: string;
    readonly name: string;
    /** What a hand-written HAProxy calls it; `name` is then its node's. */
    readonly label?: string;
    readonly address: string;
    readonly port: number;
    /** What the health checks say. */
    readonly operational: "up" | "starting" | "stopping" | "down";
    /** What people have set. */
    readonly administrative: ServerAdminState;
    /** Sessions running now. */
    readonly sessions: number;
    /** Result of the last health check in HAProxy's words, for example `L7OK` or `L4CON`; empty without checks. */
    readonly lastCheck: string;
    /** How `poundctl` addresses it, where Pound has it. */
    readonly path?: string;
}

/** A server of a declared backend. */
export interface ServerView extends Pick<BalancerServer, "backend" | "label" | "administrative" | "sessions" | "path"> {
    /** Host of the balancer, or `OWN_BALANCER`. */
    readonly balancer: string;
    readonly purpose: "api" | "ingress";
    /** Host of the server. */
    readonly host: string;
    readonly up: boolean;
    /** Result of the last health check in HAProxy's words; missing or empty when nobody has asked. */
    readonly lastCheck?: string;
}

/** The servers that one balancer runs, or why it did not answer. */
export interface BalancerView {
    readonly balancer: string;
    /** Empty when it answered. */
    readonly unreachable: string;
    /** None for a hand-written HAProxy without an admin socket. */
    readonly servers: readonly ServerView[];
}

/** What the balancers tell, by their admin sockets or the hook. */
export interface BalancerReadings {
    /** All that one load balancer runs, also in backends that are not declared. */
    servers(balancer: string): Promise<readonly BalancerServer[]>;
    /** Which units, frontends and backends of a load balancer do not serve. */
    unserved(host: string, down?: readonly Pick<ServerView, "backend" | "host">[]): Promise<readonly string[]>;
    /** What in another installer's setup makes requests fail during maintenance. */
    gaps(): Promise<readonly AvailabilityGap[]>;
    observe(): Promise<readonly BalancerView[]>;
    /** Ingress servers of a host on every balancer that is up. @throws when a balancer is not reachable */
    ingressServers(host: string): Promise<readonly ServerView[]>;
}

/** What they are told. */
export interface BalancerChanges {
    /** Sets them on every balancer and reads back. @throws naming the balancer that did not take it */
    setIngress(host: string, state: ServerAdminState): Promise<void>;
    /**
     * Same for its API server. It leaves by `/readyz` in any case; `drain` keeps new connections away before that, so that the
     * old ones can be ended first. quorate's HAProxy still uses a drained server while no other is ready, unless it `isLost`: that one
     * may come back with another etcd cluster.
     */
    setApi(host: string, state: "ready" | "drain", options?: { readonly isLost?: boolean }): Promise<void>;
    /** Ends each API connection to the host at a moment when nothing is under way on it. @returns how many are left */
    endApiConnections(host: string): Promise<number>;
    /** Closes those ingress connections to the host that are between two requests, where the load balancer can. */
    endIngressConnections(host: string): Promise<void>;
}

/** The balancers' admin sockets, or the hook of the user's own balancer. */
export interface BalancerControl extends BalancerReadings, BalancerChanges {}
