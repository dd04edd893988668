import { hash } from "node:crypto";
import {
    type ClusterConfig,
    type HostConfig,
    balancerHosts,
    etcdHosts,
    hostsWithRole,
} from "../../model/clusterConfig";
import { renderEtcdInstall, renderInstall } from "../release/installScript";
import { hasRegistries, renderRegistries } from "../containerRuntime/registries";
import { renderImages, renderRuntime } from "../containerRuntime/runtimeScript";
import {
    renderFinalize,
    renderBootstrap,
    renderIdentity,
    renderInitialise,
    renderMember,
    renderPki,
} from "../controlPlane/controlPlaneScripts";
import { renderEtcdBootstrap, renderEtcdIdentity, renderEtcdRollingUpdate } from "../etcd/etcdHostScripts";
import { renderEtcdWatchdog } from "../etcd/watchdogScript";
import { renderPrepare } from "../host/prepareScript";
import type { HostScript } from "../hostScript";
import { renderKernel } from "../kernel/kernelScript";
import { renderKubelet } from "../kubelet/kubeletScript";
import { renderMakeCertificates, renderTakeCertificates } from "../loadBalancer/balancerCertificates";
import { renderKubeletServer, renderLocalBalancer } from "../localBalancer/localBalancerScripts";
import { renderLoadBalancer } from "../loadBalancer/loadBalancerScript";
import { renderFirewall } from "../firewall/firewallScript";

/**
 * A digest of all steps on load balancers, control planes and etcd hosts, without secrets. It changes when any of them
 * does, but not for steps that only write to the API, such as labels.
 * @param first the control plane that holds the cluster's identity
 * @param kubeconfigEdition as passed to its step
 */
export function servingSteps(config: ClusterConfig, first: HostConfig, kubeconfigEdition: number): string {
    const steps: readonly HostScript[] = [
        ...balancerHosts(config).flatMap((host) => [renderPrepare(host, config), renderLoadBalancer(host, config)]),
        ...hostsWithRole(config, "control-plane").flatMap((host) => [
            renderPrepare(host, config),
            renderBootstrap(config, host),
            renderMember(config, host),
        ]),
        ...config.hosts.filter(({ role }) => role !== "worker").map((host) => renderFirewall(host, config)),
        renderInstall("control-plane", config),
        ...(hasRegistries(config) ? [renderRegistries(config)] : []),
        renderRuntime("control-plane", config),
        renderImages("control-plane", config),
        renderPki(config, first),
        ...(config.endpoint.kind === "pound"
            ? [renderMakeCertificates(config, kubeconfigEdition), renderTakeCertificates(config)]
            : []),
        renderIdentity(),
        renderInitialise(config, first, kubeconfigEdition),
        renderFinalize(config),
        renderKernel(config, first),
        renderKubelet(config, first),
        ...(config.etcd.topology === "external" ? etcdSteps(config) : []),
        ...(config.endpoint.localBalancer ? [renderLocalBalancer(first, config), renderKubeletServer(config)] : []),
    ];
    // Included because a kubelet restart would also disturb a drain.
    const pools = config.pools.flatMap(({ kubelet }) => kubelet ?? []);
    const runtimes = config.pools.flatMap(({ containerd }) => containerd ?? []);
    const nodes = config.pools
        .flatMap(({ packages, kernelModules, sysctls, kubeletExtraArgs }) => [
            packages,
            kernelModules,
            sysctls,
            kubeletExtraArgs,
        ])
        .filter((setting) => setting !== undefined);
    return hash("sha256", JSON.stringify([steps, pools, runtimes, nodes])).slice(0, 16);
}

function etcdSteps(config: ClusterConfig): readonly HostScript[] {
    return [
        renderEtcdIdentity(),
        renderEtcdWatchdog(config),
        ...etcdHosts(config).flatMap((host) => [
            renderPrepare(host, config),
            renderEtcdInstall(config, host),
            renderEtcdBootstrap(config, host),
            renderEtcdRollingUpdate(config, host),
        ]),
    ];
}
