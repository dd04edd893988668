import type { RequestOptions } from "node:https";
import { createSecureContext } from "node:tls";
import { ConfigError } from "../../model/configError";
import type { ClusterAccess } from "../adapters/kubernetes/kubeconfig";
import { fixedLookup } from "./fixedLookup";
import type { HttpRequest } from "./httpExchange";

/** What a kubeconfig proves who asks with. */
type Credentials = Pick<HttpRequest, "headers" | "secureContext">;

/** What every request to the API has in common: address, trust, credentials. To be read for each request: credentials change. */
export type ApiSession = Credentials &
    Pick<HttpRequest, "secure" | "host" | "port" | "servername" | "rejectUnauthorized" | "lookup">;

/**
 * Credentials of the kubeconfig for one address of the API. The addresses of a name are taken once, at the start.
 * @throws ConfigError when the address is none that clients could dial, or a name that this machine does not know
 */
export async function apiSession(access: ClusterAccess, server = access.server): Promise<ApiSession> {
    const url = new URL(server);
    if (url.protocol !== "https:") {
        throw new ConfigError("kubeconfig", [
            { path: "clusters[].cluster.server", message: `${server} is not an https:// URL; use the endpoint's URL` },
        ]);
    }
    const options = await requestOptions(access, server);
    const { servername, rejectUnauthorized } = options;
    const host = url.hostname.replace(/^\[|\]$/g, "");
    return {
        secure: true,
        host,
        port: Number(url.port || 443),
        ...credentials(options),
        ...(servername !== undefined && { servername }),
        lookup: await fixedLookup(host),
        ...(rejectUnauthorized === false && { rejectUnauthorized }),
    };
}

/** Asks a credential plugin again, whose tokens live for an hour or less. Those at hand stay when it fails. */
export async function renewCredentials(session: ApiSession, access: ClusterAccess): Promise<void> {
    access.dropCredential?.();
    const options = await requestOptions(access, access.server).catch(() => undefined);
    if (options !== undefined) Object.assign(session, credentials(options));
}

async function requestOptions(access: ClusterAccess, server: string): Promise<RequestOptions> {
    const options: RequestOptions = {};
    await access.configFor(server).applyToHTTPSOptions(options);
    return options;
}

function credentials(options: RequestOptions): Credentials {
    const { ca, cert, key } = options;
    return { headers: stringHeaders(options), secureContext: createSecureContext({ ca, cert, key }) };
}

function stringHeaders({ headers, auth }: RequestOptions): Record<string, string> {
    const basic = auth ? { authorization: `Basic ${Buffer.from(auth).toString("base64")}` } : {};
    const given = Object.entries((headers ?? {}) as Record<string, unknown>);
    return {
        accept: "application/json",
        ...Object.fromEntries(given.map(([name, value]) => [name, String(value)])),
        ...basic,
    };
}
