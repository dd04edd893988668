import { isDeepStrictEqual } from "node:util";
import { ConfigError } from "../../model/configError";
import { Duration } from "../../model/duration";
import type { DestroyRequest, HostLeaveRequest, LeaveRequest } from "../../model/leaveRequest";
import { privateKeyProblem } from "../../model/privateKey";
import { readCurrentAccess } from "../adapters/pulumi/currentAccess";
import type { Remote, RemoteHost, Tunnels } from "../adapters/ssh/remote";
import { openSsh } from "../adapters/ssh/ssh";
import { type SshIdentity, stackIdentity } from "../adapters/ssh/sshDial";
import { withOtherLogin } from "../adapters/ssh/withOtherLogin";
import { errorLine } from "../base/errors";

const SUBJECT = "quorate leave, standard input";

/** How long a login may take before the host counts as gone. `pulumi up` has no flag to raise it for a slow host. */
const DIAL_TIMEOUT = Duration.seconds(30);

/**
 * SSH for a request of the stack. A host's removal was stored by an earlier update, so where its login fails, it uses
 * the key, the bastion, the user and the port that the stack has now.
 * @throws ConfigError without a usable key or agent
 */
export async function openLeaveRemote(
    request: LeaveRequest,
    environment: NodeJS.ProcessEnv,
    warn: (line: string) => void,
): Promise<Remote & Tunnels> {
    const open = (access: LeaveRequest): Remote & Tunnels =>
        openSsh({ identity: identityOf(access, environment), proxy: access.proxy, dialTimeout: DIAL_TIMEOUT });
    const { cluster } = request;
    if (request.purpose !== "leave" || cluster === undefined) return open(request);
    let remote: (Remote & Tunnels) | undefined;
    let reading: Promise<DestroyRequest | undefined> | undefined;
    const unreadable = (error: unknown): undefined =>
        void warn(`only the SSH settings of the previous update are tried: ${errorLine(error)}`);
    const read = () => (reading ??= readCurrentAccess(cluster, process.cwd()).catch(unreadable));
    // The stack may have moved from the agent to a key.
    const hasIdentity = request.privateKey !== undefined || Boolean(environment.SSH_AUTH_SOCK);
    const stored = open(hasIdentity ? request : { ...request, privateKey: (await read())?.privateKey });
    const both = withOtherLogin(stored, async (before) => {
        const current = await read();
        if (current === undefined) return undefined;
        const host = withCurrentLogin(before, request, current);
        const settings = ({ privateKey, proxy }: LeaveRequest, { ssh }: RemoteHost) => [privateKey, proxy, ssh];
        if (isDeepStrictEqual(settings(request, before), settings(current, host))) return undefined;
        remote ??= open(current);
        return { remote, host };
    });
    return { ...both, close: () => [stored, remote].forEach((each) => each?.close()) };
}

/** A host that is no longer configured follows a control plane in the settings that they shared. Its host key stays pinned. */
function withCurrentLogin(
    host: RemoteHost,
    { controlPlanes }: HostLeaveRequest,
    { hosts }: DestroyRequest,
): RemoteHost {
    const now = (old: RemoteHost) => hosts.find(({ name, address }) => name === old.name && address === old.address);
    const own = now(host);
    if (own !== undefined) return { ...host, ssh: own.ssh };
    const following = <Key extends "user" | "port">(key: Key): RemoteHost["ssh"][Key] =>
        controlPlanes.filter(({ ssh }) => ssh[key] === host.ssh[key]).flatMap((old) => now(old) ?? [])[0]?.ssh[key] ??
        host.ssh[key];
    return { ...host, ssh: { ...host.ssh, user: following("user"), port: following("port") } };
}

function identityOf({ privateKey }: LeaveRequest, environment: NodeJS.ProcessEnv): SshIdentity {
    const refuse = (message: string) => new ConfigError(SUBJECT, [{ path: "privateKey", message }]);
    if (privateKey !== undefined) {
        const problem = privateKeyProblem(privateKey);
        if (problem === undefined) return stackIdentity({ privateKey });
        throw refuse(`${problem}; give a private key without passphrase`);
    }
    if (environment.SSH_AUTH_SOCK) return stackIdentity({ agentSocket: environment.SSH_AUTH_SOCK });
    throw refuse("is missing and no SSH agent is running (SSH_AUTH_SOCK is empty); give a key or start an agent");
}
