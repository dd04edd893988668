import * as http from "node:http";
import * as https from "node:https";
import { unescape } from "node:querystring";
import { Duration } from "../../../model/duration";
import { QUORATE_VERSION } from "../../../model/quorateVersion";
import { proxyFor } from "./proxyFor";

const TIMEOUT = Duration.seconds(5);
const MAX_REDIRECTS = 5;
/** The other redirects turn a POST into a GET without the body. */
const KEEP_BODY = [307, 308];

/** By HTTP status or error code. */
const HINTS: readonly (readonly [failure: RegExp, hint: string])[] = [
    [/^30\d$/, "a redirect; use the final URL"],
    [/^(40[1345]|410)$/, "check its URL"],
    [/^EPROTO$/, "the TLS handshake failed; check the port, and whether the URL should start with http://"],
    [/SELF_SIGNED|UNABLE_TO_(VERIFY|GET_ISSUER)/, "name its CA's file in NODE_EXTRA_CA_CERTS"],
];

/**
 * POSTs to a webhook, through the environment's proxy. A user and password in the URL become basic authentication.
 * @throws Error unless the webhook accepts the body. It quotes neither the URL, which is a secret, nor the response
 */
export async function postJson(url: URL, body: object, environment: NodeJS.ProcessEnv): Promise<void> {
    const signal = AbortSignal.timeout(TIMEOUT.milliseconds);
    let target = url;
    for (let redirects = 0; ; redirects++) {
        const named = proxyFor(target, environment);
        // A SOCKS proxy is usually a tunnel to the cluster, for kubectl.
        const proxy = named?.protocol.startsWith("http") ? named : undefined;
        const { statusCode = 0, headers } = await post(target, body, proxy, signal);
        if (statusCode >= 200 && statusCode < 300) return;
        const next = KEEP_BODY.includes(statusCode) ? redirectTarget(target, headers.location) : undefined;
        if (next === undefined || redirects === MAX_REDIRECTS) {
            const hint = hintFor(String(statusCode));
            // Without TLS, the response may be the proxy's own.
            const route = proxy && target.protocol === "http:" ? ` through the proxy ${proxy.host}; see no_proxy` : "";
            throw new Error(`the webhook responded with ${statusCode}${hint ? ` (${hint})` : ""}${route}`);
        }
        target = next;
    }
}

/** Never from HTTPS to plain HTTP. Only the same server gets the credentials. */
function redirectTarget(from: URL, location: string | undefined): URL | undefined {
    if (location === undefined || !URL.canParse(location, from.href)) return undefined;
    const next = new URL(location, from);
    if (next.origin === from.origin) return Object.assign(next, { username: from.username, password: from.password });
    return [from.protocol, "https:"].includes(next.protocol) ? next : undefined;
}

function post(url: URL, body: object, proxy: URL | undefined, signal: AbortSignal): Promise<http.IncomingMessage> {
    const client = url.protocol === "https:" ? https : http;
    const login = Buffer.from(unescape(`${url.username}:${url.password}`)).toString("base64");
    const json = JSON.stringify(body);
    const headers = {
        "content-type": "application/json",
        "content-length": Buffer.byteLength(json),
        "user-agent": `quorate/${QUORATE_VERSION}`,
        ...((url.username || url.password) && { authorization: `Basic ${login}` }),
    };
    // The request's signal does not reach a tunnel: the timeout ends its CONNECT, and the agent's signal its handshake.
    const limits = { timeout: TIMEOUT.milliseconds, signal };
    const agent = new client.Agent({ proxyEnv: { http_proxy: proxy?.href, https_proxy: proxy?.href }, ...limits });
    return new Promise((resolve, reject) => {
        client
            .request(url.origin + url.pathname + url.search, { method: "POST", headers, agent, signal })
            .on("response", (response) => resolve(response.destroy()))
            .on("error", ({ code = "connection closed", statusCode }: { code?: string; statusCode?: number }) => {
                if (statusCode) return reject(new Error(`the proxy responded with ${statusCode} (check https_proxy)`));
                const details = [signal.aborted ? `no response within ${TIMEOUT}` : code, hintFor(code)];
                const route = proxy ? ` through the proxy ${proxy.host}` : "";
                reject(new Error(`the webhook is unreachable (${details.filter(Boolean).join("; ")})${route}`));
            })
            .end(json);
    });
}

function hintFor(failure: string): string | undefined {
    return HINTS.find(([pattern]) => pattern.test(failure))?.[1];
}
