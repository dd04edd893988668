import { ConfigError } from "../../model/configError";
import { Duration } from "../../model/duration";
import { type ClusterInventory, inventoryHosts } from "../../model/inventory";
import { keyHashes } from "../adapters/host/keyHashes";
import { type Dial, dialDirectly, proxyDial } from "../adapters/kubernetes/client/dial";
import { readKubeconfig, requireAuthority, type ClusterAccess } from "../adapters/kubernetes/client/kubeconfig";
import { connects, type Relays, withSshFallback } from "../adapters/kubernetes/client/sshFallback";
import type { StackOutputs } from "../adapters/pulumi/stackOutputs";
import type { Tunnels } from "../adapters/ssh/remote";
import { proxyFor } from "../adapters/webhook/proxyFor";
import { distributionOf } from "../ports/distributions/distribution";
import { kubeconfigSource, userKubeconfig } from "./clusterSource";
import type { ClusterOptions } from "./options/commonOptions";

/**
 * The API access for the cluster that the outputs describe.
 * @param tunnels for addresses that this machine cannot reach directly
 * @throws ConfigError if there is no kubeconfig, or it is for another cluster, whose nodes may have the same names
 */
export function accessTo(
    outputs: StackOutputs,
    options: ClusterOptions,
    environment: NodeJS.ProcessEnv,
    tunnels?: Tunnels,
    report?: Relays["report"],
): ClusterAccess {
    const source = distributionOf(outputs.inventory).hasStack
        ? kubeconfigSource(options, outputs, environment)
        : userKubeconfig(options, environment, outputs.context);
    const read = readKubeconfig(source);
    requireAuthority(source, read);
    const access = tunnels ? { ...read, dial: clusterDial(read.dial, outputs.inventory, { tunnels, report }) } : read;
    const { caHash, clusterName } = outputs.inventory;
    if (caHash === "") return access;
    const hashes = keyHashes(access.certificateAuthority);
    if (hashes.includes(caHash)) return access;
    const message =
        hashes.length === 0
            ? "is not a PEM certificate; it may be truncated, so save the kubeconfig again"
            : `is not the authority of ${clusterName}, so this kubeconfig is another cluster's; write that of ${clusterName} after --kubeconfig`;
    throw new ConfigError(source.subject, [{ path: "certificate-authority-data", message }]);
}

/**
 * The API access of a command that needs only a kubeconfig, and so works on any cluster that kubectl reaches. As in
 * kubectl, `https_proxy` applies unless the kubeconfig has a `proxy-url`.
 * @throws ConfigError
 */
export function kubectlAccess(
    options: Pick<ClusterOptions, "kubeconfig" | "context" | "naming">,
    environment: NodeJS.ProcessEnv,
): ClusterAccess & { readonly context: string } {
    const source = userKubeconfig(options, environment);
    const access = { ...readKubeconfig(source, environment), context: source.context ?? "" };
    const proxy = access.dial === dialDirectly ? proxyFor(new URL(access.server), environment) : undefined;
    return proxy === undefined ? access : { ...access, dial: proxyDial(proxy) };
}

const ROUTE_TIMEOUT = Duration.seconds(2);

/**
 * Connects directly, and falls back to an SSH tunnel through a control plane. The endpoint's name is not tunneled if
 * this machine reaches its address, because that would hide a broken DNS name.
 */
export function clusterDial(direct: Dial, inventory: ClusterInventory, ssh: Omit<Relays, "hosts">): Dial {
    const tunneled = withSshFallback(direct, { ...ssh, hosts: inventoryHosts(inventory, "control-plane") });
    const { name, address } = inventory.endpoint;
    let hasRoute: Promise<boolean> | undefined;
    return async (host, port, signal) => {
        if (host === name) hasRoute ??= connects(direct, address, port, ROUTE_TIMEOUT);
        const isDirect = host === name && (await hasRoute);
        return (isDirect ? direct : tunneled)(host, port, signal);
    };
}
