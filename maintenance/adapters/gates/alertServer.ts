import { get as getHttp, type IncomingMessage } from "node:http";
import { get as getHttps } from "node:https";
import type { Duration } from "../../../model/duration";
import type { AlertServer } from "../../../model/gates";
import { errorLine } from "../../base/errors";
import { readTextFile } from "../../base/textFile";
import { trusting } from "../../base/trust";
import { NoAnswerError, isForbidden } from "../../ports/apiErrors";
import type { ApiCaller } from "../kubernetes/client/apiCaller";
import { readBody } from "../kubernetes/client/apiRead";
import { withHint } from "./hints";
import { proxyPath, type Replica, replicasOf } from "./replicas";

const REPLICA_PERMISSIONS = "allow the kubeconfig to get services and pods/proxy, and to list endpointslices";
const MAX_MIB = 32;
/** The statuses whose body says what is wrong with a query or a matcher. */
const INVALID_QUERY = [400, 422];

/** Returns the body of a GET request for a path below a server's base. @throws Error without credentials */
export type Read = (path: string) => Promise<string>;

/**
 * One reader for each replica of Prometheus or Alertmanager; never none. A `url` counts as one replica.
 * @param warn is told if the kubeconfig may use only the Service, which reaches one replica at random
 */
export async function serverReaders(
    api: ApiCaller,
    server: AlertServer,
    timeout: Duration,
    warn: (line: string) => void = () => undefined,
): Promise<Read[]> {
    const fail = (error: unknown, pod?: string): never => {
        // Strip the thread ID from OpenSSL's message. Otherwise each failure would look new, and be sent to the webhook
        // again.
        const failure = errorLine(error).replace(/^.*:SSL routines:\w*:([^:]*).*/, "the TLS handshake failed: $1");
        throw new Error(withHint(pod === undefined ? failure : `pod ${pod}: ${failure}`, server));
    };
    const { service } = server;
    if (service !== undefined) {
        const anyReplica = (error: unknown): Replica => {
            if (!isForbidden(error)) throw error;
            warn(`a gate queries only one replica of ${service}; ${REPLICA_PERMISSIONS}`);
            return { proxyPath: proxyPath(service) };
        };
        const read = (replica: Replica, path: string): Promise<string> =>
            readProxy(api, replica.proxyPath + path).catch((error: unknown) =>
                replica.pod !== undefined && isForbidden(error)
                    ? read(anyReplica(error), path)
                    : fail(error, replica.pod),
            );
        const replicas = await replicasOf(api, service)
            .catch((error: unknown) => [anyReplica(error)])
            .catch(fail);
        return replicas.map((replica) => (path) => read(replica, path));
    }
    const read: Read = (path) => {
        const signal = AbortSignal.timeout(timeout.milliseconds);
        return readUrl(server, path, signal).catch((error: unknown) =>
            fail(signal.aborted ? new Error(`no response within ${timeout}`) : error),
        );
    };
    return [read];
}

async function readProxy(api: ApiCaller, path: string): Promise<string> {
    try {
        return (await readBody(api, { path })).toString();
    } catch (error) {
        // A Service without endpoints gets 503 from healthy API servers.
        throw (error instanceof NoAnswerError && error.refusals[0]) || error;
    }
}

/** Follows no redirect, so the credentials go only to this URL. Rereads the files, because tokens rotate. */
async function readUrl(server: AlertServer, path: string, signal: AbortSignal): Promise<string> {
    const [token, login, ca] = (["bearerTokenFile", "basicAuthFile", "caFile"] as const).map((source) => {
        const file = server[source];
        return file && readTextFile(file, { source, maxMiB: 1 }).trim();
    });
    const secret = token ?? (login && Buffer.from(login).toString("base64"));
    const headers = secret ? { authorization: `${token ? "Bearer" : "Basic"} ${secret}` } : {};
    const url = (server.url ?? "").replace(/\/$/, "") + path;
    const get: typeof getHttps = url.startsWith("https:") ? getHttps : getHttp;
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
        get(url, { headers, ...trusting(ca), signal, agent: false }, resolve).on("error", reject);
    });
    let body = "";
    for await (const chunk of response.setEncoding("utf8")) {
        body += chunk;
        if (body.length > MAX_MIB * 2 ** 20) throw new Error(`the response is larger than ${MAX_MIB} MiB`);
    }
    const { statusCode = 0 } = response;
    if (statusCode === 200) return body;
    if (!INVALID_QUERY.includes(statusCode)) throw new Error(`HTTP ${statusCode}`);
    // A proxy may quote the request.
    for (const text of [secret, login?.slice(login.indexOf(":") + 1)]) if (text) body = body.replaceAll(text, "***");
    throw new Error(`HTTP ${statusCode}: ${body.trim().replace(/\s+/g, " ").slice(0, 300)}`);
}
