import type { EvictablePod, Workload } from "./pods";

/** A topology spread constraint, or a preferred anti-affinity term, that selects its own pod. */
export interface Spread {
    /** Equal for the spreads that count the same pods. */
    readonly id: string;
    readonly maxSkew: number;
    /** Set if a pod stays Pending rather than exceed the skew. With fewer domains, the emptiest counts as 0. */
    readonly strict?: { readonly minDomains: number } | undefined;
    /** By node, its value of the topology key. Has the nodes that the scheduler counts. */
    readonly domains: ReadonlyMap<string, string>;
    /** Its distinct domains, and those among them with a node that can take the pod. */
    readonly all: ReadonlySet<string | undefined>;
    readonly open: ReadonlySet<string | undefined>;
    /** The node of each selected pod, including those of other workloads. */
    readonly placed: readonly string[];
}

/** A workload whose pods declare a spread. */
export interface SpreadWorkload extends Workload {
    /** Its pods that have neither finished nor started to terminate. */
    readonly pods: readonly EvictablePod[];
    readonly spreads: readonly Spread[];
    /** The schedulable nodes that its selector, its affinity and its tolerations allow, and that have each topology key. */
    readonly nodes: readonly string[];
    /** Clients reach its pods through their own node: by a host port, or a Service with a `Local` traffic policy. */
    readonly hasNodeTraffic?: boolean;
    /** Why none of its pods can move safely, as a clause. */
    readonly obstacle?: string | undefined;
}
