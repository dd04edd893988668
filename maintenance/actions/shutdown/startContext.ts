import { Duration } from "../../../model/duration";
import type { ClusterInventory } from "../../../model/inventory";
import type { RunningCluster, ShutdownRecord } from "../../ports/wholeCluster";
import type { Scope } from "../../phases/hostScope";
import type { PowerContext } from "./shared";

/** What a start has planned, and what it has found so far. */
export interface StartSettings {
    readonly bootTimeout: Duration;
    readonly readyTimeout: Duration;
    readonly record: ShutdownRecord | undefined;
    /** The record's locks, if nothing else says which servers are fenced. */
    readonly expectedLocks?: ShutdownRecord["locks"];
    /** The hosts that the operator wants to stay off, and cordoned. */
    readonly excluded: readonly string[];
    /** The hosts to start that did not respond. */
    readonly silent: readonly string[];
    /** The servers that this start has turned on before it could read that they are fenced or drained. */
    readonly mistaken?: readonly string[];
    /** The cluster without the hosts that stay off. @throws until an API server is ready */
    running(): { readonly inventory: ClusterInventory; readonly api: RunningCluster };
    readonly state: {
        /** The hosts that have not come up. */
        readonly down: string[];
        /** Whether the nodes and pods are as before the shutdown, so that the lock may be released. */
        isUndone: boolean;
        readonly problems: string[];
    };
}

/** The context of `quorate start`. */
export type StartContext = PowerContext<StartSettings>;

/** The scope of its phases. */
export type StartScope = Scope<StartContext>;
