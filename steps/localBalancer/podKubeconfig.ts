import { stringify } from "yaml";
import type { ClusterConfig } from "../../model/clusterConfig";
import { LOOPBACK } from "./localBalancerConfig";

/** An API server's entry in a kubeconfig. */
export interface Server {
    readonly server: string;
    /** The name to verify, if the certificate does not contain the address. */
    readonly "tls-server-name"?: string;
}

/**
 * The node-local load balancer as a server. No certificate contains 127.0.0.1, so it uses a name that kubeadm gives
 * every API server (GetAPIServerAltNames).
 */
export function localServer({ endpoint }: ClusterConfig): Required<Server> {
    return { server: `https://${LOOPBACK}:${endpoint.localBalancerPort}`, "tls-server-name": "kubernetes" };
}

/**
 * A kubeconfig that uses a pod's service account. Except for the server, it is kubeadm's for kube-proxy
 * (phases/addons/proxy/manifests.go).
 */
export function podKubeconfig(server: Server): string {
    const account = "/var/run/secrets/kubernetes.io/serviceaccount";
    const name = "default";
    return stringify({
        apiVersion: "v1",
        kind: "Config",
        clusters: [{ name, cluster: { "certificate-authority": `${account}/ca.crt`, ...server } }],
        contexts: [{ name, context: { cluster: name, namespace: name, user: name } }],
        "current-context": name,
        users: [{ name, user: { tokenFile: `${account}/token` } }],
    });
}
