import { Duration } from "../../model/duration";
import { CERTIFICATE_FILES } from "../../steps/loadBalancer/behindPound";
import type { Report } from "./report";

/** A certificate and its last moment. */
export interface CertificateFacts {
    /** File on the host; for a kubeconfig, the client certificate inside it. */
    readonly path: string;
    readonly notAfter: Date;
    /** Of the certificate that ends first; no two of one authority have the same. */
    readonly serial: string;
    /** On another installer's host: a renewal leaves it alone, whatever its name. */
    readonly isUnmanaged?: boolean | undefined;
}

/** With fewer days left people are warned (TRAPS 52: kubeadm's live for a year, and a forgotten one takes the cluster with it). */
export const WARN_DAYS = 30;
/** With fewer it is a problem: a weekend and a holiday later nothing works any more. */
export const LAST_DAYS = 7;

/** Whole days until a certificate ends, rounded down; negative once it has ended. */
export function daysLeft({ notAfter }: Pick<CertificateFacts, "notAfter">, now: Date): number {
    return Math.floor((notAfter.getTime() - now.getTime()) / Duration.days(1).milliseconds);
}

/** Whether one that `quorate certs renew` makes anew has ended by then. */
export function endsBy(certificates: readonly CertificateFacts[], moment: Date): boolean {
    return certificates.some((each) => isRenewable(each) && each.notAfter.getTime() <= moment.getTime());
}

/** By host, what is on it, or why it could not be asked. */
export type HostCertificates = Readonly<Record<string, readonly CertificateFacts[] | string>>;

/** What hosts tell of their certificates. */
export interface CertificateReadings {
    /** Every Kubernetes and etcd certificate that is there; an empty list where nothing is installed. */
    onHost(host: string): Promise<readonly CertificateFacts[]>;
}

/** Makes them anew. */
export interface CertificateChanges {
    /**
     * Leaves a new client certificate for a node's kubelet beside the one in use; its key never leaves the host. The cluster signs it,
     * and a control plane its own, with no API; a host of etcd alone needs none. A load balancer that ends TLS gets its own two in the same
     * way, signed by a control plane. To be done first: all that can refuse a renewal does so here, and nothing has changed yet.
     * @throws when nobody signs it, or a host with servers has not the keys of their authorities
     */
    prepare(host: string): Promise<void>;
    /** Gives kubelet what was prepared. It is restarted where it runs, and has to prove itself with it. */
    renewKubelet(host: string, report?: Report): Promise<void>;
    /** Gives a load balancer what was prepared. Its connections break: to be called while another one has the virtual address. */
    renewBalancer(host: string, report?: Report): Promise<void>;
    /**
     * Renews all that kubeadm has made for the servers of a host. On a control plane, whose API server and kubelet are stopped, it ends the
     * etcd member, if there is one, which begins anew with kubelet; a member on a host of its own begins anew at once.
     */
    renewServers(host: string, report?: Report): Promise<void>;
    /**
     * Stops the servers of a host, kubelet's included, renews all of its certificates and starts them again; pods go on. For
     * where no API answers meanwhile: it needs none, and the host does it to its end alone. One that is under way is joined.
     * @throws when it failed, or the API server does not become ready
     */
    renewInPlace(host: string, report?: Report): Promise<void>;
}

/** Certificates of the cluster's hosts. */
export interface CertificateControl extends CertificateReadings, CertificateChanges {}

/** Under this name the operator's own kubeconfig stands among the hosts, with the certificate that it shows to the cluster. */
export const KUBECONFIG = "(kubeconfig)";
export const CLIENT_CERTIFICATE = "client certificate";
/** The same in the kubeconfig of another installer's cluster, where no stack renews it. */
export const USER_CERTIFICATE = "user certificate";

/** Who sees to it that a certificate does not end. */
export type Renewer = "kubelet" | "quorate certs renew" | "pulumi up" | "whoever made it" | "nobody";

/** What kubeadm renews (kubernetes.io/docs/reference/setup-tools/kubeadm/kubeadm-certs), and kubelet's own beside it. */
const RENEWED = [
    ...["apiserver", "apiserver-etcd-client", "apiserver-kubelet-client", "front-proxy-client"],
    ...["etcd/server", "etcd/peer", "etcd/healthcheck-client"],
].map((name) => `/etc/kubernetes/pki/${name}.crt`);
/** What an API server shows to its clients. */
export const SHOWN_BY_API = "/etc/kubernetes/pki/apiserver.crt";
/** Without one of them a host's API server or etcd member serves nobody, or kubelet does not start them. */
export const NEEDED_TO_SERVE: readonly string[] = [
    SHOWN_BY_API,
    "/etc/kubernetes/pki/apiserver-etcd-client.crt",
    "/etc/kubernetes/pki/etcd/server.crt",
    "/etc/kubernetes/pki/etcd/peer.crt",
    "/var/lib/kubelet/pki/kubelet-client-current.pem",
];
const KUBECONFIGS = ["admin", "super-admin", "controller-manager", "scheduler"].map(
    (name) => `/etc/kubernetes/${name}.conf`,
);
const OF_BALANCERS: readonly string[] = [CERTIFICATE_FILES.endpoint, CERTIFICATE_FILES.frontProxyClient];
const SERVED_BY_KUBELET = "/var/lib/kubelet/pki/kubelet.crt";

/** Whether a file is one of these, in kubeadm's default certificate directory or in another one. */
export function isAmong(paths: readonly string[], path: string): boolean {
    return paths.some((each) => path.endsWith(each.replace("/etc/kubernetes/pki/", "/")));
}

/** By its file, or by the address where an API server presents it. A CA signs all others: a new one is a new cluster to every client. */
export function renewerOf(path: string, isUnmanaged = false): Renewer {
    if (path.endsWith("/ca.crt") || path.endsWith("/front-proxy-ca.crt")) return "nobody";
    if (/\/kubelet-(client|server)-current\.pem$/.test(path)) return "kubelet";
    if (path === CLIENT_CERTIFICATE) return "pulumi up";
    const isOurs =
        isAmong([...RENEWED, ...KUBECONFIGS, ...OF_BALANCERS, SERVED_BY_KUBELET], path) || path.startsWith("https://");
    return isOurs && !isUnmanaged ? "quorate certs renew" : "whoever made it";
}

/** Whether `quorate certs renew` makes it anew. */
export function isRenewable({ path, isUnmanaged }: Pick<CertificateFacts, "path" | "isUnmanaged">): boolean {
    return isUnmanaged !== true && ["kubelet", "quorate certs renew"].includes(renewerOf(path));
}
