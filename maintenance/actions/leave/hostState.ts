import { isNode } from "../../../model/hosts";
import type { HostLeaveRequest, LeavingHost } from "../../../model/leaveRequest";
import type { HostProgress } from "../../phases/hostScope";
import { type HostTraces, RESET } from "../../adapters/host/hostTraces";
import { dialAddress, HostKeyError, type RemoteHost, UnreachableError } from "../../adapters/ssh/remote";
import { ownership, proved, provenCaHash, untouched } from "./ownership";

/** `installed`: it is ours. `clean`: it answers and nothing is there. `foreign`: it is somebody else's by now, or always was. */
export type HostState = "installed" | "clean" | "foreign" | "unreachable";

/** Prints what tells whose a host is. */
export type Traces = (host: RemoteHost) => Promise<HostTraces>;

/**
 * How a host that leaves is found, with a warning when nothing is done on it. What its own mark does not tell, the CA of a control
 * plane that serves does.
 */
export async function hostState(
    { host, gone, outOfService, cluster, controlPlanes }: HostLeaveRequest,
    serving: LeavingHost | undefined,
    traces: Traces,
    progress: HostProgress,
): Promise<HostState> {
    const own =
        gone || outOfService
            ? `${host.name}: ${gone ? "known to be gone" : "out of service"}`
            : await tracesOrNone(host, traces);
    if (typeof own === "string") {
        progress.warn(`${own}; it is removed without drain and reset; if it comes back, run ${RESET} on it`);
        return "unreachable";
    }
    const claim = ownership(host, own, cluster);
    // Nobody can tell now. Nothing is done on it either, as nothing goes on without a control plane.
    if (claim.kind === "unproved" && isNode(host) && serving === undefined) return "installed";
    const caHash = claim.kind === "unproved" && serving !== undefined ? provenCaHash(await traces(serving)) : "";
    const owner = proved(host, own, claim, { caHash, controlPlanes });
    if (owner.kind === "ours") return "installed";
    if (owner.kind === "clean") return "clean";
    progress.warn(untouched(host, owner.what));
    return "foreign";
}

async function tracesOrNone(host: LeavingHost, traces: Traces): Promise<HostTraces | string> {
    try {
        return await traces(host);
    } catch (error) {
        if (error instanceof UnreachableError) return error.message;
        if (isOtherMachine(error, host))
            return `${host.name}: a machine with another host key has ${dialAddress(host)}`;
        throw error;
    }
}

/** Whether the error says that another machine has the host's address. Another key of the bastion does not. */
function isOtherMachine(error: unknown, host: LeavingHost): boolean {
    return error instanceof HostKeyError && error.host === host.name;
}
