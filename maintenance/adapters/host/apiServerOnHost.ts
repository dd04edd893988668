import { Duration } from "../../../model/duration";
import { execOk, type Remote, type RemoteHost } from "../ssh/remote";

const TIMEOUT = Duration.seconds(10);

/**
 * What `/readyz` says, and its status in the last line. Asked on the host, because a person's machine may reach hosts by SSH only.
 */
const READYZ = `curl --silent --show-error --insecure --max-time 5 --write-out '\\n%{http_code}' https://127.0.0.1:6443/readyz`;

/** Anonymous requests may ask; a refusal of them is the answer of a server that serves. */
const SERVES = ["200", "401", "403"];

/** Why the API server of a control plane is not ready; empty when it is. @throws RemoteError when there is no answer */
export async function unreadyApiServer(remote: Remote, host: RemoteHost): Promise<string> {
    const answer = await execOk(remote, host, READYZ, { timeout: TIMEOUT, what: "checking its API server's /readyz" });
    const lines = answer.trimEnd().split("\n");
    const status = lines.pop() ?? "";
    if (SERVES.includes(status)) return "";
    const failed = lines.filter((line) => line.startsWith("[-]")).map((line) => line.slice("[-]".length));
    return `/readyz says ${status}${failed.length === 0 ? "" : `: ${failed.join(", ")}`}`;
}
