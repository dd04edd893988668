import { isNode } from "../../../model/hosts";
import type { HostLeaveRequest, LeavingHost } from "../../../model/leaveRequest";
import type { Reporter } from "../../ports/report";
import { type StoredHostState, RESET } from "../../adapters/host/storedHostState";
import { dialAddress, HostKeyError, type RemoteHost, UnreachableError } from "../../adapters/ssh/remote";
import { ownership, resolveOwnership, trustedCaHash, foreignHostWarning } from "./ownership";

/**
 * `installed`: belongs to this cluster. `clean`: reachable, with nothing installed. `foreign`: belongs to someone else.
 */
export type HostState = "installed" | "clean" | "foreign" | "unreachable";

/** Reads the files that show which cluster a host belongs to. */
export type ReadStoredState = (host: RemoteHost) => Promise<StoredHostState>;

/**
 * The state of a host that is being removed, with a warning if it will be left unchanged. If its ownership marker is
 * inconclusive, its CA is compared with that of a serving control plane.
 */
export async function hostState(
    { host, gone, outOfService, cluster, controlPlanes }: HostLeaveRequest,
    serving: LeavingHost | undefined,
    storedState: ReadStoredState,
    progress: Reporter,
): Promise<HostState> {
    const own =
        gone || outOfService
            ? `${host.name}: ${gone ? "known to be gone" : "out of service"}`
            : await storedStateOrReason(host, storedState);
    if (typeof own === "string") {
        progress.warn(`${own}; it is removed without drain and reset; if it comes back, run ${RESET} on it`);
        return "unreachable";
    }
    const assumed = ownership(host, own, cluster);
    // Ownership cannot be verified now. That is safe: without a control plane, the removal does not continue.
    if (assumed.kind === "unproved" && isNode(host) && serving === undefined) return "installed";
    const caHash =
        assumed.kind === "unproved" && serving !== undefined ? trustedCaHash(await storedState(serving)) : "";
    const owner = resolveOwnership(host, own, assumed, { caHash, controlPlanes });
    if (owner.kind === "ours") return "installed";
    if (owner.kind === "clean") return "clean";
    progress.warn(foreignHostWarning(host, owner.what));
    return "foreign";
}

async function storedStateOrReason(host: LeavingHost, storedState: ReadStoredState): Promise<StoredHostState | string> {
    try {
        return await storedState(host);
    } catch (error) {
        if (error instanceof UnreachableError) return error.message;
        // A changed host key of the bastion does not mean that another machine has the host's address.
        if (error instanceof HostKeyError && error.host === host.name)
            return `${host.name}: a machine with another host key has ${dialAddress(host)}`;
        throw error;
    }
}
