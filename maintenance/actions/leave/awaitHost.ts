import { Duration } from "../../../model/duration";
import type { HostLeaveRequest, LeavingHost } from "../../../model/leaveRequest";
import { StoredFormatError } from "../../../model/storedFormat";
import type { NodeReadings } from "../../ports/nodes";
import { RefusedError } from "../../base/errors";
import { DeadlineError, until, untilOrLast } from "../../base/until";
import type { ReadStoredState } from "./hostState";
import type { WaitContext } from "./servingControlPlanes";

/** Longer than a typical boot, and than Kubernetes takes to mark a node with a silent kubelet NotReady. */
const DEADLINE = Duration.seconds(120);
/** For a node that is briefly NotReady, as after a boot. */
const READY_DEADLINE = Duration.seconds(30);

type Nodes = Pick<NodeReadings, "node">;
type RemovalRequest = Pick<HostLeaveRequest, "host" | "cluster">;

/**
 * Whether the host itself responds, and not a machine with another host key or another host's ownership marker. A
 * booting host may respond before it accepts logins.
 */
export async function isReachable({ host, cluster }: RemovalRequest, storedState: ReadStoredState): Promise<boolean> {
    try {
        const { mark } = await storedState(host);
        return mark === undefined || mark.host === host.name || mark.founding !== cluster?.foundingId;
    } catch (error) {
        return error instanceof StoredFormatError;
    }
}

/**
 * Waits while a host is unreachable over SSH but its node is Ready: it is booting, or only we cannot reach it.
 * @throws RefusedError if it stays so: its pods would stop without a drain, and its node would register again
 */
export async function awaitReachableOrLost(
    request: RemovalRequest,
    storedState: ReadStoredState,
    nodes: Nodes,
    { clock, progress }: WaitContext,
): Promise<void> {
    const { host } = request;
    const contradiction = `${host.name} is unreachable over SSH, but its kubelet reports`;
    const isKnown = await untilOrLast({
        deadline: DEADLINE,
        clock,
        async observe() {
            const isGone = (await nodes.node(host.name))?.ready !== true;
            return isGone || isReachable(request, storedState);
        },
        satisfied: (seen) => seen,
        describe: () => contradiction,
        report: (line) => progress.report(line),
    });
    if (isKnown) return;
    const next = "make it reachable, so that it can be drained and reset, or turn it off, then run again";
    throw new RefusedError(`removal of ${host.name}`, [`${contradiction}, so it is alive`], next);
}

/** Whether a node is Ready or becomes Ready soon. Evicted pods never terminate on a node whose kubelet is dead. */
export async function isReadySoon(host: LeavingHost, nodes: Nodes, { clock, progress }: WaitContext): Promise<boolean> {
    try {
        return await until({
            what: `node ${host.name} to be ready`,
            deadline: READY_DEADLINE,
            clock,
            observe: async () => (await nodes.node(host.name))?.ready === true,
            satisfied: (isReady) => isReady,
            describe: () => "it is not ready",
            report: (line) => progress.report(`${host.name}: ${line}`),
        });
    } catch (error) {
        if (!(error instanceof DeadlineError)) throw error;
        progress.warn(`${error.message}; ${host.name} is removed without a drain`);
        return false;
    }
}
