import * as pulumi from "@pulumi/pulumi";
import type { RegistryPasswords } from "../../../model/cluster/registries";
import { removedIssuerNotices } from "../../../model/cluster/serviceAccounts";
import type { ClusterConfig, ClusterConfigInput, HostConfig } from "../../../model/clusterConfig";
import { clusterWarnings } from "../../../model/clusterWarnings";
import { ConfigError } from "../../../model/configError";
import { hostsWithRole, isInService } from "../../../model/hosts";
import type { StackInventory } from "../../../model/inventory";
import type { SnapshotSecrets } from "../../../model/snapshotSecrets";
import { versionWarnings } from "../../../steps/artifacts/versionWarnings";
import { formedCluster } from "../../../steps/machines";
import type { ClusterAccess } from "../../command/hostCommand";
import { canRender } from "../../command/rendered";
import { masked } from "../../inputs";
import { isCliLoginRefused, requireCliLogin } from "./cliLogin";
import { type ClusterSettings, type GivenSettings, readClusterSettings } from "./config";
import { kubeconfigEdition } from "./kubeconfigEdition";
import { machineProblems } from "./machineProblems";
import {
    identityHolder,
    joiningHosts,
    refuseUnsafeChanges,
    proxyProtocolNotices,
    serviceNotices,
    stagingNotice,
} from "./recorded";
import { type RecordedOutputs, requireOneCluster, stackRecord } from "./records";

/** A cluster's settings after they were read and checked: the result of `clusterArgs`. */
export interface HaClusterArgs {
    readonly config: ClusterConfig;
    readonly access: ClusterAccess;
    /** The control plane that holds the cluster's CAs and keys; the first configured one if the cluster is new. */
    readonly first: HostConfig;
    /** The inventory of the last successful `pulumi up`; undefined for a new cluster. */
    readonly recorded?: StackInventory | undefined;
    /** Names of the nodes that have not joined yet, according to that inventory. */
    readonly joining: ReadonlySet<string>;
    /** A counter. Incrementing it fetches the admin kubeconfig from its host again. */
    readonly kubeconfigEdition?: number;
    /** The credentials of the snapshot stores; they become secrets of the stack. */
    readonly snapshotSecrets?: SnapshotSecrets | undefined;
    /** The passwords of `registries`, by host; they become secrets of the stack. */
    readonly registryPasswords?: RegistryPasswords | undefined;
}

const ONLY_PLUGIN_LOGS_IN =
    "the quorate CLI cannot log in with the keys in the SSH agent, so it cannot maintain this cluster, and every step keeps " +
    "its whole script in the Pulumi state; add a plain key to the hosts' authorized_keys, and load it with `ssh-add FILE`";

/**
 * Reads and checks the stack's configuration before any resource is created. HaCluster does the same by itself.
 * @param cluster in place of the configuration's `quorate:cluster`; without Outputs
 * @throws ConfigError with every problem at once, also for changes that `pulumi up` must not make to a cluster that runs
 */
export async function clusterArgs(cluster?: ClusterConfigInput): Promise<HaClusterArgs> {
    const record = await stackRecord();
    const settings = readClusterSettings(record.inventory, { cluster });
    requireOneCluster("cluster", settings.config.name);
    sources.set(settings.config, { cluster });
    return withWarningsLogged(await withLogin(comparedWith(record, settings)));
}

/** The input from which `clusterArgs` parsed each configuration. */
const sources = new WeakMap<ClusterConfig, GivenSettings>();

/**
 * Parses the settings again with a newer record than `clusterArgs` has found. A new cluster has other defaults.
 * @throws ConfigError like `clusterArgs`
 */
export async function reparseArgs(record: RecordedOutputs, args: HaClusterArgs): Promise<HaClusterArgs> {
    const source = sources.get(args.config);
    const { config } = source === undefined ? args : readClusterSettings(record.inventory, source);
    return withWarningsLogged(await withLogin(comparedWith(record, { ...args, config })));
}

/**
 * Combines the settings with the outputs that the last successful `pulumi up` recorded.
 * @throws ConfigError for changes that `pulumi up` must not make to the recorded cluster
 */
export function comparedWith(
    { inventory: recorded, kubeconfig }: RecordedOutputs,
    settings: ClusterSettings,
): HaClusterArgs {
    const { config, access } = settings;
    if (canRender(access)) refuseUnsafeChanges(config, recorded);
    // Check the machines even in a preview with unknown values: the update would find these problems only after it has
    // replaced the machines.
    const problems = canRender(access) ? [] : machineProblems(config, recorded);
    if (problems.length > 0) throw new ConfigError("quorate:cluster", problems);
    return {
        ...settings,
        first: identityHolder(config, recorded),
        recorded,
        joining: joiningHosts(config, recorded),
        kubeconfigEdition: kubeconfigEdition(recorded?.kubeconfigEdition ?? 0, kubeconfig, new Date()),
    };
}

/**
 * Checks that the quorate CLI can log in with the keys in the SSH agent. If it cannot, an existing cluster falls back
 * to Pulumi's command plugin for every step.
 * @throws ConfigError for a new cluster that the CLI cannot log in to
 */
export async function withLogin(args: HaClusterArgs): Promise<HaClusterArgs> {
    const { config, access, recorded, joining } = args;
    const agent = access.privateKey === undefined ? process.env["SSH_AUTH_SOCK"] : undefined;
    if (!agent || !canRender(access)) return args;
    const { ssh } = config;
    if (formedCluster(recorded)) {
        const hosts = hostsWithRole(config, "control-plane").filter(({ name }) => !joining.has(name));
        if (!(await isCliLoginRefused({ ssh, hosts }, agent))) return args;
        await pulumi.log.warn(ONLY_PLUGIN_LOGS_IN);
        return { ...args, access: { ...access, inlineScripts: true } };
    }
    // Machines that the program creates may still be booting. Their first step waits, and makes the same login.
    const mayBoot = access.inputs?.some(({ host }) => host !== undefined) === true;
    if (!pulumi.runtime.isDryRun() && !mayBoot)
        await requireCliLogin({ ssh, hosts: config.hosts.filter(isInService) }, agent);
    return args;
}

/** Logs the warnings about the settings. */
export async function withWarningsLogged(args: HaClusterArgs): Promise<HaClusterArgs> {
    const { config, access, recorded } = args;
    if (!canRender(access)) return args;
    const lines = [
        ...[...clusterWarnings(config), ...versionWarnings(config, pulumi.getStack())].map(
            ({ path, message }) => `${path}: ${message}`,
        ),
        ...[stagingNotice(config, recorded) ?? []].flat(),
        ...serviceNotices(config, recorded),
        ...removedIssuerNotices(config, recorded),
        ...proxyProtocolNotices(config, recorded),
    ];
    for (const line of lines) await pulumi.log.warn(masked(line, access.inputs ?? []));
    return args;
}
