/**
 * Advice whose command depends on the tool that created the cluster. Each remedy is a clause in the imperative, which a message
 * includes as it is. These are for clusters that quorate has created.
 */
export const QUORATE_REMEDIES = {
    /** @param edit a change to a key that both a stack and a cluster file have */
    editKey: (edit: string) => `${edit} and run \`pulumi up\``,
    removeHook: "remove endpoint.balancerHook and run `pulumi up`",
    addBalancer: "add a second one",
    removeHost: "remove it from the configuration with `pulumi up`",
    replaceLostHosts: "replace lost hosts first with `quorate recover` (if quorum is lost) and `pulumi up`",
    rejoinHost: "update its hostKey and run `pulumi up`",
    registerNode:
        "run `systemctl restart kubelet` on the host, then `quorate reconcile`; a new host joins with `pulumi up`",
    resyncNode: "run `quorate reconcile`",
    findEdits: "check for edited files with `quorate diff`",
    restoreSysctls: "run `quorate reconcile`",
    restoreDns: "run `quorate diff`, then `quorate reconcile`",
    checkCorefile: "check its Corefile with `quorate diff`",
    installCni: "install your CNI plugin (network.mode is none)",
    /** A noun: where registries are configured. */
    registrySettings: "`registries` in the stack",
    extendTokens: "set `security.extendTokenExpiration: true`, run `pulumi up`",
    allowPrivileged: (namespace: string) =>
        `add ${namespace} to \`security.privilegedNamespaces\`, and run \`pulumi up\``,
    updateAddons: "run `quorate upgrade`",
    avoidAddonVersion: "declare another version",
    getKubeconfig: "`quorate kubeconfig` prints the cluster's",
    renewKubeconfig: "run `pulumi up` to issue a new one",
    keepShutdownDelay: "`quorate reconcile` restores it",
    renewEtcdCertificates: "run `quorate certs renew`",
    installSnapshots: "run pulumi up",
    finishJoin: "run `pulumi up` to finish the join",
    promoteMember: (host: string, _id: string) => `run \`pulumi up\`, or \`quorate etcd promote ${host}\``,
    /** Only the command. */
    removeMember: (id: string) => `\`quorate etcd remove ${id}\``,
    replaceMember: (host: string, isCorrupt = false) =>
        `run \`quorate etcd replace ${host}${isCorrupt ? " --even-healthy" : ""}\``,
    recoverQuorum: "run `quorate recover`",
    recoverDamaged: "run `quorate recover --gone HOST`",
    restoreElsewhere: (cluster: string) => `run \`quorate restore NAME --from-cluster ${cluster}\``,
};

/** Each installer must provide every remedy. */
export type Remedies = Readonly<typeof QUORATE_REMEDIES>;

const ETCD_RECOVERY = "follow the disaster recovery guide at etcd.io";

/** For clusters that kubeadm has created. */
export const KUBEADM_REMEDIES: Remedies = {
    editKey: (edit) => `${edit} in the cluster file`,
    removeHook: "remove balancers.balancerHook in the cluster file",
    addBalancer: "add a second one, and pass it to `quorate discover` with --balancer",
    removeHost: "remove it from the cluster and from the cluster file",
    replaceLostHosts: "replace lost hosts first with kubeadm, and update the cluster file",
    rejoinHost: "join it again with kubeadm",
    registerNode: "run `systemctl restart kubelet` on the host; a new host joins with `kubeadm join`",
    resyncNode: "run `systemctl restart kubelet` on it",
    findEdits: "check its configuration for recent edits",
    restoreSysctls: "set each to 1 in /etc/sysctl.d, and run `sysctl --system` on the host",
    restoreDns: "reapply the manifests of CoreDNS; `kubeadm init phase addon coredns --config FILE` applies kubeadm's",
    checkCorefile: "check its Corefile with `kubectl -n kube-system get configmap coredns -o yaml`",
    installCni: "install your CNI plugin",
    registrySettings: "the container runtime's registry settings",
    extendTokens: "set `--service-account-extend-token-expiration=true` on the API servers",
    allowPrivileged: (namespace) => `label ${namespace} with \`pod-security.kubernetes.io/enforce=privileged\``,
    updateAddons: "run `kubeadm upgrade apply` with the running version",
    avoidAddonVersion: "exclude the add-on with the label app.kubernetes.io/managed-by",
    getKubeconfig: "copy /etc/kubernetes/admin.conf from a control plane",
    renewKubeconfig: "copy /etc/kubernetes/admin.conf from a control plane",
    keepShutdownDelay:
        "`kubeadm upgrade` rewrites the file, so also add the flags to apiServer.extraArgs in the ConfigMap kubeadm-config, and the grace period to a kubeadm patch",
    renewEtcdCertificates:
        "renew them with the CA that signed them (`kubeadm certs renew` on a host that has its key), then restart one member at a time",
    installSnapshots: "check that bash and coreutils are installed",
    finishJoin: "start etcd on its host to finish the join",
    promoteMember: (_host, id) => `run \`etcdctl member promote ${id}\``,
    removeMember: (id) => `\`etcdctl member remove ${id}\``,
    replaceMember: (host) => `replace the member of ${host} with \`etcdctl member\` and kubeadm`,
    recoverQuorum: ETCD_RECOVERY,
    recoverDamaged: ETCD_RECOVERY,
    restoreElsewhere: () => "restore a downloaded snapshot as the disaster recovery guide at etcd.io describes",
};

const RECOVERY_PLAYBOOK = "run Kubespray's recover-control-plane.yml";

/** For clusters that Kubespray has created. */
export const KUBESPRAY_REMEDIES: Remedies = {
    ...KUBEADM_REMEDIES,
    removeHost: "remove it with Kubespray's remove-node.yml and from the cluster file",
    replaceLostHosts:
        "replace lost hosts first with Kubespray's recover-control-plane.yml, and update the cluster file",
    rejoinHost: "run Kubespray's cluster.yml",
    registerNode: "run `systemctl restart kubelet` on the host; a new host joins with Kubespray's cluster.yml",
    restoreDns: "run Kubespray's cluster.yml",
    updateAddons: "run Kubespray's upgrade-cluster.yml",
    keepShutdownDelay:
        "Kubespray rewrites the file, so also add the flags to kube_kubeadm_apiserver_extra_args in its inventory, and the grace period to kubeadm_patches",
    renewEtcdCertificates: "renew them with Kubespray's cluster.yml and `-e force_etcd_cert_refresh=true`",
    replaceMember: (host) => `replace the member of ${host} with Kubespray's remove-node.yml and cluster.yml`,
    recoverQuorum: RECOVERY_PLAYBOOK,
    recoverDamaged: RECOVERY_PLAYBOOK,
};
