import {
    BrokenConnectionError,
    dialAddress,
    dialTarget,
    HostKeyError,
    loginText,
    RemoteError,
    type RemoteHost,
    UnreachableError,
} from "../ssh/remote";

const WRONG_KEY = /Host key verification failed|no matching host key type/;
const REFUSED = /Permission denied \(|Too many authentication failures/;
/** ssh's error if the jump host works, but cannot reach the target. */
const NOT_FORWARDED = /open failed: connect failed|Stdio forwarding request failed/;
/** How ssh names a peer behind a ProxyCommand. Older versions print only the jump's error, and then their own. */
const PROXIED = /UNKNOWN port 65535|^ssh: [^]*_exchange_identification/m;
const NO_CONNECTION = /^ssh: (connect to host|Could not resolve)|timed out|Connection (closed|reset)|Broken pipe/m;
/** Lines that only follow from an earlier error line, which has the cause. */
const CONSEQUENCE = /UNKNOWN port 65535|_exchange_identification|^stdio forwarding failed/;

/** The error for what `ssh` printed when it did not log in. Pure. */
export function loginFailure(host: RemoteHost, errors: string): RemoteError {
    const lines = errors.split(/[\r\n]+/).filter((line) => line.trim() !== "");
    const cause = lines.findLast((line) => !CONSEQUENCE.test(line)) ?? lines.at(-1) ?? "ssh exited without a message";
    const failed = `cannot connect to SSH at ${dialTarget(host)}: ${cause}`;
    if (WRONG_KEY.test(errors)) return new HostKeyError(host.name, keyProblem(host, errors));
    if (REFUSED.test(errors)) {
        const next = "ssh cannot prompt here, so load the key into the SSH agent, or renew an expired certificate";
        return new RemoteError(host.name, `login ${loginText(host)} refused: ${cause.replace(/\.$/, "")}; ${next}`);
    }
    if (NOT_FORWARDED.test(errors)) return new UnreachableError(host.name, failed);
    if (PROXIED.test(errors))
        return new BrokenConnectionError(host.name, `${failed}; the jump host or proxy may be at fault`);
    if (NO_CONNECTION.test(errors)) return new UnreachableError(host.name, failed);
    return new RemoteError(host.name, failed);
}

function keyProblem(host: RemoteHost, errors: string): string {
    if (host.ssh.hostKey !== undefined) {
        const found = /SHA256:[\w+/]+/.exec(errors)?.[0] ?? "a host without a key of that type";
        return `host key mismatch at ${dialTarget(host)}: found ${found}; if the host was reinstalled, pin its new key in the configuration`;
    }
    const problem = /HAS CHANGED|REVOKED/.test(errors) ? "has changed or is revoked" : "is not known";
    return `the host key of ${dialTarget(host)} or of its jump host ${problem}; run \`ssh ${dialAddress(host)} true\` and verify the key`;
}
