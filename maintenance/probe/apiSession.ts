import type { RequestOptions } from "node:https";
import { createSecureContext } from "node:tls";
import { ConfigError } from "../../model/configError";
import type { ClusterAccess } from "../adapters/kubernetes/kubeconfig";
import { trusting } from "../base/trust";
import { fixedLookup } from "./fixedLookup";
import type { HttpRequest } from "./httpExchange";

/** The kubeconfig's bearer token or client certificate. */
type Credentials = Pick<HttpRequest, "headers" | "secureContext">;

/**
 * The address, CA and credentials of all API requests. Read it for each request, because credentials are renewed in
 * place.
 */
export type ApiSession = Credentials &
    Pick<HttpRequest, "secure" | "host" | "port" | "servername" | "rejectUnauthorized" | "lookup">;

/**
 * A session with the kubeconfig's credentials for one API address. A host name is resolved only once.
 * @throws ConfigError if the URL is not HTTPS, or its name cannot be resolved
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

/**
 * Runs the credential plugin again, because its tokens expire within an hour. Keeps the current token if that fails.
 */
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
    return {
        headers: stringHeaders(options),
        secureContext: createSecureContext({ ...trusting(ca?.toString()), cert, key }),
    };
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
