import { type HostLayout, layoutOf } from "./hostLayout";

interface RecoveredHost {
    readonly name: string;
    /** The address that its API server advertises. */
    readonly address: string;
    readonly layout?: HostLayout | undefined;
}

/** A cluster after `quorate recover`. */
export interface Recovered {
    readonly survivor: RecoveredHost;
    readonly lost: readonly RecoveredHost[];
    /** The lost hosts that the recovery has taken out of rotation. */
    readonly drained: readonly string[];
    /** False if the file may lack load balancers, because it was written without the API. */
    readonly knowsBalancers: boolean;
}

const namesOf = (hosts: readonly RecoveredHost[]) => hosts.map(({ name }) => name).join(", ");

const reinstallHosts = ({ lost }: Recovered) =>
    `reinstall ${namesOf(lost)} or configure other hosts instead, and run \`pulumi up\``;

/**
 * Advice whose command depends on the tool that created the cluster. Each remedy is a clause in the imperative, which a message
 * includes as it is. These are for clusters that quorate has created.
 */
export const QUORATE_REMEDIES = {
    /** @param edit a change to a key that both a stack and a cluster file have */
    editKey: (edit: string) => `${edit} and run \`pulumi up\``,
    /** It ends with the lines, indented so that they can be pasted. @param lines a key of a stack and a cluster file, as YAML */
    setKey: (lines: readonly string[]) =>
        ["set this under `quorate:cluster` in the stack's file, and run `pulumi up`:", ...lines].join("\n    "),
    removeHook: "remove endpoint.balancerHook and run `pulumi up`",
    addBalancer: "add a second one",
    removeHost: "remove it from the configuration with `pulumi up`",
    replaceLostHosts: "replace lost hosts first with `quorate recover` (if quorum is lost) and `pulumi up`",
    /** For a host whose etcd member is healthy. */
    retireHost: "remove the host from `hosts` and run `pulumi up`, which also drains and resets it",
    /** For a host whose etcd member is lost with it. */
    replaceHost: (_host: string) => "replace it in `hosts` and run `pulumi up`",
    /** For a lost host whose etcd member has already been removed, as by a recovery. */
    dropLostHost: "replace it in `hosts` and run `pulumi up`",
    /** How to replace control planes after a recovery. It may end with numbered steps, each on its own lines. */
    replaceLostControlPlanes: (recovered: Recovered) =>
        `move ${recovered.survivor.name} to the top of \`hosts\`, ${reinstallHosts(recovered)}`,
    /** The same, if not all of the lost hosts are control planes. */
    replaceLostMembers: reinstallHosts,
    updateNodeProxies: "run `pulumi up`",
    rejoinHost: "update its hostKey and run `pulumi up`",
    registerNode:
        "run `systemctl restart kubelet` on the host, then `quorate reconcile`; a new host joins with `pulumi up`",
    resyncNode: "run `quorate reconcile`",
    findEdits: "check for edited files with `quorate diff`",
    restoreSysctls: "run `quorate reconcile`",
    restoreDns: "run `quorate diff`, then `quorate reconcile`",
    checkCorefile: "check its Corefile with `quorate diff`",
    installCni: "install your CNI plugin (network.mode is none)",
    /** A noun phrase instead of a clause: where registries are configured. */
    registrySettings: "`registries` in the stack",
    extendTokens: "set `security.extendTokenExpiration: true`, run `pulumi up`",
    allowPrivileged: (namespace: string) =>
        `add ${namespace} to \`security.privilegedNamespaces\`, and run \`pulumi up\``,
    updateAddons: "run `quorate upgrade`",
    avoidAddonVersion: "declare another version",
    getKubeconfig: "`quorate kubeconfig` prints the cluster's",
    renewKubeconfig: "run `pulumi up` to issue a new one, and `quorate kubeconfig --merge` for kubectl",
    /** What the operator does between the two commands of a rotation of the CAs. */
    fetchRotatedKeys: (generation: number | undefined) =>
        `set \`security.keyGeneration: ${generation}\`, run \`pulumi up\` in the cluster's stack and then in those that use its kubeconfig, and run \`quorate kubeconfig --merge\` for kubectl`,
    declareNode: "add it to the configuration and run `pulumi up`",
    keepShutdownDelay: "`quorate reconcile` restores it",
    renewEtcdCertificates: "run `quorate certs renew`",
    installSnapshots: "run pulumi up",
    finishJoin: "run `pulumi up` to finish the join",
    promoteMember: (host: string) => `run \`pulumi up\`, or \`quorate etcd promote ${host}\``,
    /** Only the command, without a verb. */
    removeMember: (id: string) => `\`quorate etcd remove ${id}\``,
    replaceMember: (host: string, isCorrupt = false) =>
        `run \`quorate etcd replace ${host}${isCorrupt ? " --even-healthy" : ""}\``,
    recoverQuorum: "run `quorate recover`",
    recoverDamaged: "run `quorate recover --gone HOST`",
    restoreElsewhere: (cluster: string) => `run \`quorate restore NAME --from-cluster ${cluster}\``,
};

/** Each installer must provide every remedy. */
export type Remedies = Readonly<typeof QUORATE_REMEDIES>;

/** Lines to paste into a shell, so without backquotes. The CLI knows its own commands by this indentation. */
const commands = (...lines: readonly string[]) => lines.map((line) => `\n       ${line}`).join("");

/** What follows a recovery on another installer's cluster. */
function replacementSteps({ lost, drained, knowsBalancers }: Recovered, ...steps: readonly string[]): string {
    const balancers = knowsBalancers ? "" : ", with --balancer HOST for each load balancer that is not a node";
    const undrain = commands(...drained.map((host) => `quorate undrain ${host}`));
    const all = [
        `Keep ${namesOf(lost)} off until reinstalled. With their old disks, lost members can form the old cluster again.`,
        ...steps,
        `Give the load balancers any new address. Then run \`quorate discover --save FILE\`${balancers}.`,
        ...(undrain ? [`Return each host that has kept its name to rotation:${undrain}`] : []),
        "Run `quorate status`.",
    ];
    return ["replace the lost hosts:", ...all.map((step, index) => `  ${index + 1}. ${step}`)].join("\n");
}

/** Without `--node-name`, a host would join under its hostname. */
function joinSteps({ survivor, lost }: Recovered): string[] {
    const { encryptionFile } = layoutOf(survivor);
    const options = ({ name, address, layout }: RecoveredHost) => {
        const { apiPort } = layoutOf({ layout });
        const port = apiPort === layoutOf({}).apiPort ? "" : ` --apiserver-bind-port ${apiPort}`;
        return `--node-name ${name} --apiserver-advertise-address ${address}${port}`;
    };
    const kubectl = "kubectl --kubeconfig /etc/kubernetes/admin.conf";
    const files = `any ${encryptionFile === undefined ? "" : "other "}file that you have added for the API server`;
    return [
        `On ${survivor.name}, as root, print a join command for each new host:${commands(
            // A load balancer needs a few health checks before it sends requests to the survivor again.
            `until ${kubectl} get nodes; do sleep 2; done`,
            `${kubectl} delete node --ignore-not-found ${lost.map(({ name }) => name).join(" ")}`,
            'join=$(kubeadm token create --print-join-command --certificate-key "$(kubeadm init phase upload-certs --upload-certs | tail -n 1)")',
            ...lost.map((host) => `echo "$join ${options(host)}"`),
        )}`,
        `From ${survivor.name}, copy ${encryptionFile === undefined ? "" : `${encryptionFile} and `}${files} to the same path on each new host. Run its join command there, on one host at a time, with its new name or address if that has changed. A dual-stack node first needs --node-ip in /etc/default/kubelet.`,
    ];
}

/** For clusters that kubeadm has created. */
export const KUBEADM_REMEDIES: Remedies = {
    editKey: (edit) => `${edit} in the cluster file`,
    setKey: (lines) => ["set this in the cluster file:", ...lines].join("\n"),
    removeHook: "remove balancers.balancerHook in the cluster file",
    addBalancer: "add a second one, and pass it to `quorate discover` with --balancer",
    removeHost: "remove it from the cluster and from the cluster file",
    replaceLostHosts:
        "replace lost hosts first with `quorate recover` (if quorum is lost) and kubeadm, and update the cluster file",
    retireHost:
        "drain its node, run `kubeadm reset` on the host, which also removes the member, and update the cluster file",
    replaceHost: (host) => `run \`quorate etcd remove ${host}\`, delete its Node, and join a new host with kubeadm`,
    dropLostHost: "delete its Node if it has one, and update the cluster file with `quorate discover --save FILE`",
    replaceLostControlPlanes: (recovered) => replacementSteps(recovered, ...joinSteps(recovered)),
    replaceLostMembers: (recovered) =>
        replacementSteps(
            recovered,
            "Add one new member at a time with `etcdctl member add`, and start etcd on its host.",
        ),
    updateNodeProxies: "list every control plane in the proxy's configuration on these nodes, and reload it",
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
    fetchRotatedKeys: () =>
        "copy /etc/kubernetes/admin.conf from a control plane, and update the cluster file with `quorate discover`",
    declareNode: "run `quorate discover --save FILE`",
    keepShutdownDelay:
        "`quorate upgrade` keeps these edits; if you run `kubeadm upgrade` yourself, also add the flags to apiServer.extraArgs in the ConfigMap kubeadm-config, and the grace period to its --patches",
    renewEtcdCertificates:
        "renew them with the CA that signed them (`kubeadm certs renew` on a host that has its key), then restart one member at a time",
    installSnapshots: "check that bash and coreutils are installed",
    finishJoin: "start etcd on its host to finish the join",
    promoteMember: (host) => `run \`quorate etcd promote ${host}\``,
    removeMember: QUORATE_REMEDIES.removeMember,
    replaceMember: QUORATE_REMEDIES.replaceMember,
    recoverQuorum: QUORATE_REMEDIES.recoverQuorum,
    recoverDamaged: QUORATE_REMEDIES.recoverDamaged,
    restoreElsewhere: () => "restore a downloaded snapshot as the disaster recovery guide at etcd.io describes",
};

const rerunKubespray = (recovered: Recovered) =>
    replacementSteps(
        recovered,
        "Delete their Nodes with `kubectl delete node`.",
        `In Kubespray's inventory, list ${recovered.survivor.name} first in the groups etcd and kube_control_plane, and replace the lost hosts. Then run:${commands(
            "ansible-playbook -i INVENTORY --become cluster.yml --limit etcd,kube_control_plane -e ignore_assert_errors=yes -e etcd_retries=10",
        )}`,
        `Give the proxy on every worker the new API servers:${commands("ansible-playbook -i INVENTORY --become cluster.yml")}`,
    );

/** For clusters that Kubespray has created. */
export const KUBESPRAY_REMEDIES: Remedies = {
    ...KUBEADM_REMEDIES,
    removeHost: "remove it with Kubespray's remove-node.yml and from the cluster file",
    replaceLostHosts:
        "replace lost hosts first with `quorate recover` (if quorum is lost) and Kubespray, and update the cluster file",
    retireHost: "remove the host with Kubespray's remove-node.yml and from the cluster file",
    replaceHost: (host) =>
        `run \`quorate etcd remove ${host}\`, delete its Node, and add a new host with Kubespray's cluster.yml`,
    dropLostHost: `remove it from Kubespray's inventory, ${KUBEADM_REMEDIES.dropLostHost}`,
    replaceLostControlPlanes: rerunKubespray,
    replaceLostMembers: rerunKubespray,
    updateNodeProxies: "run Kubespray's cluster.yml without --limit",
    rejoinHost: "run Kubespray's cluster.yml",
    registerNode: "run `systemctl restart kubelet` on the host; a new host joins with Kubespray's cluster.yml",
    restoreDns: "run Kubespray's cluster.yml",
    updateAddons: "run Kubespray's upgrade-cluster.yml",
    keepShutdownDelay:
        "Kubespray rewrites the file, so also add the flags to kube_kubeadm_apiserver_extra_args in its inventory, and the grace period to kubeadm_patches",
    renewEtcdCertificates: "renew them with Kubespray's cluster.yml and `-e force_etcd_cert_refresh=true`",
};
