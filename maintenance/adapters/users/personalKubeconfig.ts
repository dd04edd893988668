import { stringify } from "yaml";
import type { ClusterInventory } from "../../../model/inventory";
import { RefusedError } from "../../base/errors";
import type { ClusterAccess } from "../kubernetes/client/kubeconfig";

/** A kubeconfig's entry for a cluster. */
export interface ClusterEntry {
    readonly name: string;
    readonly cluster: { readonly server: string };
}

const LOOPBACK = /^(localhost|127\.[\d.]+|\[::1\])$/;

/**
 * How another person reaches the cluster. The administrator's proxy, which may have a password, is left out. An address
 * on loopback, as in Kubespray's admin.conf or behind a tunnel, is replaced with the cluster's endpoint.
 * @throws RefusedError if the administrator's kubeconfig does not verify the server
 */
export function clusterEntry(
    { server, serverName, certificateAuthority, skipsVerification }: ClusterAccess,
    inventory: Pick<ClusterInventory, "clusterName" | "endpoint"> | undefined,
): ClusterEntry {
    if (skipsVerification || !server.startsWith("https:"))
        throw new RefusedError(
            "users add",
            ["your kubeconfig does not verify the API server, so the user's would send its token to any server"],
            "nothing was changed; pass --kubeconfig with an https:// server and the cluster's CA",
        );
    const { hostname } = new URL(server);
    const endpoint = LOOPBACK.test(hostname) ? inventory?.endpoint : undefined;
    const address =
        endpoint === undefined
            ? { server, ...(serverName && { "tls-server-name": serverName }) }
            : { server: `https://${endpoint.name ?? endpoint.address}:${endpoint.port}` };
    const authority = certificateAuthority && Buffer.from(certificateAuthority).toString("base64");
    return {
        name: inventory?.clusterName ?? hostname,
        cluster: { ...address, ...(authority && { "certificate-authority-data": authority }) },
    };
}

/** The text of a kubeconfig. Its user and context have the name `USER@CLUSTER`, so that it merges with others. */
export function personalKubeconfig(
    cluster: ClusterEntry,
    { user, token, namespace }: { readonly user: string; readonly token: string; readonly namespace?: string },
    isJson: boolean,
): string {
    const name = `${user}@${cluster.name}`;
    const config = {
        apiVersion: "v1",
        kind: "Config",
        clusters: [cluster],
        users: [{ name, user: { token } }],
        contexts: [{ name, context: { cluster: cluster.name, user: name, ...(namespace && { namespace }) } }],
        "current-context": name,
    };
    // kubectl reads YAML 1.1, in which a namespace such as `no` must be quoted.
    return isJson ? `${JSON.stringify(config, null, 2)}\n` : stringify(config, { compat: "yaml-1.1", lineWidth: 0 });
}
