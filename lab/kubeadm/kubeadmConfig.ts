import { randomBytes } from "node:crypto";
import { stringify } from "yaml";
import type { ClusterConfig, HostConfig } from "../../model/clusterConfig";
import { etcdImageTag } from "../../steps/artifacts/catalogue";
import { flannelObjects } from "../../steps/network/flannel";

const API_VERSION = "kubeadm.k8s.io/v1beta4";

/** The secrets that `kubeadm init` and the joining hosts share. */
export interface JoinSecrets {
    readonly token: string;
    /** The key with which `--upload-certs` encrypts the certificates for further control planes; 64 hex digits. */
    readonly certificateKey: string;
}

/** A host under its node's name. `addresses` are those of a dual-stack node. */
export type JoiningNode = HostConfig & { readonly addresses?: readonly string[] };

/** Generates random secrets. */
export function newSecrets(): JoinSecrets {
    return {
        token: `${randomBytes(3).toString("hex")}.${randomBytes(8).toString("hex")}`,
        certificateKey: randomBytes(32).toString("hex"),
    };
}

/** Fields that replace or extend those of the cluster's, kubelet's and kube-proxy's configuration. */
export interface InitChanges {
    readonly cluster?: object;
    readonly kubelet?: object;
    readonly kubeProxy?: object;
}

/**
 * The preflight checks that lab hosts cannot pass: system verification refuses cgroup v1 whatever kubelet's settings
 * are, and a container may not see the kernel's configuration. Debian's etcd is older than kubeadm requires.
 */
const UNSATISFIABLE = ["SystemVerification", "ExternalEtcdVersion"];

/**
 * For `kubeadm init` on the first control plane: kubeadm's defaults, the addresses, the image tags that the hosts hold,
 * and what the lab's machine needs (cgroup v1, connection tracking that containers may not set).
 */
export function renderInit(
    config: ClusterConfig,
    host: JoiningNode,
    secrets: JoinSecrets,
    changes: InitChanges = {},
): string {
    const { versions, endpoint, network, kubelet } = config;
    return documents(
        {
            apiVersion: API_VERSION,
            kind: "InitConfiguration",
            bootstrapTokens: [{ token: secrets.token }],
            certificateKey: secrets.certificateKey,
            localAPIEndpoint: { advertiseAddress: host.address },
            nodeRegistration: nodeRegistration(host),
        },
        {
            apiVersion: API_VERSION,
            kind: "ClusterConfiguration",
            kubernetesVersion: versions.kubernetes.toString(),
            controlPlaneEndpoint: `${endpoint.address}:${endpoint.port}`,
            networking: { podSubnet: network.pods.toString() },
            dns: { imageTag: versions.coredns.toString() },
            etcd: { local: { imageTag: etcdImageTag(versions) } },
            ...changes.cluster,
        },
        {
            apiVersion: "kubelet.config.k8s.io/v1beta1",
            kind: "KubeletConfiguration",
            ...(kubelet.allowCgroupV1 && { failCgroupV1: false }),
            ...kubelet.extraConfig,
            ...changes.kubelet,
        },
        {
            apiVersion: "kubeproxy.config.k8s.io/v1alpha1",
            kind: "KubeProxyConfiguration",
            mode: "nftables",
            conntrack: { maxPerCore: 0, min: 0 },
            ...changes.kubeProxy,
        },
    );
}

/** For `kubeadm join` of one host. @param caHash `sha256:...`, as `kubeadm init` prints it */
export function renderJoin(config: ClusterConfig, host: JoiningNode, secrets: JoinSecrets, caHash: string): string {
    const { address, port } = config.endpoint;
    return documents({
        apiVersion: API_VERSION,
        kind: "JoinConfiguration",
        discovery: {
            bootstrapToken: {
                apiServerEndpoint: `${address}:${port}`,
                token: secrets.token,
                caCertHashes: [caHash],
            },
        },
        nodeRegistration: nodeRegistration(host),
        ...(host.role === "control-plane" && {
            controlPlane: {
                certificateKey: secrets.certificateKey,
                localAPIEndpoint: { advertiseAddress: host.address },
            },
        }),
    });
}

/** The CA's hash in the join command that `kubeadm init` prints. @throws Error when there is none */
export function caHashFrom(output: string): string {
    const hash = /sha256:[0-9a-f]{64}/.exec(output)?.[0];
    if (hash === undefined) throw new Error("kubeadm init printed no CA hash; expected a join command with sha256:...");
    return hash;
}

/** The manifest of the same flannel that quorate applies. */
export function podNetwork(config: ClusterConfig): string {
    return documents(...flannelObjects(config));
}

function nodeRegistration(host: JoiningNode) {
    return {
        name: host.name,
        criSocket: "unix:///run/containerd/containerd.sock",
        ignorePreflightErrors: UNSATISFIABLE,
        kubeletExtraArgs: [{ name: "node-ip", value: host.addresses?.join() ?? host.address }],
    };
}

/** The objects as one YAML text. */
export function documents(...items: readonly object[]): string {
    return items.map((item) => stringify(item, { lineWidth: 0, aliasDuplicateObjects: false })).join("---\n");
}
