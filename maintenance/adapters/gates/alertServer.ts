import { get as getHttp, type IncomingMessage } from "node:http";
import { get as getHttps } from "node:https";
import type { V1EndpointSlice, V1Service } from "@kubernetes/client-node";
import type { Duration } from "../../../model/duration";
import type { AlertServer } from "../../../model/gates";
import { errorLine } from "../../base/errors";
import { readTextFile } from "../../base/textFile";
import { trusting } from "../../base/trust";
import { slicesOf } from "../../drain/objects/endpoints";
import { isForbidden, NoAnswerError, orUndefined } from "../../ports/apiErrors";
import type { ApiCaller } from "../kubernetes/client/apiCaller";
import { readBody, readJson } from "../kubernetes/client/apiRequests";
import { freshReads } from "../kubernetes/client/freshReads";

const REPLICA_PERMISSIONS = "allow the kubeconfig to get services and pods/proxy, and to list endpointslices";
const MAX_MIB = 32;
/** The statuses whose body says what is wrong with a query or a matcher. */
const INVALID_QUERY = [400, 422];

/** One server behind a Service. */
interface Replica {
    /** Its base path on the API server. */
    readonly proxyPath: string;
    /** Undefined if the API server chooses the pod. */
    readonly pod?: string;
}

/** The first pattern that matches a failure gives its hint. */
type Hints = readonly (readonly [failure: RegExp, hint: string])[];

/** How Go's servers, nginx and Apache reject plain HTTP on a TLS port. */
const NEEDS_TLS = /HTTP request.* to (an )?HTTPS|speaking plain HTTP/;

const SERVICE_HINTS: Hints = [
    [NEEDS_TLS, "write `service` as NAMESPACE/https:NAME:PORT"],
    [/HTTP response to HTTPS client|not look like a TLS handshake/, "remove https: from `service`"],
    [/returned 401/, "if the server needs credentials, use `url` with `bearerTokenFile` or `basicAuthFile`"],
    [
        /returned 403/,
        "check that the kubeconfig may get services, services/proxy and pods/proxy, and list endpointslices",
    ],
    [/returned 404/, "check the namespace, name, port and route prefix in `service`"],
    [/no endpoints available/, "check the Service's pods, and the port's name or number in `service`"],
];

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

function urlHints(server: AlertServer): Hints {
    const key = (["bearerTokenFile", "basicAuthFile"] as const).find((each) => server[each] !== undefined);
    const ofScheme: Hints = server.url?.startsWith("https:")
        ? [
              [/TLS handshake/, "if the server does not use TLS, start `url` with http://"],
              [/self.signed certificate|unable to (verify|get).* certificate/, "set `caFile` to the server's CA"],
          ]
        : [
              [NEEDS_TLS, "start `url` with https://"],
              [/socket hang up|ECONNRESET|^Parse Error/, "if the server uses TLS, start `url` with https://"],
          ];
    return [
        ...ofScheme,
        [/^HTTP 40[13]/, key ? `check the credentials in \`${key}\`` : "set `bearerTokenFile` or `basicAuthFile`"],
        [/^HTTP 404/, "check that `url` is the server's base URL, with its route prefix and without /api"],
        [/^HTTP 30\d/, "quorate follows no redirect, so check the scheme and path of `url`, and the credentials"],
        [/ECONNREFUSED|ENOTFOUND|EAI_AGAIN|UNREACH|^no response/, "check the server, and the host and port in `url`"],
    ];
}

/** Appends the key of the gate that may fix a failed request, if one is known. */
function withHint(failure: string, server: AlertServer): string {
    const hints = server.service === undefined ? urlHints(server) : SERVICE_HINTS;
    const hint = hints.find(([pattern]) => pattern.test(failure))?.[1];
    return hint === undefined ? failure : `${failure.replace(/\.$/, "")}; ${hint}`;
}

/**
 * The ready pods of a Service, because its proxy would choose one at random. Returns the Service itself if it has
 * only one pod or no ready pod, or does not exist: the API server's response then explains the problem.
 * @param service `NAMESPACE/[https:]NAME:PORT[/PREFIX]`
 */
async function replicasOf(api: ApiCaller, service: string): Promise<Replica[]> {
    const [namespace, target = ""] = service.split("/");
    const [port, name, ...scheme] = target.split(":").reverse();
    const [found, slices] = await Promise.all([
        orUndefined(readJson<V1Service>(api, `/api/v1/namespaces/${namespace}/services/${name}`)),
        slicesOf(freshReads(api), namespace, name),
    ]);
    const servicePort = found?.spec?.ports?.find((each) => each.name === port || String(each.port) === port);
    const pods = servicePort === undefined ? [] : podsOf(slices, servicePort.name ?? "");
    const ready = pods.filter(({ isReady }) => isReady);
    if (pods.length === 1 || ready.length === 0) return [{ proxyPath: proxyPath(service) }];
    return ready.map(({ pod, port }) => ({ pod, proxyPath: proxyPath(service, [...scheme, pod, port].join(":")) }));
}

/** The base path of a Service on the API server, or of one of its pods. @param pod `[https:]NAME:PORT` */
function proxyPath(service: string, pod?: string): string {
    const [namespace, target, ...prefix] = service.split("/");
    const object = pod === undefined ? ["services", target] : ["pods", pod];
    return ["/api/v1/namespaces", namespace, ...object, "proxy", ...prefix].join("/");
}

/** Sorted by name. Each pod is listed once, although a dual-stack Service has it in two slices. */
function podsOf(slices: readonly V1EndpointSlice[], portName: string) {
    const pods = new Map<string, { pod: string; port: number; isReady: boolean }>();
    for (const { ports, endpoints } of slices) {
        const port = ports?.find(({ name = "" }) => name === portName)?.port;
        for (const { targetRef, conditions = {} } of endpoints ?? []) {
            if (port === undefined || targetRef?.kind !== "Pod" || targetRef.name === undefined) continue;
            // `ready` is always true with publishNotReadyAddresses, which Alertmanager's peers need.
            const isReady = (conditions.serving ?? conditions.ready ?? true) && !conditions.terminating;
            pods.set(targetRef.name, { pod: targetRef.name, port, isReady });
        }
    }
    return [...pods.values()].sort((one, other) => one.pod.localeCompare(other.pod));
}
