import { Duration } from "../../../model/duration";
import type { HostLeaveRequest } from "../../../model/leaveRequest";
import type { Remote, Tunnels } from "../../adapters/ssh/remote";
import { systemClock } from "../../base/clock";
import { EXIT } from "../../base/exitCodes";
import { interruptibleClock } from "../../base/stopRequest";
import { SIGTERM_DELAY } from "../../cluster/kubelets";
import { departureRun } from "../../cluster/upRun";
import { leaseRequest } from "../../engine/lock/clusterLock";
import { type Job, run } from "../../engine/run";
import type { Session } from "../../engine/session";
import type { RollingContext } from "../../phases/hostScope";
import { lineReporter } from "../../report/runReporters";
import { LEAVE } from "./departure";
import { LeavingCluster } from "./leavingCluster";
import { prepareDeparture } from "./prepareDeparture";

/**
 * Removes one host from a running cluster. Concurrent removals run one at a time. Safe to rerun after any interruption.
 * @param timeout of the drain
 * @returns the exit status
 * @throws LockHeldError while other maintenance is in progress
 * @throws RefusedError before any change, if the cluster cannot afford to lose the host
 */
export async function leaveHost(
    remote: Remote & Tunnels,
    request: HostLeaveRequest,
    timeout: Duration,
    session: Session,
): Promise<number> {
    const { name, role } = request.host;
    const reporter = lineReporter((text) => session.io.stderr.write(text));
    const cluster = new LeavingCluster(remote, request, reporter.warn);
    const nothingLeft = `${name}: nothing left to remove`;
    try {
        const clock = interruptibleClock(systemClock, session.stop, () => true);
        const progress = { report: reporter.line, warn: reporter.warn };
        const departure = await prepareDeparture(request, cluster, { clock, progress });
        if (departure === undefined) {
            reporter.line(nothingLeft);
            return EXIT.ok;
        }
        const { inventory, ports } = departure;
        // No host boots. A Deployment's only pod has to move, so it is surged without confirmation.
        const deadlines = { sessions: timeout, drain: timeout, volumes: timeout, boot: timeout, ready: timeout };
        const settings = {
            policy: "block",
            takeAddressBack: false,
            surge: true,
            sigtermDelay: SIGTERM_DELAY,
            deadlines,
        } as const;
        const job: Job<RollingContext> = {
            clusterName: inventory.clusterName,
            clock: ports.clock,
            lock: leaseRequest("up", departure),
            runId: departureRun(name),
            async plan() {
                const action = await departure.action();
                const plan = { steps: action === undefined ? [] : [{ role, hosts: [name] }] };
                const text = action === undefined ? nothingLeft : `Remove ${name} (${role}) from the cluster.`;
                return { action: action ?? LEAVE, context: { inventory, ports, settings }, plan, text };
            },
        };
        return await run(job, session);
    } finally {
        cluster.close();
    }
}
