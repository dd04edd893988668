import type { BalancerView } from "./balancers";

/** A node's state in the API server's table format, as in `kubectl get nodes`. */
export interface NodeState {
    readonly name: string;
    /** `Ready`, `NotReady` or `Unknown`. */
    readonly condition: string;
    readonly cordoned: boolean;
}

/**
 * The state that is sampled during a run, for the lanes of its timeline. Each query is read-only, may fail, and is
 * cheap enough to repeat every few seconds in a cluster of hundreds of hosts.
 */
export interface LaneSources {
    /** Costs one SSH command for each load balancer. An unreachable one is reported in the result. */
    balancers(): Promise<readonly BalancerView[]>;
    /** The host that holds the VIP; undefined if none or several do. Costs one SSH command for each load balancer. */
    addressOwner(): Promise<string | undefined>;
    /** The host of etcd's leader; undefined if there is none. Costs one SSH command on one control plane. */
    etcdLeader(): Promise<string | undefined>;
    /** Costs one API request, which is served from the API server's cache. */
    nodeStates(): Promise<readonly NodeState[]>;
}
