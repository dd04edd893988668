import pLimit from "p-limit";
import { isNode } from "../../../model/hosts";
import type { EndRemovalsRequest, HostLeaveRequest } from "../../../model/leaveRequest";
import { NoAnswerError } from "../../ports/apiErrors";
import { EXIT } from "../../base/exitCodes";
import { CHANGE_RUN, departureRun, isUpRun, parseHolder, type RunLease } from "../../ports/runStore";
import { ClusterLock } from "../../engine/lock/clusterLock";
import type { Session } from "../../engine/session";
import type { ChangeReadings } from "./admitChange";
import { ownership } from "./ownership";
import { awaitServing, type Serving, type WaitContext } from "./servingControlPlanes";

// A host may be back in the configuration after its removal was interrupted. Pulumi then never runs that removal again.

/** Limits concurrency, because SSH handshakes are CPU-intensive on the operator's machine. */
const PARALLEL_HOSTS = 50;

/** The two ways to end a removal. Each returns the exit status. */
export interface RemovalEnds {
    finish(request: HostLeaveRequest): Promise<number>;
    /** @param isRecorded whether the host is in the cluster's inventory, as while it is being replaced */
    rollBack(request: HostLeaveRequest, serving: Serving, isRecorded: boolean): Promise<number>;
}

/**
 * Ends the interrupted removals of configured hosts, and releases the lock that a killed step has left. A removal is
 * rolled back, or finished if it is past its point of no return; the update then sets the host up as a new one. Does
 * nothing if the cluster does not exist yet or no API server responds, since `pulumi up` may be the fix.
 * @returns the exit status of the first removal that cannot be ended
 * @throws LockHeldError if there is one to end during other maintenance
 */
export async function endRemovals(
    request: EndRemovalsRequest,
    readings: Omit<ChangeReadings, "restores">,
    ends: RemovalEnds,
    context: WaitContext & { readonly session: Session },
): Promise<number> {
    const { cluster, controlPlanes } = request;
    const { serving } = await awaitServing(request, readings, context, (seen) => seen.mayServe);
    if (serving === undefined) return EXIT.ok;
    const reached = await readings.reach(serving).catch((error: unknown) => {
        // These API servers are ready, so SSH does not forward to them. Only a removal needs that, so none has started.
        if (!(error instanceof NoAnswerError) || error.refusals.length > 0) throw error;
        const why = "cannot check for interrupted host removals, which needs AllowTcpForwarding on a control plane";
        return void context.progress.warn(why);
    });
    if (reached?.recorded === undefined) return EXIT.ok;
    const { lease, recorded, nodes } = reached;
    const holder = await runOf(lease);
    const cordons = (await nodes.list({ withRequests: false })).map(({ cordonedByRun }) => cordonedByRun);
    const found = await pLimit(PARALLEL_HOSTS).map(request.hosts, async (host) => {
        const before = recorded.hosts.find(({ name }) => name === host.name);
        const hasStarted = [holder, ...cordons].includes(departureRun(host.name));
        // At another address it is the successor, and the replacement continues.
        if (before !== undefined && (before.address !== host.address || !hasStarted)) return [];
        const state = await readings.storedState(host).catch(() => undefined);
        // The preflight checks report a host that is not this cluster's, or cannot be read.
        if (state === undefined || ownership(host, state, cluster).kind !== "ours") return [];
        return [{ host, isRecorded: before !== undefined, hasStarted, isIrreversible: state.isBeingRemoved === true }];
    });
    for (const { host, isRecorded, hasStarted, isIrreversible } of found.flat()) {
        const removal = { purpose: "leave", cluster, controlPlanes, host, gone: false } as const;
        let status: number = EXIT.ok;
        // Pulumi would not set a recorded host up again, so its preflight checks refuse it instead.
        if (isIrreversible && !isRecorded) {
            context.progress.report(
                `the removal of ${host.name} is past its point of no return: finishing it, so that the host can rejoin`,
            );
            status = await ends.finish(removal);
        } else if (!isIrreversible && hasStarted && (isRecorded || isNode(host)))
            status = await ends.rollBack(removal, serving, isRecorded);
        if (status !== EXIT.ok) return status;
    }
    if (isUpRun(await runOf(lease))) await releaseLock(lease, cluster.name, context.session);
    return EXIT.ok;
}

async function runOf(lease: RunLease): Promise<string> {
    return parseHolder((await lease.read())?.holder ?? "")?.runId ?? "";
}

/** Waits while the step that holds the lock is alive. */
function releaseLock(lease: RunLease, clusterName: string, session: Session): Promise<void> {
    const nothing = (): Promise<void> => Promise.resolve();
    const request = { kind: "up", lease, refuseHostLock: nothing } as const;
    return new ClusterLock(request, { clusterName, runId: CHANGE_RUN, isNew: true }, session).hold(nothing);
}
