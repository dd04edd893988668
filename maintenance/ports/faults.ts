import type { Duration } from "../../model/duration";
import type { Fault } from "../../steps/drill/faultScripts";
import type { LaneSources } from "./laneSources";

/** The Service behind an Ingress. */
export interface Application {
    /** `namespace/name`. */
    readonly service: string;
    /** The node of each ready endpoint. */
    readonly nodes: readonly string[];
}

/** The bounds of an overload of the API. */
export const OVERLOAD = { clients: 100, perSecond: 1000 } as const;

/** The requests of an overload. */
export interface Overload {
    readonly sent: number;
    readonly served: number;
    /** Undefined if no request has failed. */
    readonly lastError: string | undefined;
}

/** The queries with which a drill detects the cluster's reaction. */
export interface FaultObserver extends LaneSources {
    /** The newest Raft term in which an etcd member has a leader; 0 if none has. */
    etcdTerm(): Promise<number>;
}

/** What a drill needs in addition to the cluster's ports. */
export interface FaultControl {
    /** Why a host cannot have a fault; undefined if it can. */
    obstacle(host: string, fault: Fault): Promise<string | undefined>;
    /** Whether the host still has the fault of an earlier drill. */
    isActive(host: string): Promise<boolean>;
    /** The host reverts the fault by itself after `lifetime`. */
    inject(host: string, fault: Fault, lifetime: Duration): Promise<void>;
    /**
     * Reverts the fault. Returns `injected`, `rebooted`, `stopped` if something else has stopped it early, or why it
     * never took effect.
     * @throws RemoteError while the host is unreachable
     */
    clear(host: string): Promise<string>;
    /** Sends read requests to the endpoint until `lifetime` has passed, or the returned function is called. That never throws. */
    overload(lifetime: Duration): () => Promise<Overload>;
    /** Observes the cluster without waiting for these hosts. */
    without(hosts: readonly string[]): FaultObserver;
    /** Undefined if no Ingress routes this host name and path. */
    application(host: string, path: string): Promise<Application | undefined>;
}
