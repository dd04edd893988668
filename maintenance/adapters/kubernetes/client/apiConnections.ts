import { type IncomingHttpHeaders, request as requestPlainly } from "node:http";
import { Agent, request as requestSafely } from "node:https";
import { createInterface } from "node:readline";
import { checkServerIdentity, type SecureContext } from "node:tls";
import { promisify } from "node:util";
import { gunzip } from "node:zlib";
import { Duration } from "../../../../model/duration";
import { hostOfUrl } from "../../../../model/ipFamily";
import { QUORATE_VERSION } from "../../../../model/quorateVersion";
import { checkApiServerIdentity, expectingName } from "../../../base/trust";
import { useDial } from "./dial";
import type { ClusterAccess } from "./kubeconfig";
import type { Credentials } from "./kubeconfigUser";

/** One HTTP request to the Kubernetes API. */
export interface ApiRequest {
    readonly method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
    /** The absolute path, for example `/api/v1/nodes`. */
    readonly path: string;
    readonly query?: Readonly<Record<string, string>> | undefined;
    /**
     * The Accept header, to request a table or only metadata
     * (https://kubernetes.io/docs/reference/using-api/api-concepts/).
     */
    readonly accept?: string | undefined;
    readonly body?: string | undefined;
    /** The body's type; JSON by default. */
    readonly contentType?: string | undefined;
    /** For a watch: receives each line of a successful response as it arrives. The body is then empty. */
    readonly onLine?: (line: string) => void;
    readonly signal?: AbortSignal | undefined;
}

/** A response of any status, with its body decompressed. */
export interface ApiResponse {
    readonly status: number;
    readonly headers: IncomingHttpHeaders;
    readonly body: Buffer;
}

/** How one request is sent. */
export interface Attempt {
    readonly server: string;
    readonly credentials: Credentials;
    /** Whether it may use a keep-alive connection. */
    readonly isShared: boolean;
    /** The time for the whole response. */
    readonly limit: Duration;
}

/**
 * Back-to-back requests share a connection, because a TLS handshake costs more than most requests. No connection stays
 * open between two polls, because the VIP may have moved, or the server may have died without closing it.
 */
const IDLE = Duration.milliseconds(200);

/** Its name is the field manager of a write that names none. `quorate` is that of the cluster's own objects, which no export has. */
const USER_AGENT = `quorate-cli/${QUORATE_VERSION}`;

/** Short-lived keep-alive connections to the API servers of one cluster. */
export class ApiConnections {
    private pool: { readonly secureContext: SecureContext; readonly agent: Agent } | undefined;

    /** @param dialTimeout the time to open a connection */
    constructor(
        private readonly access: Pick<ClusterAccess, "dial" | "server" | "serverName" | "skipsVerification">,
        private readonly dialTimeout: Duration,
    ) {}

    /** @throws Error if there is no complete response in time */
    async send(request: ApiRequest, attempt: Attempt): Promise<ApiResponse> {
        const response = await this.exchange(request, attempt);
        if (response.headers["content-encoding"] !== "gzip") return response;
        return { ...response, body: await decompress(response.body, { chunkSize: decompressedSize(response.body) }) };
    }

    private exchange(request: ApiRequest, { server, credentials, isShared, limit }: Attempt): Promise<ApiResponse> {
        const { method, path, query = {}, accept = "application/json", contentType = "application/json" } = request;
        const { onLine, signal } = request;
        const url = new URL(server.replace(/\/+$/, "") + path);
        for (const [name, value] of Object.entries(query)) url.searchParams.set(name, value);
        const body = request.body === undefined ? undefined : Buffer.from(request.body);
        const headers = {
            ...credentials.headers,
            accept,
            "accept-encoding": onLine ? "identity" : "gzip",
            "user-agent": USER_AGENT,
            ...(body && { "content-type": contentType, "content-length": body.length }),
        };
        const options = { method, headers, signal };
        const outgoing =
            url.protocol === "https:"
                ? requestSafely(url, { ...options, agent: this.agent(credentials.secureContext, isShared) })
                : requestPlainly(url, { ...options, agent: false });
        let timer: NodeJS.Timeout | undefined;
        return new Promise<ApiResponse>((resolve, reject) => {
            timer = setTimeout(() => {
                reject(new Error(`no response within ${limit}`));
                outgoing.destroy();
            }, limit.milliseconds);
            outgoing.on("response", (response) => {
                const chunks: Buffer[] = [];
                const { statusCode: status = 0 } = response;
                const read = async (): Promise<ApiResponse> => {
                    // After a failure, the connection's end would be an error without a listener.
                    if (onLine && status === 200)
                        for await (const line of createInterface(response).on("error", reject)) onLine(line);
                    else for await (const chunk of response) chunks.push(chunk as Buffer);
                    return { status, headers: response.headers, body: Buffer.concat(chunks) };
                };
                read().then(resolve, (error: Error) => (reject(error), outgoing.destroy()));
            });
            outgoing.on("error", reject).end(body);
        }).finally(() => clearTimeout(timer));
    }

    /** A new client certificate gets new connections. */
    private agent(secureContext: SecureContext, isShared: boolean): Agent {
        if (isShared && this.pool?.secureContext === secureContext) return this.pool.agent;
        const { dial, server, serverName, skipsVerification } = this.access;
        const agent = new Agent({
            secureContext,
            rejectUnauthorized: !skipsVerification,
            // The kubeconfig's own server is verified as kubectl does.
            checkServerIdentity: (host, certificate) =>
                (host === hostOfUrl(server) ? checkServerIdentity : checkApiServerIdentity)(host, certificate),
            ...(serverName !== undefined && expectingName(serverName)),
            ...(isShared && { keepAlive: true, timeout: IDLE.milliseconds }),
        });
        useDial(agent, dial, this.dialTimeout);
        if (isShared) this.pool = { secureContext, agent };
        return agent;
    }
}

const decompress = promisify(gunzip);
/** The buffer size for a response whose gzip trailer is implausible. */
const DEFAULT_SIZE = 1024 * 1024;
const MAX_SIZE = 64 * DEFAULT_SIZE;
/** The smallest buffer that zlib accepts. */
const MIN_SIZE = 64;

/** Room for the size in gzip's trailer (RFC 1952, ISIZE), so that a whole list fits into one buffer. */
function decompressedSize(bytes: Buffer): number {
    const size = bytes.length < 4 ? 0 : bytes.readUInt32LE(bytes.length - 4);
    return size > 0 && size <= MAX_SIZE ? size + MIN_SIZE : DEFAULT_SIZE;
}
