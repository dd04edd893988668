import { Duration } from "../../../model/duration";
import type { DrainApiRequest, LeavingHost } from "../../../model/leaveRequest";
import { drainScript, restartPendingScript } from "../../../steps/apiDrain/apiDrainScripts";
import { endServerConnectionsScript } from "../../../steps/connections/connectionScripts";
import { ADMIN_SOCKET } from "../../../steps/loadBalancer/haproxyConfig";
import { execOk, type Remote } from "../../adapters/ssh/remote";
import { errorLine } from "../../base/errors";
import type { Reporter } from "../../ports/report";

const TIMEOUT = Duration.seconds(60);
/** How long to wait for each connection to have no request in flight. */
const IDLE_SECONDS = 15;

/**
 * Drains an API server that the next step of `pulumi up` restarts, and closes its connections between requests. The load balancers end
 * the drain by themselves. A failure is only a warning: the restart is still graceful, and may be a repair.
 */
export async function drainApiServer(request: DrainApiRequest, remote: Remote, progress: Reporter): Promise<void> {
    const { host, loadBalancers, backend, port, configuration } = request;
    const run = (on: LeavingHost, what: string, script: string): Promise<string> =>
        execOk(remote, on, script, { timeout: TIMEOUT, what });
    const warn = (error: unknown): void =>
        progress.warn(
            `the API server of ${host.name} is not drained, so a restart may fail requests: ${errorLine(error)}`,
        );
    const drainOn = async (balancer: LeavingHost): Promise<void> => {
        await run(balancer, "the drain", drainScript(ADMIN_SOCKET, backend, host.name));
        const script = endServerConnectionsScript(
            ADMIN_SOCKET,
            [{ backend, server: host.name, ports: [port] }],
            IDLE_SECONDS,
        );
        const left = Number(await run(balancer, "closing the API connections", script));
        if (left > 0) progress.warn(`${left} API connections were never idle; they close when the API server stops`);
    };
    const pending = await run(host, "rendering the manifests", restartPendingScript(configuration)).catch(warn);
    if (pending?.trim() !== "restart") return;
    progress.report(`draining the API server of ${host.name} before its restart`);
    await Promise.all(loadBalancers.map((balancer) => drainOn(balancer).catch(warn)));
}
