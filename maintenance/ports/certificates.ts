import { Duration } from "../../model/duration";
import { CERTIFICATE_FILES } from "../../steps/loadBalancer/behindPound";
import type { Report } from "./report";

/** A certificate and its expiry. */
export interface CertificateFacts {
    /** File on the host; for a kubeconfig, the client certificate inside it. */
    readonly path: string;
    readonly notAfter: Date;
    /** The serial number of the certificate that expires first. It is unique for each CA. */
    readonly serial: string;
    /** On another installer's host: quorate does not renew it, whatever its name. */
    readonly isUnmanaged?: boolean | undefined;
    /** The file also has a rotation's CA, signed by the previous one. */
    readonly hasChain?: boolean;
}

/**
 * With fewer days left, quorate warns. kubeadm's certificates last a year, and an expired one takes the cluster down
 * (TRAPS 52).
 */
export const WARN_DAYS = 30;
/** The same for a CA. Replacing one takes planning, because every host and client must trust the new one. */
const CA_WARN_DAYS = 365;
/** With fewer days left, it is reported as a problem: the certificate could expire over a long weekend. */
export const LAST_DAYS = 7;

/** Whole days until a certificate expires, rounded down; negative once it has expired. */
export function daysLeft({ notAfter }: Pick<CertificateFacts, "notAfter">, now: Date): number {
    return Math.floor((notAfter.getTime() - now.getTime()) / Duration.days(1).milliseconds);
}

/** Whether any certificate that `quorate certs renew` can renew has expired by `moment`. */
export function expiresBy(certificates: readonly CertificateFacts[], moment: Date): boolean {
    return certificates.some((each) => isRenewable(each) && each.notAfter.getTime() <= moment.getTime());
}

/** The certificates on each host, or the error that prevented reading them. */
export type HostCertificates = Readonly<Record<string, readonly CertificateFacts[] | string>>;

/** Reads the certificates on hosts. */
export interface CertificateReadings {
    /** Every Kubernetes and etcd certificate on the host; empty if nothing is installed. */
    onHost(host: string): Promise<readonly CertificateFacts[]>;
}

/** Certificates of the cluster's hosts. */
export interface CertificateControl extends CertificateReadings {
    /**
     * Stages a new client certificate for a node's kubelet next to the current one; its key never leaves the host. The
     * cluster signs a worker's certificate, and a control plane signs its own without the API. An etcd-only host needs
     * none. A control plane that kubeadm has joined after a rotation gets the cross-certificates from another one.
     * A load balancer that terminates TLS stages its two certificates in the same way, signed by a control plane.
     * Call this first: everything that can refuse a renewal does so here, before anything has changed.
     * @throws if the certificate is not signed, or a control plane or etcd host lacks the keys of its CAs
     */
    prepare(host: string): Promise<void>;
    /**
     * Activates kubelet's staged certificate. A running kubelet is restarted, and verified with the new certificate.
     */
    renewKubelet(host: string, report?: Report): Promise<void>;
    /**
     * Activates a load balancer's staged certificates. This breaks its connections, so call it only while another host
     * holds the VIP.
     */
    renewBalancer(host: string, report?: Report): Promise<void>;
    /**
     * Renews the certificates that kubeadm has issued for a host's control plane components and etcd. On a control
     * plane, the API server and kubelet must already be stopped; its etcd member, if any, is stopped too, and restarts
     * with kubelet. An external etcd member restarts immediately.
     */
    renewServers(host: string, report?: Report): Promise<void>;
    /**
     * Stops a host's control plane components, etcd and kubelet, renews all of its certificates, and starts them again.
     * Other pods keep running. It works while the API is down, and the host finishes it even if quorate disconnects. If
     * a renewal is already in progress, this waits for that one.
     * @throws if the renewal fails, or the API server does not become ready
     */
    renewInPlace(host: string, report?: Report): Promise<void>;
}

/** The pseudo host name under which the client certificate of the operator's kubeconfig is listed. */
export const KUBECONFIG = "(kubeconfig)";
export const CLIENT_CERTIFICATE = "client certificate";
/** Replaces {@link CLIENT_CERTIFICATE} for another installer's cluster, where no stack renews the kubeconfig. */
export const USER_CERTIFICATE = "user certificate";

/** What renews a certificate. */
export type Renewer = "kubelet" | "quorate certs renew" | "pulumi up" | "unmanaged" | "not renewable";

/** The certificates that kubeadm renews (kubernetes.io/docs/reference/setup-tools/kubeadm/kubeadm-certs). */
const KUBEADM_CERTIFICATES = [
    ...["apiserver", "apiserver-etcd-client", "apiserver-kubelet-client", "front-proxy-client"],
    ...["etcd/server", "etcd/peer", "etcd/healthcheck-client"],
].map((name) => `/etc/kubernetes/pki/${name}.crt`);
/** The API server's serving certificate. */
export const API_SERVING_CERTIFICATE = "/etc/kubernetes/pki/apiserver.crt";
/** kubelet's kubeconfig, which is listed only while it embeds a certificate. A renewal points it at the rotated one. */
export const KUBELET_KUBECONFIG = "/etc/kubernetes/kubelet.conf";
/** If one of these expires, the host's API server or etcd member cannot serve, or kubelet does not start them. */
export const NEEDED_TO_SERVE: readonly string[] = [
    API_SERVING_CERTIFICATE,
    "/etc/kubernetes/pki/apiserver-etcd-client.crt",
    "/etc/kubernetes/pki/etcd/server.crt",
    "/etc/kubernetes/pki/etcd/peer.crt",
    "/var/lib/kubelet/pki/kubelet-client-current.pem",
    KUBELET_KUBECONFIG,
];
const KUBECONFIGS = ["admin", "super-admin", "controller-manager", "scheduler", "kubelet"].map(
    (name) => `/etc/kubernetes/${name}.conf`,
);
const BALANCER_CERTIFICATES: readonly string[] = [CERTIFICATE_FILES.endpoint, CERTIFICATE_FILES.frontProxyClient];
const KUBELET_SERVING_CERTIFICATE = "/var/lib/kubelet/pki/kubelet.crt";

/** Whether a file is one of these, in kubeadm's default certificate directory or in another one. */
export function isAmong(paths: readonly string[], path: string): boolean {
    return paths.some((each) => path.endsWith(each.replace("/etc/kubernetes/pki/", "/")));
}

/**
 * What renews a certificate, by its path or by the URL at which an API server presents it. Nothing renews a CA: only a
 * rotation replaces it.
 */
export function renewerOf(path: string, isUnmanaged = false): Renewer {
    if (path.endsWith("/ca.crt") || path.endsWith("/front-proxy-ca.crt")) return "not renewable";
    if (/\/kubelet-(client|server)-current\.pem$/.test(path)) return "kubelet";
    if (path === CLIENT_CERTIFICATE) return "pulumi up";
    const isManaged =
        isAmong(
            [...KUBEADM_CERTIFICATES, ...KUBECONFIGS, ...BALANCER_CERTIFICATES, KUBELET_SERVING_CERTIFICATE],
            path,
        ) || path.startsWith("https://");
    return isManaged && !isUnmanaged ? "quorate certs renew" : "unmanaged";
}

/** With fewer days left, quorate warns of the certificate at this path. */
export function warnDays(path: string): number {
    return renewerOf(path) === "not renewable" ? CA_WARN_DAYS : WARN_DAYS;
}

/** Whether `quorate certs renew` renews it. */
export function isRenewable({ path, isUnmanaged }: Pick<CertificateFacts, "path" | "isUnmanaged">): boolean {
    return isUnmanaged !== true && ["kubelet", "quorate certs renew"].includes(renewerOf(path));
}
