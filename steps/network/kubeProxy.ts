import { hash } from "node:crypto";
import { hasKubeProxy, hasKubeProxyFields } from "../../model/cluster/kubeProxy";
import type { ClusterConfig } from "../../model/clusterConfig";
import { SETTINGS_DIRECTORY } from "../controlPlane/componentFiles";
import { KUBE_PROXY_BASE } from "../controlPlane/kubeadmConfig";
import type { ShellSettings } from "../hostScript";
import { yamlDocuments } from "../yaml";

/** The fields of kubeadm's objects that `kubeProxy.extraConfig` has changed. It holds only a configuration that has worked. */
export const KUBE_PROXY_MANIFEST = `${SETTINGS_DIRECTORY}/kube-proxy-config.yaml`;

/** kube-proxy's configuration file: the base, what kubeadm adds to it, and `kubeProxy.extraConfig`. */
function configurationFile({ kubeProxy, network }: ClusterConfig): string {
    const extra = kubeProxy?.extraConfig ?? {};
    const section = (name: string) => extra[name] as object | null | undefined;
    return yamlDocuments([
        {
            ...KUBE_PROXY_BASE,
            clusterCIDR: network.pods.toString(),
            ...extra,
            clientConnection: { kubeconfig: "/var/lib/kube-proxy/kubeconfig.conf", ...section("clientConnection") },
            conntrack: { ...KUBE_PROXY_BASE.conntrack, ...section("conntrack") },
        },
    ]);
}

/** The SHA-256 of kube-proxy's configuration file. */
export function kubeProxyDigest(config: ClusterConfig): string {
    return hash("sha256", configurationFile(config));
}

/** What kubeProxy.sh reads. */
export function kubeProxySettings(config: ClusterConfig): ShellSettings {
    const metadata = { name: "kube-proxy", namespace: "kube-system" };
    const file = configurationFile(config);
    const digest = hash("sha256", file);
    const template = { metadata: { annotations: { "quorate.dev/config": digest } } };
    return {
        has_kube_proxy: hasKubeProxy(config),
        has_kube_proxy_fields: hasKubeProxyFields(config),
        kube_proxy_manifest: KUBE_PROXY_MANIFEST,
        kube_proxy_digest: digest,
        kube_proxy_objects: yamlDocuments([
            { apiVersion: "v1", kind: "ConfigMap", metadata, data: { "config.conf": file } },
            { apiVersion: "apps/v1", kind: "DaemonSet", metadata, spec: { template } },
        ]),
    };
}
