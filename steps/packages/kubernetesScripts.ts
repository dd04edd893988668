import { loadScript } from "../hostScript";
import { maintenanceScript } from "../maintenanceScript";

const CACHE = "/var/cache/quorate-kubernetes";

/** What {@link kubernetesPackagesScript} does. */
export type PackagesVerb = "resolve" | "download" | "install-kubeadm" | "install-kubelet" | "roll-back";

/** Where `resolve` and `download` put the new kubeadm. @param version such as `v1.36.3` */
export function unpackedKubeadm(version: string): string {
    return `${CACHE}/resolved/${version}/kubeadm`;
}

/** The path of the new kubelet, which is unpacked next to the new kubeadm. */
export function unpackedKubelet(version: string): string {
    return `${CACHE}/resolved/${version}/kubelet`;
}

/**
 * `resolve` and `download` print lines of `source FILE`, `package NAME INSTALLED TARGET` and `warning TEXT`. If they refuse, they print
 * `refused REASON` and `advice TEXT`, and exit with 0.
 */
export function kubernetesPackagesScript(verb: PackagesVerb | `clean-${string}`, version: string): string {
    const settings = { verb, version: version.replace(/^v/, ""), cache: CACHE, unpacked: unpackedKubeadm(version) };
    return maintenanceScript("kubernetes-packages", settings, loadScript(__dirname, "kubernetes.sh"));
}
