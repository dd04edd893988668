import type { HostLayout } from "../model/hostLayout";

/** What a script may assume about a host. This is the part of a distribution that `pulumi up` shares with the CLI. */
export interface HostProfile {
    /** The API server listens on loopback. Otherwise it may be bound to the host's address. */
    readonly hasLoopbackApi: boolean;
    /** The client certificate for /readyz, without its extension; empty for an anonymous request. */
    readonly readyzClient: string;
    /** The HTTP statuses of /readyz that mean ready. A refusal of an anonymous request counts. */
    readonly readyStatuses: readonly string[];
    /** etcdctl is installed. Otherwise a script has to find it. */
    readonly hasEtcdctl: boolean;
    /** quorate has set the etcd member up, as the cluster's topology says. Otherwise the layout says how it runs. */
    readonly hasManagedMember: boolean;
    /** quorate can renew every certificate. Otherwise kubeadm renews those that it owns. */
    readonly hasManagedPki: boolean;
    /** kubelet's serving certificate is self-signed, or approved by others. No renewal replaces it. */
    readonly keepsServingCertificate: boolean;
    /** quorate writes the encryption file. Otherwise a restore verifies that Secrets can be read. */
    readonly hasManagedEncryption: boolean;
    /** Kubernetes may come from packages, which an update must skip, and every hold is the operator's. */
    readonly hasClusterPackages: boolean;
}

const MANAGED: HostProfile = {
    hasLoopbackApi: true,
    readyzClient: "",
    readyStatuses: ["200", "401", "403"],
    hasEtcdctl: true,
    hasManagedMember: true,
    hasManagedPki: true,
    keepsServingCertificate: false,
    hasManagedEncryption: true,
    hasClusterPackages: false,
};

/** Only the hosts of a cluster file have a layout. */
export function profileOf({ layout }: { readonly layout?: HostLayout | undefined } = {}): HostProfile {
    if (layout === undefined) return MANAGED;
    return {
        hasLoopbackApi: false,
        // Anonymous requests may be refused, and any authenticated client may read /readyz.
        readyzClient: `${layout.pkiDirectory}/apiserver-kubelet-client`,
        readyStatuses: ["200"],
        hasEtcdctl: false,
        hasManagedMember: false,
        hasManagedPki: false,
        keepsServingCertificate: true,
        hasManagedEncryption: false,
        hasClusterPackages: true,
    };
}
