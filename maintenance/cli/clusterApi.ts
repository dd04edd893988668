import { apiServers } from "../adapters/kubernetes/apiUrls";
import { openApiCaller, type ApiCaller } from "../adapters/kubernetes/apiCaller";
import { readKubeconfig, type ClusterAccess } from "../adapters/kubernetes/kubeconfig";
import { readStackOutputs } from "../adapters/pulumi/stackOutputs";
import { accessTo } from "./clusterAccess";
import { kubeconfigSource, outputsSource } from "./clusterSource";
import type { ClusterOptions } from "./options/commonOptions";
import type { Io } from "../base/io";

/** An API caller, and the namespace of the kubeconfig's context if it has one. */
export interface ClusterApi extends ApiCaller {
    readonly defaultNamespace?: string;
}

/**
 * The API of the cluster that the options name, without its hosts. A kubeconfig or a context alone is enough: it may be a cluster that quorate has
 * not made.
 * @throws ConfigError
 */
export async function openClusterApi(options: ClusterOptions, { environment }: Io): Promise<ClusterApi> {
    const described = options.cluster ?? options.outputs ?? options.stack;
    if ((options.kubeconfig ?? options.context) !== undefined && described === undefined) {
        const access = readKubeconfig(kubeconfigSource(options, { kubeconfig: undefined }, environment));
        return open(access, [access.server], options);
    }
    const outputs = await readStackOutputs(outputsSource(options));
    const access = accessTo(outputs, options, environment);
    return open(access, apiServers(access, outputs.inventory), options);
}

function open(access: ClusterAccess, servers: readonly string[], { timeout }: ClusterOptions): ClusterApi {
    const config = access.configFor(access.server);
    const defaultNamespace = config.getContextObject(config.currentContext)?.namespace;
    return { ...openApiCaller(access, servers, timeout), ...(defaultNamespace && { defaultNamespace }) };
}
