import * as pulumi from "@pulumi/pulumi";
import { type ClusterConfig, type ClusterConfigInput, parseClusterConfig } from "../../../model/clusterConfig";
import { ConfigError } from "../../../model/configError";
import { SECRET_FILES } from "../../../model/cluster/extraSettings";
import { parseRegistryPasswords, REGISTRY_PASSWORDS, type RegistryPasswords } from "../../../model/cluster/registries";
import { parseSecretFiles, parseWithSecretFiles } from "../../../model/cluster/secretFiles";
import { withPresetOf } from "../../../model/cluster/security";
import { takesSnapshots } from "../../../model/cluster/snapshots";
import { domainSchema } from "../../../model/fields";
import type { ClusterInventory } from "../../../model/inventory";
import { parseSnapshotSecrets, SNAPSHOT_SECRETS, type SnapshotSecrets } from "../../../model/snapshotSecrets";
import { parses } from "../../../model/storedValues";
import { releaseProblems } from "../../../steps/artifacts/catalogue";
import { digestProblems } from "../../../steps/artifacts/digests";
import type { ClusterAccess } from "../../command/hostCommand";
import { rsaHostKeyProblems } from "./hostKeyTypes";
import { readPrivateKey } from "./sshKey";

export interface ClusterSettings {
    readonly config: ClusterConfig;
    readonly access: ClusterAccess;
}

/**
 * Reads the stack's configuration: `quorate:cluster` with `quorate:secretFiles`, and `quorate:sshPrivateKey` if the SSH agent is not to sign.
 * @param recorded what the last `up` that finished recorded
 * @param cluster in place of `quorate:cluster`
 * @throws ConfigError with every problem at once
 */
export function readClusterSettings(
    recorded: ClusterInventory | undefined,
    cluster?: ClusterConfigInput,
): ClusterSettings {
    const input = withRecordedVersions(cluster ?? configuredCluster(), recorded);
    const secretFiles = parseSecretFiles(secretMap(pulumi.runtime.getConfig(SECRET_FILES)));
    const parsed = parseWithSecretFiles(input, secretFiles, (whole) => parseWithRecordedDomain(whole, recorded));
    const config = withPresetOf(recorded, parsed);
    const problems = [...releaseProblems(config), ...digestProblems(config), ...rsaHostKeyProblems(config, recorded)];
    if (problems.length > 0) throw new ConfigError("quorate:cluster", problems);
    const privateKey = readPrivateKey(recorded === undefined);
    return { config, access: { cluster: config.name, ssh: config.ssh, ...(privateKey && { privateKey }) } };
}

function configuredCluster(): unknown {
    const cluster = new pulumi.Config("quorate").getObject("cluster");
    if (cluster !== undefined) return cluster;
    const message = `is missing; create it with \`npx quorate init --stack ${pulumi.getStack()}\`, or copy one of the examples`;
    throw new ConfigError("configuration of the stack", [{ path: "quorate:cluster", message }]);
}

/**
 * What the stores of snapshots ask for: `quorate:snapshotSecrets`, in the clear. It must become a secret of every resource.
 * @throws ConfigError with every problem at once, and without any value
 */
export function readSnapshotSecrets(config: ClusterConfig): SnapshotSecrets | undefined {
    if (!takesSnapshots(config)) return undefined;
    // pulumi.Config would give an output, whose problems come after the first resources.
    return parseSnapshotSecrets(config.snapshots, secretMap(pulumi.runtime.getConfig(SNAPSHOT_SECRETS)));
}

/** `quorate:registryPasswords`, in the clear. It must become a secret of every resource. @throws ConfigError without any value */
export function readRegistryPasswords({ registries = [] }: ClusterConfig): RegistryPasswords {
    return parseRegistryPasswords(registries, secretMap(pulumi.runtime.getConfig(REGISTRY_PASSWORDS)));
}

/** A secret that was set without `--path` stays text, for its schema to refuse: the error of JSON.parse would quote it. */
function secretMap(text: string | undefined): unknown {
    if (!text) return {};
    return parses(() => JSON.parse(text)) ? JSON.parse(text) : text;
}

/** A default is for new clusters: one that runs keeps what it was made with where its configuration names no version. */
export function withRecordedVersions(input: unknown, recorded: ClusterInventory | undefined): unknown {
    if (recorded === undefined || !isObject(input) || !isObject(input["versions"])) return input;
    const { etcd, containerd } = recorded.versions;
    const { runc, cniPlugins, pause, coredns, flannel } = recorded.release ?? {};
    const others = recorded.release && { runc, cniPlugins, pause, coredns, flannel };
    return { ...input, versions: { etcd, containerd, ...others, ...recorded.addonVersions, ...input["versions"] } };
}

/** A cluster cannot change its domain, so the recorded one stays valid even if a new cluster could no longer have it. */
function parseWithRecordedDomain(input: unknown, recorded: ClusterInventory | undefined): ClusterConfig {
    const domain = recorded?.network.domain;
    if (domain === undefined || domainSchema.safeParse(domain).success) return parseClusterConfig(input);
    if (!isObject(input) || !isObject(input["network"]) || input["network"]["domain"] !== domain) {
        return parseClusterConfig(input);
    }
    const standIn = domainSchema.safeParse(domain.toLowerCase()).data;
    const config = parseClusterConfig({ ...input, network: { ...input["network"], domain: standIn } });
    return { ...config, network: { ...config.network, domain } };
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
    return typeof value === "object" && value !== null && !Array.isArray(value);
}
