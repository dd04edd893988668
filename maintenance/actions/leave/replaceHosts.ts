import type { HostLeaveRequest, LeavingHost, ReplaceRequest } from "../../../model/leaveRequest";
import { dialAddress } from "../../adapters/ssh/remote";
import { EXIT } from "../../base/exitCodes";
import { RefusedError } from "../../base/errors";
import { isReachable } from "./awaitHost";
import type { ReadStoredState } from "./hostState";
import { ownership } from "./ownership";

/** Files that exist only once a machine has joined as a node, an etcd member or a load balancer. */
const JOINED = ["/etc/kubernetes/kubelet.conf", "/var/lib/etcd/member", "/etc/haproxy/quorate/haproxy.cfg"];

/**
 * Removes replaced machines from the cluster, one at a time, before their successors are set up. Safe to rerun after a successor has
 * joined.
 * @param leave removes one host, and returns the exit status
 * @returns the exit status of the first removal that fails
 * @throws RefusedError before any change, when a successor does not have the cluster's ownership marker
 */
export async function replaceHosts(
    request: ReplaceRequest,
    storedState: ReadStoredState,
    leave: (departure: HostLeaveRequest) => Promise<number>,
): Promise<number> {
    const departures = await Promise.all(request.replacements.map((each) => departuresFor(each, request, storedState)));
    for (const departure of await inOrder(departures.flat(), storedState)) {
        const status = await leave(departure);
        if (status !== EXIT.ok) return status;
    }
    return EXIT.ok;
}

async function departuresFor(
    { host, successor }: ReplaceRequest["replacements"][number],
    { cluster, controlPlanes, disposable }: ReplaceRequest,
    storedState: ReadStoredState,
): Promise<HostLeaveRequest[]> {
    const state = await storedState(successor);
    if (ownership(successor, state, cluster).kind !== "ours")
        throw new RefusedError(
            `replacement of ${host.name}`,
            [`the machine at ${successor.address} has not passed the preflight checks`],
            "run `pulumi up` without --target",
        );
    const { address } = successor;
    const hasJoined = state.found.some((path) => JOINED.includes(path));
    const departure = {
        purpose: "leave",
        cluster,
        controlPlanes,
        host: withoutSuccessorAddress(successor, host),
        ...(disposable && { disposable }),
    } as const;
    if (address !== host.address) return [{ ...departure, gone: false, successor: { address, hasJoined } }];
    return hasJoined ? [] : [{ ...departure, gone: true }];
}

/**
 * The previous machine without its SSH address, if the successor now has that address. The drain and reset must not
 * reach the successor.
 */
function withoutSuccessorAddress(successor: LeavingHost, host: LeavingHost): LeavingHost {
    const { address, ...ssh } = host.ssh;
    return address === dialAddress(successor) && ssh.port === successor.ssh.port ? { ...host, ssh } : host;
}

/**
 * Orders the removals. A healthy etcd member cannot be removed while another is dead, and removing a node needs all
 * recorded load balancers.
 */
async function inOrder(
    departures: readonly HostLeaveRequest[],
    storedState: ReadStoredState,
): Promise<readonly HostLeaveRequest[]> {
    if (departures.length < 2) return departures;
    const ranked = await Promise.all(
        departures.map(async (departure) => {
            if (departure.host.role === "load-balancer") return { departure, rank: 2 };
            return { departure, rank: !departure.gone && (await isReachable(departure, storedState)) ? 1 : 0 };
        }),
    );
    return ranked.sort((a, b) => a.rank - b.rank).map(({ departure }) => departure);
}
