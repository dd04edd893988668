import type { ClusterInventory } from "../../model/inventory";
import { apiServers, type ClusterAccess } from "../adapters/kubernetes/client/kubeconfig";
import { openApiCaller, type ApiCaller } from "../adapters/kubernetes/client/apiCaller";
import { readStackOutputs } from "../adapters/pulumi/stackOutputs";
import type { Remote, Tunnels } from "../adapters/ssh/remote";
import { accessTo, kubectlAccess } from "./clusterAccess";
import { outputsSource } from "./clusterSource";
import { openRemote } from "./openRemote";
import type { ClusterOptions } from "./options/commonOptions";
import type { Io } from "../base/io";

/** An API caller, and the namespace of the kubeconfig's context if it has one. */
export interface ClusterApi extends ApiCaller {
    readonly defaultNamespace?: string;
}

/** A {@link ClusterApi}, and what it was opened from. */
export interface OpenedClusterApi extends ClusterApi {
    readonly access: ClusterAccess;
    /** Missing with only a kubeconfig. */
    readonly inventory?: ClusterInventory;
    /** A caller of the same servers with other credentials. */
    withAccess(access: ClusterAccess): ApiCaller;
}

/**
 * Runs `work` with the API of the cluster that the options select. A kubeconfig or context alone is enough, so it may
 * be any cluster. SSH is opened only for a tunnel.
 * @throws ConfigError
 */
export async function withClusterApi<T>(
    options: ClusterOptions,
    io: Io,
    work: (api: OpenedClusterApi) => Promise<T>,
): Promise<T> {
    const { environment } = io;
    const described = options.cluster ?? options.outputs ?? options.stack;
    if ((options.kubeconfig ?? options.context) !== undefined && described === undefined) {
        const access = kubectlAccess(options, environment);
        return work(open(access, [access.server], options));
    }
    const outputs = await readStackOutputs(outputsSource(options));
    const { inventory } = outputs;
    let remote: Promise<Remote & Tunnels> | undefined;
    // Drop the sudo options: a tunnel needs no root.
    const { askSudoPassword, sudoPasswordFile, ...login } = options;
    const tunnels: Tunnels = {
        connect: async (...target) => (await (remote ??= openRemote(login, io, inventory))).connect(...target),
    };
    const access = accessTo(outputs, options, environment, tunnels, (line) => io.stderr.write(`quorate: ${line}\n`));
    try {
        return await work({ ...open(access, apiServers(access, inventory), options), inventory });
    } finally {
        (await remote?.catch(() => undefined))?.close();
    }
}

function open(access: ClusterAccess, servers: readonly string[], { timeout }: ClusterOptions): OpenedClusterApi {
    const defaultNamespace = access.namespace;
    const withAccess = (used: ClusterAccess) => openApiCaller(used, servers, timeout);
    return { ...withAccess(access), access, withAccess, ...(defaultNamespace && { defaultNamespace }) };
}
