import type { ClusterConfig } from "../model/clusterConfig";
import { hostNetworks } from "../model/hosts";

type ProxyConfig = Pick<ClusterConfig, "endpoint" | "network" | "proxy">;

/**
 * The proxy variables for downloads, packages, containerd, and the static pods that kubeadm copies them into; empty
 * without a proxy. Cluster addresses bypass it: hosts, pods, Services, the endpoint and Service names. Host names are
 * not listed, because nothing connects to them, and each new host would restart every API server.
 */
export function proxyEnvironment({ endpoint, network, proxy }: ProxyConfig): readonly string[] {
    if (proxy.http === undefined && proxy.https === undefined) return [];
    const none = [
        "localhost",
        "127.0.0.1",
        ...hostNetworks({ network }),
        network.pods,
        network.services,
        ".svc",
        `.${network.domain}`,
        endpoint.address,
        ...proxy.none,
    ];
    return [
        ...(proxy.http === undefined ? [] : [`http_proxy=${proxy.http}`]),
        ...(proxy.https === undefined ? [] : [`https_proxy=${proxy.https}`]),
        `no_proxy=${[...new Set(none.map(String))].join(",")}`,
    ];
}

/** The proxy variables as a systemd drop-in. Without a proxy, the file is absent. */
export function proxyDropIn(unit: string, environment: readonly string[]) {
    if (environment.length === 0) return [];
    const lines = environment.map((variable) => `Environment="${variable}"\n`);
    return [{ path: proxyDropInPath(unit), mode: "0644", content: `[Service]\n${lines.join("")}` }];
}

export function proxyDropInPath(unit: string): string {
    return `/etc/systemd/system/${unit}.d/10-proxy.conf`;
}
