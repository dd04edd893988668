import type { ClusterConfig } from "../../model/clusterConfig";

/**
 * The administrator's kubeconfig for operators, which uses the endpoint's DNS name if there is one. The original on the
 * host keeps the IP address.
 */
export function operatorKubeconfig(original: string, { name, port }: ClusterConfig["endpoint"]): string {
    if (name === undefined) return original;
    return original.replace(/^( *server: ).*$/m, (_, key: string) => `${key}https://${name}:${port}`);
}
