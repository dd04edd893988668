import type { IpFamily } from "../../model/ipFamily";

/** A running kube-proxy. */
export interface ServiceProxy {
    readonly node: string;
    readonly address: string;
    /** Those of its node's addresses. It syncs each by itself. */
    readonly families: readonly IpFamily[];
    /** Changes when it restarts. */
    readonly instance: string;
}

/** When a kube-proxy last wrote its rules, in the family that is most behind. */
export interface LastSync {
    /** By its own clock; only for comparison with its other syncs. */
    readonly at: number;
    /** Milliseconds before its response. */
    readonly age: number;
}

/** What kube-proxy reports. */
export interface ProxyReadings {
    /** The kube-proxies whose pods are ready; none in a cluster without kube-proxy. */
    list(): Promise<readonly ServiceProxy[]>;
    /** Queries them from one host. @returns by node; without those that are unreachable, unhealthy, or older than Kubernetes 1.33 */
    lastSyncs(from: string, proxies: readonly ServiceProxy[]): Promise<ReadonlyMap<string, LastSync>>;
}

/** Shows whether kube-proxy follows the API. */
export interface ProxyControl extends ProxyReadings {
    /** Makes a change that affects no Service, and that each of these proxies syncs for if its watch works. */
    sendChange(proxies: readonly ServiceProxy[]): Promise<void>;
}
