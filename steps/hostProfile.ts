import type { HostLayout } from "../model/hostLayout";

/**
 * What a script may assume about a host. This is the part of a distribution that `pulumi up` shares with the CLI. Only
 * the hosts of a cluster file have a layout.
 */
export function profileOf({ layout }: { readonly layout?: HostLayout | undefined } = {}) {
    const isManaged = layout === undefined;
    return {
        /** The API server listens on loopback. Otherwise it may be bound to the host's address. */
        hasLoopbackApi: isManaged,
        /**
         * The client certificate for /readyz, without its extension; empty for an anonymous request. Another installer
         * may refuse those, and any authenticated client may read /readyz.
         */
        readyzClient: isManaged ? "" : `${layout.pkiDirectory}/apiserver-kubelet-client`,
        /** The HTTP statuses of /readyz that mean ready. A refusal of an anonymous request counts. */
        readyStatuses: isManaged ? ["200", "401", "403"] : ["200"],
        /** etcdctl is installed. Otherwise a script has to find it. */
        hasEtcdctl: isManaged,
        /** quorate has set the etcd member up, as the cluster's topology says. Otherwise the layout says how it runs. */
        hasManagedMember: isManaged,
        /** quorate can renew every certificate. Otherwise kubeadm renews those that it owns. */
        hasManagedPki: isManaged,
        /** kubelet's serving certificate is self-signed, or approved by others. No renewal replaces it. */
        keepsServingCertificate: !isManaged,
        /** quorate writes the encryption file. Otherwise a restore verifies that Secrets can be read. */
        hasManagedEncryption: isManaged,
        /** Kubernetes may come from packages, which an update must skip, and every hold is the operator's. */
        hasClusterPackages: !isManaged,
    };
}
