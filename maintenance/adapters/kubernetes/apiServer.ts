import type { IncomingMessage } from "node:http";
import { Agent, request } from "node:https";
import { buffer } from "node:stream/consumers";
import { checkServerIdentity, type PeerCertificate, type TLSSocket } from "node:tls";
import type { Duration } from "../../../model/duration";
import { API_SERVER_NAME, checkApiServerIdentity, trusting } from "../../base/trust";
import type { ApiServerPath, Readiness } from "../../ports/components";
import { ApiError } from "../../ports/apiErrors";
import { openApiCaller } from "./client/apiCaller";
import { readBody } from "./client/apiRequests";
import { useDial } from "./client/dial";
import type { ClusterAccess } from "./client/kubeconfig";

/** The statuses of a server that refuses anonymous requests. */
const REFUSALS = [401, 403];

/** Requests `/readyz`. Credentials go only to a server that has the right certificate, and refuses anonymous requests. */
export async function readReadiness(access: ClusterAccess, timeout: Duration, path: ApiServerPath): Promise<Readiness> {
    const found = await readiness(path, access, timeout);
    if (!REFUSALS.includes(found.status) || found.certificateProblem) return found;
    return { ...found, ...(await authenticated(path, access, timeout)) };
}

async function authenticated({ address, port, identity }: ApiServerPath, access: ClusterAccess, timeout: Duration) {
    // No certificate names a load balancer's own address, but each of kubeadm's has this name.
    const serverName = address === identity ? access.serverName : API_SERVER_NAME;
    const api = openApiCaller({ ...access, serverName }, [`https://${address}:${port}`], timeout, "brief");
    try {
        return { status: 200, answer: (await readBody(api, { path: "/readyz", accept: "*/*" })).toString() };
    } catch (error) {
        if (!(error instanceof ApiError)) throw error;
        return { status: error.code, answer: summaryOf(error.reason) };
    }
}

/**
 * The certificate is verified after the handshake instead of during it, so that a server with an expired or wrong
 * certificate can still be reported. Nothing secret is sent.
 */
function readiness(
    path: ApiServerPath,
    { certificateAuthority: ca, dial }: ClusterAccess,
    timeout: Duration,
): Promise<Readiness> {
    const started = performance.now();
    // By default, the certificate would also have to name the address that is dialed.
    const tls = { ...trusting(ca), rejectUnauthorized: false, checkServerIdentity: () => undefined };
    const agent = new Agent();
    useDial(agent, dial, timeout);
    const read = async (response: IncomingMessage): Promise<Readiness> => {
        const socket = response.socket as TLSSocket;
        const certificate = socket.getPeerCertificate();
        const problem = certificateProblem(socket, certificate, path);
        const body = await buffer(response);
        return {
            status: response.statusCode ?? 0,
            answer: summaryOf(body.toString()),
            milliseconds: Math.round(performance.now() - started),
            certificateProblem: problem,
            certificateNotAfter: new Date(certificate.valid_to),
        };
    };
    const signal = AbortSignal.timeout(timeout.milliseconds);
    return new Promise((resolve, reject) => {
        const fail = (error: Error) => reject(signal.aborted ? new Error(`no response within ${timeout}`) : error);
        request({ host: path.address, port: path.port, path: "/readyz", agent, signal, ...tls })
            .on("response", (response) => void read(response).then(resolve, fail))
            .on("error", fail)
            .end();
    });
}

function certificateProblem(socket: TLSSocket, certificate: PeerCertificate, path: ApiServerPath): string | undefined {
    if (!socket.authorized) return `not trusted by the cluster's CA (${String(socket.authorizationError)})`;
    const check = path.isDirect ? checkApiServerIdentity : checkServerIdentity;
    return check(path.identity, certificate)?.message;
}

/** The first failing check in a response of `/readyz`, or else its first line. */
function summaryOf(body: string): string {
    return /^\[-\].*/m.exec(body)?.[0] ?? body.split("\n", 1)[0] ?? "";
}
