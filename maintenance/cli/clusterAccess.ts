import { ConfigError } from "../../model/configError";
import { keyHashes } from "../adapters/host/keyHashes";
import { readKubeconfig, type ClusterAccess } from "../adapters/kubernetes/kubeconfig";
import type { StackOutputs } from "../adapters/pulumi/stackOutputs";
import { distributionOf } from "../distributions/distribution";
import { kubeconfigSource, userKubeconfig } from "./clusterSource";
import type { ClusterOptions } from "./options/commonOptions";

/**
 * The way to the API of the cluster that the outputs describe.
 * @throws ConfigError when there is no kubeconfig, or when it is another cluster's: its nodes may have the same names
 */
export function accessTo(
    outputs: StackOutputs,
    options: ClusterOptions,
    environment: NodeJS.ProcessEnv,
): ClusterAccess {
    const source = distributionOf(outputs.inventory).hasStack
        ? kubeconfigSource(options, outputs, environment)
        : userKubeconfig(options, environment, outputs.context);
    const access = readKubeconfig(source);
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
