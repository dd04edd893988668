import {
    type ClusterConfig,
    type HostConfig,
    type Role,
    hostsWithRole,
    parseClusterConfig,
} from "../../../model/clusterConfig";
import { ConfigError } from "../../../model/configError";
import { parseInventory } from "../../../model/inventory";
import { releaseProblems } from "../../../steps/artifacts/catalogue";
import { digestProblems } from "../../../steps/artifacts/digests";
import { renderInstall } from "../../../steps/release/installScript";
import { clusterInventory } from "../../../steps/cluster/inventory";
import { renderNodes } from "../../../steps/cluster/nodesScript";
import { renderVerify } from "../../../steps/cluster/verifyScript";
import { renderImages, renderRuntime } from "../../../steps/containerRuntime/runtimeScript";
import {
    renderBootstrap,
    renderInitialise,
    renderMember,
    renderPki,
} from "../../../steps/controlPlane/controlPlaneScripts";
import { renderEtcdBootstrap, renderEtcdRollingUpdate } from "../../../steps/etcd/etcdHostScripts";
import { renderAccept } from "../../../steps/host/acceptScript";
import { renderPrepare } from "../../../steps/host/prepareScript";
import { renderFirewall } from "../../../steps/firewall/firewallScript";
import type { HostScript } from "../../../steps/hostScript";
import { renderKernel } from "../../../steps/kernel/kernelScript";
import { renderApprover } from "../../../steps/kubelet/approverScript";
import { renderKubelet } from "../../../steps/kubelet/kubeletScript";
import { renderLoadBalancer } from "../../../steps/loadBalancer/loadBalancerScript";
import {
    renderEndLocalBalancer,
    renderFormerProxyServer,
    renderKubeletServer,
    renderLocalBalancer,
    renderProxyServer,
} from "../../../steps/localBalancer/localBalancerScripts";
import { renderAddons } from "../../../steps/network/addonsScript";
import { credentialsInput, renderSnapshots } from "../../../steps/snapshot/snapshotScripts";
import { renderWorkerJoin } from "../../../steps/workers/joinScript";
import { poolOf } from "../../../steps/workers/pools";

/** Parses a cluster's configuration as a preview does. @throws ConfigError */
export function previewCluster(input: unknown): ClusterConfig {
    const config = parseClusterConfig(input);
    const problems = [...releaseProblems(config), ...digestProblems(config)];
    if (problems.length > 0) throw new ConfigError("quorate:cluster", problems);
    return config;
}

type Render = (config: ClusterConfig) => HostScript;

const firstHost = (config: ClusterConfig, role: Role) => hostsWithRole(config, role)[0]!;
/** Renders nothing if no host has the role. */
const onRole = (config: ClusterConfig, role: Role, render: (host: HostConfig) => HostScript): HostScript =>
    hostsWithRole(config, role).slice(0, 1).map(render)[0] ?? { step: "none", body: "" };
const onEachRole = (name: string, render: (host: HostConfig, config: ClusterConfig) => HostScript) =>
    Object.fromEntries(
        (["load-balancer", "control-plane", "worker"] as const).map((role): [string, Render] => [
            `${name} of a ${role}`,
            (config) => onRole(config, role, (host) => render(host, config)),
        ]),
    );

/**
 * A key's texts are tried in only one cluster, on its first host. Steps that only other clusters have are rendered from
 * a variant of it, because each extra cluster would take as long again.
 */
const withPound = (config: ClusterConfig): ClusterConfig => ({
    ...config,
    endpoint: { ...config.endpoint, kind: "pound" },
});
const firstAs =
    (role: Role, render: (host: HostConfig, config: ClusterConfig) => HostScript): Render =>
    (config) => {
        const host = { ...config.hosts[0]!, role };
        return render(host, { ...config, hosts: [host, ...config.hosts.slice(1)] });
    };

/** Every step that contains configuration values, on one host of each role. */
export const CLUSTER_STEPS: Readonly<Record<string, Render>> = {
    ...onEachRole("acceptance", (host, config) => renderAccept(host, config, { founding: "0a" })),
    ...onEachRole("preparation", renderPrepare),
    ...onEachRole("firewall", renderFirewall),
    artifacts: (config) => renderInstall("control-plane", config),
    runtime: (config) => renderRuntime("control-plane", config, config.pools[0]),
    images: (config) => renderImages("control-plane", config),
    balancer: (config) => onRole(config, "load-balancer", (host) => renderLoadBalancer(host, config)),
    "balancer with Pound": firstAs("control-plane", (_, config) =>
        onRole(config, "load-balancer", (host) => renderLoadBalancer(host, withPound(config))),
    ),
    "local balancer": firstAs("control-plane", renderLocalBalancer),
    "kubelet's server": renderKubeletServer,
    "kube-proxy's server": renderProxyServer,
    "kube-proxy's former server": renderFormerProxyServer,
    "end of the local balancer": renderEndLocalBalancer,
    "founding of external etcd": firstAs("etcd", (host, config) => renderEtcdBootstrap(config, host)),
    "membership of external etcd": firstAs("etcd", (host, config) =>
        renderEtcdRollingUpdate({ ...config, etcd: { ...config.etcd, topology: "external" } }, host),
    ),
    pki: (config) => renderPki(config, firstHost(config, "control-plane")),
    founding: (config) => renderBootstrap(config, firstHost(config, "control-plane")),
    membership: (config) => renderMember(config, firstHost(config, "control-plane")),
    initialisation: (config) => renderInitialise(config, firstHost(config, "control-plane")),
    join: (config) =>
        renderWorkerJoin(config, firstHost(config, "worker"), poolOf(config, firstHost(config, "worker"))),
    addons: renderAddons,
    nodes: renderNodes,
    verification: renderVerify,
    kubelet: (config) => renderKubelet(config, firstHost(config, "worker")),
    ...onEachRole("kernel", (host, config) => renderKernel(config, host)),
    "kubelet of a control plane": (config) => renderKubelet(config, firstHost(config, "control-plane")),
    approver: (config) => renderApprover(config, firstHost(config, "control-plane")),
    snapshots: (config) => {
        const surroundings = { inventory: clusterInventory(config, "sha256:0a", "0a"), hasCredentials: true };
        return renderSnapshots(config, firstHost(config, "control-plane"), surroundings);
    },
    stores: (config) => {
        const secrets = Object.fromEntries(config.snapshots.stores.map(({ name }) => [name, "secret"]));
        const content = credentialsInput(config.snapshots, { stores: secrets });
        return { step: "none", files: [{ path: "stores.conf", mode: "0600", content }], body: "" };
    },
    // The CLI must accept whatever a preview accepts.
    inventory: (config) => {
        const content = JSON.stringify(parseInventory(clusterInventory(config, "sha256:0a")));
        return { step: "none", files: [{ path: "inventory.yaml", mode: "0600", content }], body: "" };
    },
};
