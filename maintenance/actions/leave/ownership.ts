import type { StoredHostState } from "../../adapters/host/storedHostState";
import type { LeavingHost, RequestingCluster } from "../../../model/leaveRequest";

// Decides whether a machine belongs to this cluster, before it is drained or reset. Normally its ownership marker, a
// file that quorate writes on each host, decides. Requests from older versions have no cluster ID, so the host's CA or
// HAProxy backends are compared instead.

/**
 * Who owns a host. `ours`: it has this cluster's ownership marker. `clean`: nothing is installed. `unproved`: the
 * request predates markers, so only the host's CA or load balancer backends can tell.
 */
export type Ownership =
    | { readonly kind: "ours" }
    | { readonly kind: "clean" }
    | { readonly kind: "foreign" | "unproved"; /** What was found, for people. */ readonly what: string };

/** Evidence of ownership other than the marker. */
export interface OwnershipEvidence {
    /** Hash of the cluster's CA; empty if unknown. */
    readonly caHash: string;
    /** The cluster's control planes, which are the backends of its load balancers. */
    readonly controlPlanes: readonly LeavingHost[];
}

/** @param cluster undefined in requests from versions without ownership markers */
export function ownership(
    host: Pick<LeavingHost, "name">,
    storedState: StoredHostState,
    cluster: RequestingCluster | undefined,
): Ownership {
    const { mark, found } = storedState;
    if (mark === undefined) {
        if (found.length === 0) return { kind: "clean" };
        const what = `${found.join(", ")} ${found.length === 1 ? "is" : "are"} there`;
        return cluster === undefined
            ? { kind: "unproved", what }
            : { kind: "foreign", what: `${what}, without the mark of cluster ${cluster.name}` };
    }
    const what = `it carries the mark of cluster ${mark.cluster || "(no name)"}, host ${mark.host || "(no name)"}`;
    if (mark.host !== host.name || (cluster !== undefined && mark.cluster !== cluster.name))
        return { kind: "foreign", what };
    if (cluster === undefined) return { kind: "unproved", what };
    // A different cluster ID means another cluster, since two clusters may have the same name (TRAPS 71).
    if (mark.founding !== "" && mark.founding === cluster.foundingId) return { kind: "ours" };
    return { kind: "foreign", what: `${what}, founded as ${mark.founding || "(no id)"} and not as this one` };
}

/**
 * Part of the warning for a host whose marker cannot be verified, because no `pulumi up` has stored the cluster ID yet.
 */
const UNKNOWN_CLUSTER_ID = "which the stack does not know before a pulumi up that ends";

/** Decides ownership from the CA or the backends, where the marker cannot. */
export function resolveOwnership(
    host: LeavingHost,
    storedState: StoredHostState,
    assumed: Ownership,
    evidence: OwnershipEvidence,
): Ownership {
    if (assumed.kind !== "unproved") return assumed;
    if (host.role === "load-balancer") {
        // A marker that cannot be verified may belong to a newer cluster whose control planes have the same addresses.
        if (storedState.mark !== undefined && evidence.caHash === "")
            return { kind: "foreign", what: `${assumed.what}, ${UNKNOWN_CLUSTER_ID}` };
        const addresses = evidence.controlPlanes.map(({ address }) => address);
        if (storedState.servers.some((server) => addresses.includes(server))) return { kind: "ours" };
        return { kind: "foreign", what: `${assumed.what}, and its HAProxy knows no control plane of this cluster` };
    }
    const isJoined = storedState.joinedAs.includes(host.role);
    if (evidence.caHash !== "" && storedState.caHash === evidence.caHash && isJoined) return { kind: "ours" };
    return { kind: "foreign", what: `${assumed.what}, and ${whyNot(host, storedState, evidence)}` };
}

function whyNot({ role }: LeavingHost, storedState: StoredHostState, { caHash }: OwnershipEvidence): string {
    if (caHash === "") return "no control plane could tell this cluster's CA";
    return storedState.caHash === caHash ? `quorate has not made it a ${role}` : "its CA is not this cluster's";
}

/** The CA hash of a control plane, for requests without a cluster identity; empty unless quorate set the host up. */
export function trustedCaHash({ joinedAs, caHash }: StoredHostState): string {
    return joinedAs.includes("control-plane") ? caHash : "";
}

/**
 * The CA hash of a majority of the control planes, for requests without a cluster identity. One host of several is not
 * enough: it may be someone else's, configured by mistake. Hosts with a marker do not count: a later cluster may have
 * taken over all of them.
 */
export function majorityCaHash(controlPlanes: readonly (StoredHostState | undefined)[]): string {
    const unmarked = controlPlanes.filter((storedState) => storedState?.mark === undefined);
    const hashes = unmarked
        .map((storedState) => (storedState ? trustedCaHash(storedState) : ""))
        .filter((hash) => hash !== "");
    const count = (hash: string) => hashes.filter((other) => other === hash).length;
    return hashes.find((hash) => count(hash) * 2 > controlPlanes.length) ?? "";
}

/** The warning for a host that is left unchanged. */
export function foreignHostWarning(host: LeavingHost, what: string): string {
    return `${host.name} (${host.address}) is not this cluster's: ${what}; nothing was done on it`;
}
