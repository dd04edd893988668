import { existsSync, readdirSync, readFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { layoutOf } from "../../../../model/hostLayout";
import { type ClusterInventory, inventoryHosts } from "../../../../model/inventory";
import { certificatesIn } from "../../../../model/caCertificates";
import { InterruptedError } from "../../../base/errors";
import { attempt } from "../../../../model/attempt";
import { type Dial, dialDirectly, proxyDial } from "./dial";
import { type ClusterSettings, invalid, pemOf, selectContext } from "./kubeconfigContext";
import type { KubeconfigSource } from "./kubeconfigFile";
import { type KubeconfigUser, openUser } from "./kubeconfigUser";

/** Credentials and trust of one cluster, usable against any of its API servers. */
export interface ClusterAccess extends KubeconfigUser, Pick<KubeconfigSource, "remedies"> {
    /** The server in the kubeconfig, for example `https://10.89.0.10:6443`. */
    readonly server: string;
    /** The namespace of the context. */
    readonly namespace?: string | undefined;
    /** The cluster's CA in PEM; empty if the kubeconfig names none, and so trusts the system's. */
    readonly certificateAuthority: string;
    /** What a server's certificate has to name, where that is not its address. */
    readonly serverName?: string | undefined;
    /** The kubeconfig's `insecure-skip-tls-verify`. */
    readonly skipsVerification: boolean;
    /** Connects to an API server: through the kubeconfig's proxy, if it has one. */
    readonly dial: Dial;
    /** If the API servers are reachable only through tunnels: their local URLs, which replace all other addresses. */
    readonly forwards?: readonly string[];
}

const EXEC_EXTENSION = "client.authentication.k8s.io/exec";

/**
 * Reads a kubeconfig as kubectl does. Every command uses this loader.
 * @param environment names the system's CAs, for a cluster without its own
 * @throws ConfigError that names what is wrong with the selected context, and quotes no secret
 */
export function readKubeconfig(source: KubeconfigSource, environment: NodeJS.ProcessEnv = {}): ClusterAccess {
    const { subject, remedies } = source;
    const { namespace, cluster, user } = selectContext(source);
    const server = serverOf(subject, cluster.server);
    const isPlain = server.startsWith("http:");
    const ca = pemOf(subject, cluster, "certificate-authority");
    const skipsVerification = cluster["insecure-skip-tls-verify"] === true;
    if (ca && skipsVerification)
        throw invalid(
            subject,
            "insecure-skip-tls-verify",
            "is set together with a CA, which kubectl refuses; remove it",
        );
    const clusterInfo = {
        server,
        "tls-server-name": cluster["tls-server-name"],
        "insecure-skip-tls-verify": cluster["insecure-skip-tls-verify"],
        "certificate-authority-data": ca && Buffer.from(ca).toString("base64"),
        "proxy-url": cluster["proxy-url"],
        config: cluster.extensions?.find(({ name }) => name === EXEC_EXTENSION)?.extension,
    };
    const trusted = ca ?? (isPlain || skipsVerification ? "" : systemAuthorities(environment));
    // No secret is sent without TLS. `kubectl proxy` needs none.
    const sent = isPlain ? Object.fromEntries(Object.entries(user).filter(([key]) => /^as(-|$)/.test(key))) : user;
    return {
        ...openUser(subject, sent, trusted, clusterInfo),
        server,
        namespace,
        remedies,
        certificateAuthority: ca ?? "",
        serverName: cluster["tls-server-name"],
        skipsVerification,
        dial: dialOf(subject, cluster),
    };
}

/**
 * For commands that identify a cluster by its CA, and contact each API server.
 * @throws ConfigError if the kubeconfig names no CA, or does not use it
 */
export function requireAuthority({ subject }: KubeconfigSource, access: ClusterAccess): void {
    if (access.certificateAuthority !== "" && access.server.startsWith("https:")) return;
    const message =
        "has no certificate-authority-data or no https:// server, so the cluster cannot be identified; " +
        "pass --kubeconfig with a copy of a control plane's /etc/kubernetes/admin.conf";
    throw invalid(subject, "cluster", message);
}

/**
 * Runs the credential plugin, if there is one, so that its prompt counts against no timeout. Whatever uses the API
 * reports its failure, and a mistake in the kubeconfig.
 * @throws InterruptedError
 */
export async function logIn(open: () => ClusterAccess): Promise<void> {
    try {
        await open().credentials();
    } catch (error) {
        if (error instanceof InterruptedError) throw error;
    }
}

/** An address without a scheme is plain HTTP, as for kubectl. */
function serverOf(subject: string, server: string): string {
    const url = (server.includes("://") ? server : `http://${server}`).replace(/^\w+/, (name) => name.toLowerCase());
    if (/^https?:/.test(url) && URL.canParse(url)) return url.replace(/\/*([?#].*)?$/, "");
    throw invalid(subject, "server", "is not a URL such as https://192.0.2.10:6443; fix it");
}

function dialOf(subject: string, { "proxy-url": proxyUrl }: ClusterSettings): Dial {
    if (!proxyUrl) return dialDirectly;
    if (URL.canParse(proxyUrl) && /^(https?|socks\w*):/i.test(proxyUrl)) return proxyDial(new URL(proxyUrl));
    throw invalid(subject, "proxy-url", "is not an http, https or socks5 URL; fix it");
}

/** The API URLs for `openApiCaller`, the endpoint first. With SSH tunnels, only their local URLs. */
export function apiServers({ server, forwards }: ClusterAccess, inventory: ClusterInventory): string[] {
    if (forwards !== undefined) return [...forwards];
    const controlPlanes = inventoryHosts(inventory, "control-plane");
    return [server, ...controlPlanes.map((host) => `https://${host.address}:${layoutOf(host).apiPort}`)];
}

/** The CA bundles of Debian, Red Hat, SUSE, and Alpine or macOS. */
const BUNDLES = [
    "/etc/ssl/certs/ca-certificates.crt",
    "/etc/pki/tls/certs/ca-bundle.crt",
    "/etc/ssl/ca-bundle.pem",
    "/etc/ssl/cert.pem",
];

/**
 * The CAs that kubectl trusts if its kubeconfig names none, in PEM: those of `$SSL_CERT_FILE`, else the operating
 * system's, and those in `$SSL_CERT_DIR`. Empty if there are none.
 */
function systemAuthorities({ SSL_CERT_FILE, SSL_CERT_DIR = "" }: NodeJS.ProcessEnv): string {
    const bundle = SSL_CERT_FILE || BUNDLES.find((path) => existsSync(path));
    // Like Go, skip what is missing, forbidden or a directory.
    const others = SSL_CERT_DIR.split(delimiter).flatMap(
        (directory) => attempt(() => readdirSync(directory).map((name) => join(directory, name))) ?? [],
    );
    const files = [...(bundle ? [bundle] : []), ...others];
    const certificates = files.flatMap((path) => attempt(() => certificatesIn(readFileSync(path, "utf8"))) ?? []);
    return [...new Set(certificates)].join("\n");
}
