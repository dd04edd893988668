import { ConfigError } from "../../../model/configError";
import { Duration } from "../../../model/duration";
import {
    type ChangeRequest,
    type HostLeaveRequest,
    type LeaveRequest,
    parseLeaveRequest,
} from "../../../model/leaveRequest";
import { privateKeyProblem } from "../../../model/privateKey";
import { admitChange } from "../../actions/leave/admitChange";
import { ChangingCluster } from "../../actions/leave/changingCluster";
import { destroy } from "../../actions/leave/destroy";
import { drainApiServer } from "../../actions/leave/drainApiServer";
import { leaveHost } from "../../actions/leave/leaveHost";
import { replaceHosts } from "../../actions/leave/replaceHosts";
import { openHostTeardown } from "../../adapters/host/hostTeardown";
import type { Remote, Tunnels } from "../../adapters/ssh/remote";
import { openSsh } from "../../adapters/ssh/ssh";
import type { SshIdentity } from "../../adapters/ssh/sshDial";
import { systemClock } from "../../base/clock";
import { EXIT } from "../../base/exitCodes";
import type { Io } from "../../base/io";
import { interruptibleClock, StopRequest } from "../../base/stopRequest";
import type { HostProgress } from "../../phases/hostScope";

const SUBJECT = "quorate leave, standard input";

/** How long a login may take before the host counts as gone. `pulumi up` has no flag to raise it for a slow host. */
const DIAL_TIMEOUT = Duration.seconds(30);

/**
 * Runs the request on standard input, and returns the exit status.
 * @throws ConfigError, RefusedError, LockHeldError, RemoteError, InterruptedError
 */
export async function runLeave({ timeout }: { readonly timeout: Duration }, io: Io): Promise<number> {
    const request = parseLeaveRequest(await io.readStdin());
    const remote = openSsh({
        identity: identityOf(request, io.environment),
        proxy: request.proxy,
        dialTimeout: DIAL_TIMEOUT,
    });
    const stop = new StopRequest();
    const session = { io, stop, yes: true };
    const warn = (line: string) => void io.stderr.write(`quorate: warning: ${line}\n`);
    const stopping = "stopping: what can still be rolled back is rolled back, and the rest is finished";
    io.onInterrupt?.(
        () => {
            stop.request("a signal");
            warn(stopping);
        },
        () => warn("one more signal exits at once; the next `pulumi up` then continues from there"),
    );
    try {
        const leave = (departure: HostLeaveRequest) => leaveHost(remote, departure, timeout, session);
        if (request.purpose === "leave") return await leave(request);
        if (request.purpose === "replace")
            return await replaceHosts(request, (host) => openHostTeardown(remote).storedState(host), leave);
        const report = (line: string) => void io.stderr.write(`quorate: ${line}\n`);
        if (request.purpose === "change") await admit(remote, request, { report, warn }, stop, io);
        else if (request.purpose === "drain-api") await drainApiServer(request, remote, { report, warn });
        else return await destroy(request, openHostTeardown(remote, report), session);
        return EXIT.ok;
    } finally {
        remote.close();
    }
}

async function admit(
    remote: Remote & Tunnels,
    request: ChangeRequest,
    progress: HostProgress,
    stop: StopRequest,
    io: Io,
): Promise<void> {
    const cluster = new ChangingCluster(remote, progress.warn);
    try {
        const clock = interruptibleClock(systemClock, stop, () => true);
        await admitChange(request, cluster, { clock, stop, progress }, io);
    } finally {
        cluster.close();
    }
}

function identityOf({ privateKey }: LeaveRequest, environment: NodeJS.ProcessEnv): SshIdentity {
    if (privateKey !== undefined) {
        const problem = privateKeyProblem(privateKey);
        if (problem === undefined) return { privateKey };
        throw new ConfigError(SUBJECT, [
            { path: "privateKey", message: `${problem}; give a private key without passphrase` },
        ]);
    }
    if (environment.SSH_AUTH_SOCK) return { agentSocket: environment.SSH_AUTH_SOCK };
    throw new ConfigError(SUBJECT, [
        {
            path: "privateKey",
            message: "is missing and no SSH agent is running (SSH_AUTH_SOCK is empty); give a key or start an agent",
        },
    ]);
}
