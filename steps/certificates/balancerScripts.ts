import { Duration } from "../../model/duration";
import { layoutOf } from "../../model/hostLayout";
import type { ClusterInventory } from "../../model/inventory";
import { ADMIN } from "../connections/connectionScripts";
import { loadScript } from "../hostScript";
import { CERTIFICATE_FOLDER } from "../loadBalancer/behindPound";
import { ADMIN_SOCKET } from "../loadBalancer/haproxyConfig";
import { RELOAD_HAPROXY } from "../loadBalancer/reloadHaproxy";
import { HOST_LOCK, maintenanceScript, RETRY } from "../maintenanceScript";

const load = (name: string) => loadScript(__dirname, name);

/** A certificate of load balancers that terminate TLS. */
interface BalancerCertificate {
    /** Its file name and common name. */
    readonly name: string;
    /** The CA that signs it. */
    readonly authority: string;
    readonly usage: "serverAuth" | "clientAuth";
}

/**
 * The endpoint's serving certificate, and the front-proxy client certificate with which API servers trust a request's
 * user.
 */
export const BALANCER_CERTIFICATES: readonly BalancerCertificate[] = [
    { name: "endpoint", authority: "ca", usage: "serverAuth" },
    { name: "front-proxy-client", authority: "front-proxy-ca", usage: "clientAuth" },
];

/** The same lifetime as kubeadm's certificates. */
const DAYS = 365;

/** The paths of the new key and certificate until they are installed. */
const prepared = (name: string) => ({ pki: CERTIFICATE_FOLDER, prepared: `renewal-${name}` });

/** On the load balancer: prints a certificate signing request (PEM). The key stays on the host. */
export function balancerRequestScript({ name }: BalancerCertificate): string {
    return maintenanceScript("request-for-balancer", { ...prepared(name), name }, load("requestForBalancer.sh"));
}

/** On a control plane: signs the request, and prints the certificate (PEM). Neither is secret. */
export function signForBalancerScript({ authority, usage }: BalancerCertificate, request: string): string {
    const settings = {
        ca_directory: layoutOf({}).pkiDirectory,
        authority,
        authorities: [authority],
        usage,
        days: DAYS,
        request: request.trim(),
    };
    return maintenanceScript("sign-for-balancer", settings, load("requireAuthorities.sh"), load("signForBalancer.sh"));
}

/** On the load balancer: stores the signed certificate next to its key. @param certificate PEM; not secret */
export function keepForBalancerScript({ name }: BalancerCertificate, certificate: string): string {
    const settings = { ...prepared(name), certificate: certificate.trim() };
    return maintenanceScript("keep-for-balancer", settings, load("keepForKubelet.sh"));
}

/** How long to wait until the API is served with the new certificates. */
const VERIFY_SECONDS = 60;
/** The timeout of the whole installation. */
export const BALANCER_DEADLINE = Duration.seconds(2 * VERIFY_SECONDS);

/** Installs the prepared certificates for Pound and HAProxy, and rolls back if they do not work. */
export function installBalancerScript({ address, port }: ClusterInventory["endpoint"]): string {
    const settings = {
        admin_socket: ADMIN_SOCKET,
        folder: CERTIFICATE_FOLDER,
        names: BALANCER_CERTIFICATES.map(({ name }) => name),
        endpoint: `${address}:${port}`,
        seconds: VERIFY_SECONDS,
    };
    return maintenanceScript(
        "install-for-balancer",
        settings,
        HOST_LOCK,
        RETRY,
        ADMIN,
        RELOAD_HAPROXY,
        load("installForBalancer.sh"),
    );
}
