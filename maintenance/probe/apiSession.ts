import { ConfigError } from "../../model/configError";
import type { ClusterAccess } from "../adapters/kubernetes/client/kubeconfig";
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
 * A session with the kubeconfig's address and credentials. A host name is resolved only once.
 * @throws ConfigError if the URL is not HTTPS, or its name cannot be resolved
 */
export async function apiSession(access: ClusterAccess): Promise<ApiSession> {
    const { server, serverName: servername, skipsVerification } = access;
    const url = new URL(server);
    if (url.protocol !== "https:") {
        throw new ConfigError("kubeconfig", [
            { path: "clusters[].cluster.server", message: `${server} is not an https:// URL; use the endpoint's URL` },
        ]);
    }
    const host = url.hostname.replace(/^\[|\]$/g, "");
    return {
        secure: true,
        host,
        port: Number(url.port || 443),
        ...(await credentialsOf(access)),
        ...(servername !== undefined && { servername }),
        lookup: await fixedLookup(host),
        ...(skipsVerification && { rejectUnauthorized: false }),
    };
}

/**
 * Runs the credential plugin again, because its tokens expire within an hour. Keeps the current token if that fails.
 */
export async function renewCredentials(session: ApiSession, access: ClusterAccess): Promise<void> {
    access.dropCredential?.();
    Object.assign(session, await credentialsOf(access).catch(() => undefined));
}

async function credentialsOf(access: ClusterAccess): Promise<Credentials> {
    const { headers, secureContext } = await access.credentials();
    return { headers: { accept: "application/json", ...headers }, secureContext };
}
