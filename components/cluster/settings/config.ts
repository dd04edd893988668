import { existsSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { parseDocument } from "yaml";
import { type ClusterConfig, parseKnownConfig } from "../../../model/clusterConfig";
import { ConfigError, type ConfigProblem } from "../../../model/configError";
import { SECRET_FILES } from "../../../model/cluster/extraSettings";
import { parseRegistryPasswords, REGISTRY_PASSWORDS, type RegistryPasswords } from "../../../model/cluster/registries";
import { parseSecretFiles, parseWithSecretFiles, type SecretFiles } from "../../../model/cluster/secretFiles";
import { withPresetOf } from "../../../model/cluster/security";
import { takesSnapshots } from "../../../model/cluster/snapshots";
import { domainSchema } from "../../../model/fields";
import type { ClusterInventory } from "../../../model/inventory";
import { privateKeyProblem } from "../../../model/privateKey";
import { isRecord } from "../../../model/records";
import { parseSnapshotSecrets, SNAPSHOT_SECRETS, type SnapshotSecrets } from "../../../model/snapshotSecrets";
import { PROJECT_FILES, stackFilePath } from "../../../model/stackFilePath";
import { parses } from "../../../model/storedValues";
import { encodingOf } from "../../../model/textEncoding";
import { droppedTagProblems } from "../../../model/yamlTags";
import { releaseProblems } from "../../../steps/artifacts/catalogue";
import { digestProblems } from "../../../steps/artifacts/digests";
import type { ClusterAccess } from "../../command/hostCommand";

/**
 * A cluster's configuration and its secrets. The secrets are plain text here, so every resource must mark them as
 * secret.
 */
export interface ClusterSettings {
    readonly config: ClusterConfig;
    readonly access: ClusterAccess;
    readonly snapshotSecrets?: SnapshotSecrets | undefined;
    readonly registryPasswords?: RegistryPasswords | undefined;
}

/** What a program passes in place of the stack's configuration keys of the same names. */
export interface GivenSettings {
    readonly cluster?: unknown;
    readonly sshPrivateKey?: GivenKey;
    readonly registryPasswords?: unknown;
    readonly snapshotSecrets?: unknown;
    /** In addition to the configuration's. */
    readonly secretFiles?: SecretFiles | undefined;
    /** Paths of the values that a preview does not know. */
    readonly unknown?: readonly string[];
    /** False if any unknown value is something other than a host's address, host key or instance ID. */
    readonly isComplete?: boolean;
}

/**
 * Reads the stack's configuration: `quorate:cluster`, its secrets, and `quorate:sshPrivateKey` unless the SSH agent is
 * used.
 * @param recorded the inventory of the last successful `pulumi up`
 * @throws ConfigError with every problem at once, and without the value of a secret
 */
export function readClusterSettings(
    recorded: ClusterInventory | undefined,
    given: GivenSettings = {},
): ClusterSettings {
    const { unknown = [], isComplete = true, sshPrivateKey } = given;
    const input = withRecordedVersions(given.cluster ?? configuredCluster(), recorded);
    const parseKnown = (cluster: unknown) => parseKnownConfig(cluster, unknown);
    const parseKeepingDomain = (cluster: unknown) => parseWithRecordedDomain(cluster, recorded, parseKnown);
    const parseWithGivenFiles = (cluster: unknown) =>
        parseWithSecretFiles(cluster, parseSecretFiles(given.secretFiles ?? {}), parseKeepingDomain);
    const parsed = parseWithSecretFiles(input, parseSecretFiles(secretMap(SECRET_FILES)), parseWithGivenFiles);
    const config = withPresetOf(recorded, parsed);
    const problems = [
        ...(isComplete ? [...releaseProblems(config), ...digestProblems(config)] : []),
        ...rsaHostKeyProblems(config, recorded),
    ];
    if (problems.length > 0) throw new ConfigError("quorate:cluster", problems);
    const privateKey = sshPrivateKey ? checkedPrivateKey(sshPrivateKey) : readPrivateKey(recorded === undefined);
    const access = { cluster: config.name, ssh: config.ssh, ...(privateKey && { privateKey }) };
    const secrets = given.snapshotSecrets ?? secretMap(SNAPSHOT_SECRETS);
    // A preview cannot validate incomplete settings. The secrets are still passed on, because their presence decides
    // whether a step is created.
    if (!isComplete) return { config, access, snapshotSecrets: secrets as SnapshotSecrets };
    const passwords = given.registryPasswords ?? secretMap(REGISTRY_PASSWORDS);
    return {
        config,
        access,
        snapshotSecrets: takesSnapshots(config) ? parseSnapshotSecrets(config.snapshots, secrets) : undefined,
        registryPasswords: parseRegistryPasswords(config.registries ?? [], passwords),
    };
}

function configuredCluster(): unknown {
    refuseDroppedTags(pulumi.getRootDirectory(), pulumi.getStack());
    const stack = new pulumi.Config("quorate");
    const cluster = stack.getObject("cluster");
    if (cluster !== undefined) return cluster;
    const message =
        stack.get("workloads") === undefined
            ? `is missing; create it with \`quorate init --stack ${pulumi.getStack()}\`, or copy one of the examples`
            : 'is missing; a workloads stack needs `quorate:layer: workloads` and the program "quorate/stacks"';
    throw new ConfigError("configuration of the stack", [{ path: "quorate:cluster", message }]);
}

/**
 * Reads a secret as a plain value. pulumi.Config would return an Output, which could be validated only after the first
 * resources exist. A secret that was set without `--path` is returned as text for its schema to reject, because the
 * error of JSON.parse would quote it.
 */
function secretMap(key: string): unknown {
    const text = pulumi.runtime.getConfig(key);
    if (!text) return {};
    return parses(() => JSON.parse(text)) ? JSON.parse(text) : text;
}

/**
 * Default versions apply only to new clusters. An existing cluster keeps each recorded version that its configuration
 * omits.
 */
export function withRecordedVersions(input: unknown, recorded: ClusterInventory | undefined): unknown {
    if (recorded === undefined || !isRecord(input) || !isRecord(input["versions"])) return input;
    const { etcd, containerd } = recorded.versions;
    const { runc, cniPlugins, pause, coredns, flannel } = recorded.release ?? {};
    const others = recorded.release && { runc, cniPlugins, pause, coredns, flannel };
    return { ...input, versions: { etcd, containerd, ...others, ...recorded.addonVersions, ...input["versions"] } };
}

/** A cluster cannot change its domain, so the recorded one stays valid even if a new cluster could no longer have it. */
function parseWithRecordedDomain(
    input: unknown,
    recorded: ClusterInventory | undefined,
    parse: (input: unknown) => ClusterConfig,
): ClusterConfig {
    const domain = recorded?.network.domain;
    if (domain === undefined || domainSchema.safeParse(domain).success) return parse(input);
    if (!isRecord(input) || !isRecord(input["network"]) || input["network"]["domain"] !== domain) {
        return parse(input);
    }
    // The parser would reject this domain, so it gets the lower-case form or, if that is invalid too, the default.
    const validDomain = domainSchema.safeParse(domain.toLowerCase()).data;
    const config = parse({ ...input, network: { ...input["network"], domain: validDomain } });
    return { ...config, network: { ...config.network, domain } };
}

const RSA_MESSAGE =
    "is an RSA key, which Pulumi's command plugin can verify only with SHA-1 (ssh-rsa), disabled since OpenSSH 8.8; " +
    "pin the key that `ssh-keyscan -t ed25519 HOST` or `ssh-keyscan -t ecdsa HOST` prints";

const isRsa = (hostKey: unknown): boolean => typeof hostKey === "string" && hostKey.startsWith("ssh-rsa ");

/**
 * Reports pinned RSA host keys, with which `pulumi up` could not connect. A cluster that already has one may keep it
 * and add more.
 */
function rsaHostKeyProblems(config: ClusterConfig, recorded: ClusterInventory | undefined): ConfigProblem[] {
    if (isRsa(recorded?.proxy?.hostKey) || recorded?.hosts.some(({ ssh }) => isRsa(ssh.hostKey))) return [];
    const pins = [
        ...config.hosts.map(({ hostKey }, index) => ({ path: `hosts[${index}].hostKey`, hostKey })),
        { path: "ssh.proxy.hostKey", hostKey: config.ssh.proxy?.hostKey },
    ];
    return pins.filter(({ hostKey }) => isRsa(hostKey)).map(({ path }) => ({ path, message: RSA_MESSAGE }));
}

const KEY = "quorate:sshPrivateKey";

/**
 * The SSH private key from the stack's configuration; undefined if the SSH agent is used.
 * @param isNew whether the cluster is new, so that `pulumi up` will connect to every host
 * @throws ConfigError if no login could succeed, which would otherwise take minutes to fail; it does not show the key
 */
function readPrivateKey(isNew: boolean): pulumi.Output<string> | undefined {
    const settings = new pulumi.Config("quorate");
    const text = settings.get("sshPrivateKey");
    // Pulumi.yaml gives the key an empty default, because Pulumi requires a value for a key that has no default.
    if (!text) {
        if (isNew && !pulumi.runtime.isDryRun() && !process.env["SSH_AUTH_SOCK"]) {
            throw keyError(
                `is empty, and no SSH agent is running (SSH_AUTH_SOCK is empty); start an agent, or store a private key without passphrase: pulumi config set --stack ${pulumi.getStack()} --secret ${KEY} < FILE`,
            );
        }
        return undefined;
    }
    const problem = privateKeyProblem(text);
    if (problem === undefined) return settings.requireSecret("sshPrivateKey");
    throw keyError(
        `${problem}; store a private key without passphrase, or load it into the SSH agent and run \`pulumi config rm ${KEY}\``,
    );
}

/** A key that a program passes to HaCluster. */
interface GivenKey {
    readonly input: pulumi.Input<string>;
    readonly isKnown: boolean;
    readonly value: unknown;
}

/** @throws ConfigError when the key is known and could not log in; it does not show the key */
function checkedPrivateKey({ input, isKnown, value }: GivenKey): pulumi.Output<string> {
    const problem = typeof value === "string" ? privateKeyProblem(value) : "is not text";
    if (!isKnown || problem === undefined) return pulumi.secret(input);
    const message = `${problem}; pass a private key without passphrase, or omit it to use the SSH agent`;
    throw new ConfigError("HaCluster", [{ path: "sshPrivateKey", message }]);
}

function keyError(message: string): ConfigError {
    return new ConfigError("configuration of the stack", [{ path: KEY, message }]);
}

/** Pulumi drops YAML tags before the program sees a value, so this reads the stack's file, if it has one. @throws ConfigError */
export function refuseDroppedTags(projectDirectory: string, stack: string): void {
    const exists = (file: string): boolean => existsSync(resolve(projectDirectory, file));
    const read = (file: string): string => {
        const bytes = readFileSync(resolve(projectDirectory, file));
        return new TextDecoder(encodingOf(bytes)).decode(bytes);
    };
    const project = PROJECT_FILES.find(exists);
    if (project === undefined) return;
    const file = stackFilePath(parseDocument(read(project)), stack, project);
    const problems = exists(file) ? droppedTagProblems(read(file), ["config", "quorate:cluster"]) : [];
    if (problems.length > 0) throw new ConfigError(file, problems);
}
