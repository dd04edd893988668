import type { Duration } from "../../../model/duration";
import { type HostLeaveRequest, type LeaveRequest, parseLeaveRequest } from "../../../model/leaveRequest";
import { admitChange } from "../../actions/leave/admitChange";
import { ChangingCluster, LeavingCluster } from "../../actions/leave/affectedCluster";
import { destroy } from "../../actions/leave/destroy";
import { drainApiServer } from "../../actions/leave/drainApiServer";
import { endRemovals, type RemovalEnds } from "../../actions/leave/endRemovals";
import { leaveHost, type RemovalContext, rollBackRemoval } from "../../actions/leave/leaveHost";
import { replaceHosts } from "../../actions/leave/replaceHosts";
import { storedInventory } from "../../actions/leave/storedInventory";
import { openHostTeardown } from "../../adapters/host/hostTeardown";
import type { Remote, Tunnels } from "../../adapters/ssh/remote";
import { systemClock } from "../../base/clock";
import { EXIT } from "../../base/exitCodes";
import type { Io } from "../../base/io";
import { interruptibleClock, StopRequest } from "../../base/stopRequest";
import { lineReporter } from "../../report/runReporters";
import { openLeaveRemote } from "../leaveRemote";

/**
 * Runs the request on standard input, and returns the exit status.
 * @throws ConfigError, RefusedError, LockHeldError, RemoteError, InterruptedError
 */
export async function runLeave({ timeout }: { readonly timeout: Duration }, io: Io): Promise<number> {
    const request = parseLeaveRequest(await io.readStdin());
    const { line: report, warn } = lineReporter((text) => io.stderr.write(text));
    const remote = await openLeaveRemote(request, io.environment, warn);
    const stop = new StopRequest();
    const stopping = "stopping: what can still be rolled back is rolled back, and the rest is finished";
    io.onInterrupt?.(
        () => {
            stop.request("a signal");
            warn(stopping);
        },
        () => warn("one more signal exits at once; the next `pulumi up` then continues from there"),
    );
    const clock = interruptibleClock(systemClock, stop, () => true);
    const context = { session: { io, stop, yes: true }, timeout, clock, progress: { report, warn } };
    const cluster = new ChangingCluster(remote, warn);
    try {
        return await runRequest(request, remote, cluster, context);
    } finally {
        cluster.close();
        remote.close();
    }
}

async function runRequest(
    request: LeaveRequest,
    remote: Remote & Tunnels,
    cluster: ChangingCluster,
    context: RemovalContext,
): Promise<number> {
    const { session, progress } = context;
    const ends = removalEnds(remote, context);
    if (request.purpose === "leave") return ends.finish(request);
    if (request.purpose === "replace") return replaceHosts(request, cluster.storedState, (each) => ends.finish(each));
    if (request.purpose === "end-removals") return endRemovals(request, cluster, ends, context);
    if (request.purpose === "destroy")
        return destroy(
            request,
            openHostTeardown(remote, (line) => progress.report(line)),
            session,
        );
    if (request.purpose === "change")
        await admitChange(request, cluster, { ...context, stop: session.stop }, session.io);
    else if (request.purpose === "drain-api") await drainApiServer(request, remote, progress);
    else {
        // In base64, because output is edited for terminals.
        const inventory = JSON.stringify(await storedInventory(request, cluster, context));
        session.io.stdout.write(`${Buffer.from(inventory).toString("base64")}\n`);
    }
    return EXIT.ok;
}

function removalEnds(remote: Remote & Tunnels, context: RemovalContext): RemovalEnds {
    const withCluster = (request: HostLeaveRequest, work: (cluster: LeavingCluster) => Promise<number>) => {
        const cluster = new LeavingCluster(remote, request, (line) => context.progress.warn(line));
        return work(cluster).finally(() => cluster.close());
    };
    return {
        finish: (request) => withCluster(request, (cluster) => leaveHost(request, cluster, context)),
        rollBack: (request, serving, isRecorded) =>
            withCluster(request, async (cluster) =>
                rollBackRemoval(request.host, await cluster.reach(serving, true), isRecorded, context),
            ),
    };
}
