import { Duration } from "../../../model/duration";
import { type ApiServerHost, readyzScript } from "../../../steps/apiServer/apiServerScripts";
import { execOk, type Remote, type RemoteHost } from "../ssh/remote";
import { profileOf } from "../../../steps/hostProfile";

const TIMEOUT = Duration.seconds(10);

/**
 * Why the API server of a control plane is not ready; undefined if it is. Queried on the host, which may be reachable
 * only over SSH.
 * @throws RemoteError if there is no response
 */
export async function unreadyApiServer(remote: Remote, host: RemoteHost & ApiServerHost): Promise<string | undefined> {
    const answer = await execOk(remote, host, readyzScript(host), {
        timeout: TIMEOUT,
        what: "checking its API server's /readyz",
    });
    const lines = answer.trimEnd().split("\n");
    const status = lines.pop() ?? "";
    if (profileOf(host).readyStatuses.includes(status)) return undefined;
    const failed = lines.filter((line) => line.startsWith("[-]")).map((line) => line.slice("[-]".length));
    return `/readyz says ${status}${failed.length === 0 ? "" : `: ${failed.join(", ")}`}`;
}
