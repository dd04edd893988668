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

/** A certificate of load balancers that end TLS. */
interface BalancerCertificate {
    /** Of its file, and the common name in it. */
    readonly name: string;
    /** Who signs it. */
    readonly authority: string;
    readonly usage: "serverAuth" | "clientAuth";
}

/** What clients of the endpoint are shown, and what API servers believe whom a request is from. */
export const BALANCER_CERTIFICATES: readonly BalancerCertificate[] = [
    { name: "endpoint", authority: "ca", usage: "serverAuth" },
    { name: "front-proxy-client", authority: "front-proxy-ca", usage: "clientAuth" },
];

/** As long as kubeadm's. */
const DAYS = 365;

/** Where the new one waits: `.key` and `.crt`. */
const prepared = (name: string) => ({ pki: CERTIFICATE_FOLDER, prepared: `renewal-${name}` });

/** On the load balancer: prints the request, in PEM; the key stays there. */
export function balancerRequestScript({ name }: BalancerCertificate): string {
    return maintenanceScript("request-for-balancer", { ...prepared(name), name }, load("requestForBalancer.sh"));
}

/** On a control plane: prints the certificate, in PEM. @param request no secret */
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

/** On the load balancer: puts the signed certificate beside its key. @param certificate PEM; no secret */
export function keepForBalancerScript({ name }: BalancerCertificate, certificate: string): string {
    const settings = { ...prepared(name), certificate: certificate.trim() };
    return maintenanceScript("keep-for-balancer", settings, load("keepForKubelet.sh"));
}

/** Until the API is served with the new certificates. */
const PROOF_SECONDS = 60;
/** For the whole step. */
export const BALANCER_DEADLINE = Duration.seconds(2 * PROOF_SECONDS);

/** Gives Pound and HAProxy the prepared certificates, and the old ones back when that does not work. */
export function installBalancerScript({ address, port }: ClusterInventory["endpoint"]): string {
    const settings = {
        admin_socket: ADMIN_SOCKET,
        folder: CERTIFICATE_FOLDER,
        names: BALANCER_CERTIFICATES.map(({ name }) => name),
        endpoint: `${address}:${port}`,
        seconds: PROOF_SECONDS,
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
