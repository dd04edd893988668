import * as pulumi from "@pulumi/pulumi";
import type { HaClusterArgs } from "../haCluster";
import type { ClusterConfigInput } from "../../../model/clusterConfig";
import { clusterWarnings } from "../../../model/clusterWarnings";
import { isInService } from "../../../model/hosts";
import { securityWarnings } from "../../../steps/artifacts/securityFixes";
import { formedCluster } from "../../../steps/machines";
import { requireCliLogin } from "./cliLogin";
import { readClusterSettings, readRegistryPasswords, readSnapshotSecrets } from "./config";
import { kubeconfigEdition } from "./kubeconfigEdition";
import {
    identityHolder,
    joiningHosts,
    recordedOutputs,
    refuseUnsafeChanges,
    serviceNotices,
    stagingNotice,
} from "./recorded";

/**
 * What HaCluster needs, from the stack's configuration and from what its last `up` has recorded. That is read from the
 * stack's own output `inventory`: the program must export the component's `inventory` by that name, or a cluster that runs
 * is taken for a new one.
 *
 * @param cluster in place of the configuration's `quorate:cluster`
 * @throws ConfigError with every problem at once, also for changes that `pulumi up` must not make to a cluster that runs
 */
export async function clusterArgs(cluster?: ClusterConfigInput): Promise<HaClusterArgs> {
    const { inventory: recorded, kubeconfig } = await recordedOutputs();
    const { config, access } = readClusterSettings(recorded, cluster);
    refuseUnsafeChanges(config, recorded);
    const agent = access.privateKey === undefined ? process.env["SSH_AUTH_SOCK"] : undefined;
    if (agent && !formedCluster(recorded) && !pulumi.runtime.isDryRun())
        await requireCliLogin({ ssh: config.ssh, hosts: config.hosts.filter(isInService) }, agent);
    for (const { path, message } of [...clusterWarnings(config), ...securityWarnings(config)])
        await pulumi.log.warn(`${path}: ${message}`);
    const notice = stagingNotice(config, recorded);
    if (notice !== undefined) await pulumi.log.warn(notice);
    for (const line of serviceNotices(config, recorded)) await pulumi.log.warn(line);
    return {
        config,
        access,
        first: identityHolder(config, recorded),
        recorded,
        joining: joiningHosts(config, recorded),
        kubeconfigEdition: kubeconfigEdition(recorded?.kubeconfigEdition ?? 0, kubeconfig, new Date()),
        snapshotSecrets: readSnapshotSecrets(config),
        registryPasswords: readRegistryPasswords(config),
    };
}
