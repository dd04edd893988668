import { isNode } from "../../../model/hosts";
import type { Duration } from "../../../model/duration";
import type { HostLeaveRequest, LeavingHost } from "../../../model/leaveRequest";
import { EXIT } from "../../base/exitCodes";
import { SIGTERM_DELAY } from "../../ports/kubelets";
import { departureRun } from "../../ports/runStore";
import { leaseRequest } from "../../engine/lock/clusterLock";
import { type Job, type Proposal, run } from "../../engine/run";
import type { Session } from "../../engine/session";
import type { RollingContext } from "../../phases/hostScope";
import { LEAVE, rollbackOf } from "./departure";
import { type DepartureReadings, prepareDeparture, type ReachedCluster } from "./prepareDeparture";
import type { WaitContext } from "./servingControlPlanes";

/** What the removal of any host needs. */
export interface RemovalContext extends WaitContext {
    readonly session: Session;
    /** Of the drain. */
    readonly timeout: Duration;
}

/**
 * Removes one host from a running cluster. Concurrent removals run one at a time. Safe to rerun after any interruption.
 * @returns the exit status
 * @throws LockHeldError while other maintenance is in progress
 * @throws RefusedError before any change, if the cluster cannot afford to lose the host
 */
export async function leaveHost(
    request: HostLeaveRequest,
    readings: DepartureReadings,
    context: RemovalContext,
): Promise<number> {
    const { name, role } = request.host;
    const nothingLeft = `${name}: nothing left to remove`;
    const departure = await prepareDeparture(request, readings, context);
    if (departure === undefined) {
        context.progress.report(nothingLeft);
        return EXIT.ok;
    }
    return runRemoval(departure, name, context, async () => {
        const action = await departure.action();
        if (action === undefined) return { action: LEAVE, plan: { steps: [] }, text: nothingLeft };
        return {
            action,
            plan: { steps: [{ role, hosts: [name] }] },
            text: `Remove ${name} (${role}) from the cluster.`,
        };
    });
}

/**
 * Rolls back a removal that was interrupted before its point of no return, and returns the exit status.
 * @param inRotation whether the load balancers still list the host. If not, the update adds it to them again
 * @throws LockHeldError while other maintenance is in progress
 */
export function rollBackRemoval(
    host: LeavingHost,
    cluster: ReachedCluster,
    inRotation: boolean,
    context: RemovalContext,
): Promise<number> {
    const { name, role } = host;
    // A load balancer that its peers do not list would claim the VIP too.
    const balances = inRotation && cluster.inventory.loadBalancers.some((balancer) => balancer.host === name);
    const node = isNode(host);
    return runRemoval(cluster, name, context, () =>
        Promise.resolve({
            action: rollbackOf({ role, onHost: true, node, nodeReady: node, member: false, balances, inRotation }),
            plan: { steps: [{ role, hosts: [name], mode: "undo" }] },
            text: `Roll back the interrupted removal of ${name} (${role}).`,
        }),
    );
}

function runRemoval(
    { inventory, ports }: ReachedCluster,
    host: string,
    { session, timeout }: RemovalContext,
    propose: () => Promise<Omit<Proposal<RollingContext>, "context">>,
): Promise<number> {
    // No host boots. A Deployment's only pod has to move, so it is surged without confirmation.
    const settings = {
        policy: "block",
        takeAddressBack: false,
        surge: true,
        sigtermDelay: SIGTERM_DELAY,
        deadlines: { sessions: timeout, drain: timeout, volumes: timeout, boot: timeout, ready: timeout },
    } as const;
    const job: Job<RollingContext> = {
        clusterName: inventory.clusterName,
        clock: ports.clock,
        lock: leaseRequest("up", { inventory, ports }),
        runId: departureRun(host),
        plan: async () => ({ ...(await propose()), context: { inventory, ports, settings } }),
    };
    return run(job, session);
}
