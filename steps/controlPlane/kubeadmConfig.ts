import { hasKubeProxy } from "../../model/cluster/kubeProxy";
import {
    type ClusterConfig,
    type HostConfig,
    type PoolConfig,
    balancerHosts,
    etcdHosts,
} from "../../model/clusterConfig";
import { PORTS } from "../../model/ports";
import { CONTROL_PLANE_ROLE } from "../../model/labels";
import { etcdImageTag } from "../artifacts/catalogue";
import { yamlDocuments } from "../yaml";
import {
    type Argument,
    PATCHES_DIRECTORY,
    apiServerArgs,
    controllerManagerArgs,
    etcdArgs,
    schedulerArgs,
} from "./componentArgs";

/** The KubeProxyConfiguration for kubeadm. Connection tracking limits and timeouts are left to the host's sysctls. */
export const KUBE_PROXY_BASE = {
    apiVersion: "kubeproxy.config.k8s.io/v1alpha1",
    kind: "KubeProxyConfiguration",
    mode: "nftables",
    conntrack: { maxPerCore: 0, min: 0, tcpEstablishedTimeout: "0s", tcpCloseWaitTimeout: "0s" },
} as const;

export const API_VERSION = "kubeadm.k8s.io/v1beta4";
export const CRI_SOCKET = "unix:///run/containerd/containerd.sock";
export const ENCRYPTION_ALGORITHM = "ECDSA-P256";
const CONTROL_PLANE_TAINT: Taint = { key: CONTROL_PLANE_ROLE, value: "", effect: "NoSchedule" };

type Taint = PoolConfig["taints"][number];

/** The control planes' taints, which keep ordinary pods away unless the configuration allows them. */
export function controlPlaneTaints(config: ClusterConfig): readonly Taint[] {
    return config.schedulePodsOnControlPlanes ? [] : [CONTROL_PLANE_TAINT];
}

/** A taint as kubelet and kubectl read it. */
export function taintText({ key, value, effect }: Taint): string {
    return `${key}=${value}:${effect}`;
}

/** Filled in on the host from the recorded list of initial members. */
export const INITIAL_CLUSTER = "@INITIAL_CLUSTER@";
/** Filled in on the host from the first control plane's secret, which is unique to each bootstrap (TRAPS 5). */
export const ETCD_TOKEN = "@ETCD_TOKEN@";
/** Filled in on the host at the moment of use. */
export const BOOTSTRAP_TOKEN = "@BOOTSTRAP_TOKEN@";

/** The API servers' certificate SANs, in addition to those that kubeadm adds for each host (TRAPS 54). */
export function certificateNames(config: ClusterConfig): readonly string[] {
    const { address, name, certificateNames: more } = config.endpoint;
    const balancers = balancerHosts(config).flatMap((host) => [host.name, host.address]);
    return [...new Set([address, ...(name === undefined ? [] : [name]), ...balancers, ...more])];
}

/**
 * The ClusterConfiguration, which kubeadm stores in the cluster and reads at every join and upgrade, so it names no
 * single host or member list. The endpoint is an IP address, because kubelet, kube-proxy and joining nodes take it from
 * here and must not need DNS.
 */
function clusterConfiguration(config: ClusterConfig, extraEtcdArgs: readonly Argument[]) {
    const { endpoint, network, versions } = config;
    return {
        apiVersion: API_VERSION,
        kind: "ClusterConfiguration",
        clusterName: config.name,
        kubernetesVersion: versions.kubernetes.toString(),
        controlPlaneEndpoint: `${endpoint.address}:${endpoint.port}`,
        encryptionAlgorithm: ENCRYPTION_ALGORITHM,
        networking: {
            podSubnet: network.pods.toString(),
            serviceSubnet: network.services.toString(),
            dnsDomain: network.domain,
        },
        apiServer: {
            certSANs: certificateNames(config),
            extraArgs: apiServerArgs(config),
            extraVolumes: [
                {
                    name: "quorate",
                    hostPath: "/etc/kubernetes/quorate",
                    mountPath: "/etc/kubernetes/quorate",
                    readOnly: true,
                },
                { name: "audit", hostPath: "/var/log/kubernetes/audit", mountPath: "/var/log/kubernetes/audit" },
            ],
        },
        controllerManager: { extraArgs: controllerManagerArgs(config) },
        scheduler: { extraArgs: schedulerArgs(config) },
        dns: { disabled: true },
        ...(!hasKubeProxy(config) && { proxy: { disabled: true } }),
        etcd:
            config.etcd.topology === "external"
                ? { external: externalEtcd(config) }
                : { local: { imageTag: etcdImageTag(versions), extraArgs: [...etcdArgs(config), ...extraEtcdArgs] } },
    };
}

/** kubeadm's settings for external etcd. Every API server gets all members as endpoints. */
function externalEtcd(config: ClusterConfig) {
    const pki = "/etc/kubernetes/pki";
    return {
        endpoints: etcdHosts(config).map(({ address }) => `https://${address}:${PORTS.etcdClient}`),
        caFile: `${pki}/etcd/ca.crt`,
        certFile: `${pki}/apiserver-etcd-client.crt`,
        keyFile: `${pki}/apiserver-etcd-client.key`,
    };
}

/** What kubeadm writes on a node when it joins, and again in an upgrade. */
export function kubeletConfiguration({ kubelet }: ClusterConfig): object {
    return {
        apiVersion: "kubelet.config.k8s.io/v1beta1",
        kind: "KubeletConfiguration",
        failCgroupV1: !kubelet.allowCgroupV1,
        failSwapOn: false,
        rotateCertificates: true,
        systemReserved: kubelet.systemReserved,
        kubeReserved: kubelet.kubeReserved,
        shutdownGracePeriod: kubelet.shutdownGracePeriod.toString(),
        shutdownGracePeriodCriticalPods: kubelet.shutdownGracePeriodCriticalPods.toString(),
    };
}

function nodeRegistration(host: HostConfig, taints: readonly Taint[]) {
    const registered = taints.map(taintText).join(",");
    return {
        name: host.name,
        criSocket: CRI_SOCKET,
        taints: [],
        kubeletExtraArgs: [
            { name: "node-ip", value: host.address },
            ...(registered === "" ? [] : [{ name: "register-with-taints", value: registered }]),
        ],
    };
}

function initConfiguration(config: ClusterConfig, host: HostConfig) {
    return {
        apiVersion: API_VERSION,
        kind: "InitConfiguration",
        localAPIEndpoint: { advertiseAddress: host.address, bindPort: PORTS.apiServer },
        nodeRegistration: nodeRegistration(host, controlPlaneTaints(config)),
        patches: { directory: PATCHES_DIRECTORY },
    };
}

interface InitExtras {
    readonly etcdArgs?: readonly Argument[];
    readonly bootstrapTokens?: readonly object[];
}

/** The configuration for rendering manifests after the bootstrap. Joins and upgrades read its uploaded form. */
export function renderClusterConfig(config: ClusterConfig, host: HostConfig, extras: InitExtras = {}): string {
    const { etcdArgs: moreEtcdArgs = [], ...init } = extras;
    return yamlDocuments([
        { ...initConfiguration(config, host), ...init },
        clusterConfiguration(config, moreEtcdArgs),
        kubeletConfiguration(config),
        ...(hasKubeProxy(config) ? [KUBE_PROXY_BASE] : []),
    ]);
}

/** The configuration for an initial control plane's first start. etcd bootstraps with all initial members at once. */
export function renderBootstrapConfig(config: ClusterConfig, host: HostConfig): string {
    const founding = [
        { name: "initial-cluster", value: INITIAL_CLUSTER },
        { name: "initial-cluster-state", value: "new" },
        { name: "initial-cluster-token", value: ETCD_TOKEN },
    ];
    return renderClusterConfig(config, host, { etcdArgs: founding });
}

/**
 * The configuration for the one-time upload to the cluster. It has an unused token, because kubeadm would otherwise
 * create and print one.
 */
export function renderInitialiseConfig(config: ClusterConfig, host: HostConfig): string {
    const token = { token: BOOTSTRAP_TOKEN, ttl: "1m0s", description: "founding of the cluster" };
    return renderClusterConfig(config, host, { bootstrapTokens: [token] });
}

/**
 * The configuration for a joining host. It discovers the cluster through a kubeconfig with a short-lived token, because
 * anonymous reads are off.
 */
export function renderJoinConfig(config: ClusterConfig, host: HostConfig, taints: readonly Taint[] = []): string {
    const controlPlane = host.role === "control-plane";
    const ownTaints = controlPlane ? controlPlaneTaints(config) : taints;
    const join = {
        apiVersion: API_VERSION,
        kind: "JoinConfiguration",
        discovery: { file: { kubeConfigPath: DISCOVERY_FILE }, tlsBootstrapToken: BOOTSTRAP_TOKEN },
        nodeRegistration: nodeRegistration(host, ownTaints),
        timeouts: { discovery: "5m0s", tlsBootstrap: "5m0s", etcdAPICall: "2m0s" },
        ...(controlPlane && {
            controlPlane: { localAPIEndpoint: { advertiseAddress: host.address, bindPort: PORTS.apiServer } },
            patches: { directory: PATCHES_DIRECTORY },
        }),
    };
    return yamlDocuments([join]);
}

/** Exists only in memory, during a join (secrets.sh). */
const DISCOVERY_FILE = "/run/quorate-private/discovery.conf";
