import type * as pulumi from "@pulumi/pulumi";
import { EXTENSIBLE } from "../../../model/cluster/extraSettings";
import type { ClusterConfigInput } from "../../../model/clusterConfig";
import { ConfigError, isWithin } from "../../../model/configError";
import type { ClusterInventory } from "../../../model/inventory";
import type { SnapshotSecrets } from "../../../model/snapshotSecrets";
import { placeholders, type SettingInput } from "../../command/rendered";
import {
    type DeepInput,
    type FoundInput,
    findInputs,
    plainValueProblems,
    type ResolvedInput,
    resolveInputs,
    unresolvedInputs,
    type WithInputs,
    withoutSecrets,
    withValues,
} from "../../inputs";
import { type ClusterSettings, type GivenSettings, readClusterSettings } from "./config";

type PlainKey = "kind" | "placement" | "localBalancer" | "topology" | "source" | "protect" | "metricsServer";

/** The keys of `quorate:cluster`. Values may be Outputs, except those that decide which resources are created. */
export type HaClusterSettings = WithInputs<Omit<ClusterConfigInput, "name" | "hosts">, PlainKey> & {
    /** The component's name by default. */
    readonly name?: string;
    readonly hosts: readonly WithInputs<
        ClusterConfigInput["hosts"][number],
        "name" | "role" | "pool" | "outOfService"
    >[];
    /** In place of `quorate:sshPrivateKey`. */
    readonly sshPrivateKey?: pulumi.Input<string>;
    /** In place of `quorate:registryPasswords`. */
    readonly registryPasswords?: DeepInput<Readonly<Record<string, string>>>;
    /** In place of `quorate:snapshotSecrets`. */
    readonly snapshotSecrets?: DeepInput<SnapshotSecrets>;
};

/**
 * The settings that decide which resources are created, and so cannot be Outputs. A path that ends in `[].` means the
 * length of a list.
 */
export const PLAIN_SETTINGS: readonly string[] = [
    ...["name", "protect", "metricsServer", "security.preset", "security.verifyKubelets"],
    ...["hosts[].name", "hosts[].role", "hosts[].pool", "hosts[].outOfService", "pools[].name"],
    ...["endpoint.kind", "endpoint.placement", "endpoint.localBalancer", "etcd.topology", "artifacts.source"],
    ...["registries[].", "snapshots.recipients[].", "snapshots.stores[].kind"],
];

/** These are secrets in every resource, and no message quotes them. */
const SECRET_KEYS = ["sshPrivateKey", "registryPasswords", "snapshotSecrets"];

/** Replaces an unknown value. No field accepts NaN, so validation skips the rules that need the field. */
const NOT_KNOWN = Number.NaN;

/** @throws ConfigError for Outputs where a plain value is needed */
export function refuseOutputsInGraph(settings: HaClusterSettings): void {
    const problems = plainValueProblems(findInputs(settings), PLAIN_SETTINGS);
    if (problems.length > 0) throw new ConfigError("HaCluster", problems);
}

/**
 * Checks the plain values at once, and all values when the Outputs have resolved, or are found to be unknown in a preview.
 * @throws ConfigError with every problem at once, and without secrets
 */
export async function resolveSettings(
    name: string,
    given: HaClusterSettings,
    recorded: ClusterInventory | undefined,
): Promise<ClusterSettings> {
    const settings = { ...given, name: given.name ?? name };
    const found = findInputs(settings);
    if (found.length > 0) read(settings, unresolvedInputs(found), recorded);
    return read(settings, await resolveInputs(found), recorded);
}

function read(
    settings: HaClusterSettings,
    resolved: readonly ResolvedInput[],
    recorded: ClusterInventory | undefined,
): ClusterSettings {
    const inputs = resolved.flatMap((input): SettingInput[] => {
        if (input.path === "sshPrivateKey") return [];
        const [section, index, key] = input.keys;
        const isMachine = section === "hosts" && key !== undefined && key in placeholders(0);
        const host = isMachine ? settings.hosts[Number(index)]?.name : undefined;
        const hasOwnRoute = SECRET_KEYS.includes(String(section)) || isSecretFile(input);
        return [{ ...input, isSecret: input.isSecret && !hasOwnRoute, ...(host !== undefined && { host }) }];
    });
    try {
        const { config, access, ...secrets } = readClusterSettings(recorded, valuesOf(settings, resolved, inputs));
        const hosts = config.hosts.map((host, index) => {
            const unknown = inputs.filter((input) => input.host === host.name && !input.isKnown);
            const values = unknown.map(({ keys }) => [keys[2], placeholders(index)[String(keys[2])]]);
            return { ...host, ...(Object.fromEntries(values) as object) };
        });
        return { config: { ...config, hosts }, access: { ...access, inputs }, ...secrets };
    } catch (error) {
        throw withoutSecrets(error, inputs);
    }
}

function valuesOf(
    settings: HaClusterSettings,
    resolved: readonly ResolvedInput[],
    inputs: readonly SettingInput[],
): GivenSettings {
    const values = withValues(settings, resolved, (input) =>
        isSecretFile(input) ? "" : input.isKnown ? input.value : NOT_KNOWN,
    ) as Readonly<Record<string, unknown>>;
    const { sshPrivateKey, registryPasswords, snapshotSecrets, ...cluster } = values;
    const unknown = resolved.flatMap(({ isKnown, path }) => (isKnown ? [] : [path]));
    const secretFiles = EXTENSIBLE.map((component) => {
        const files = resolved.filter((input) => isSecretFile(input) && isWithin(input.path, component));
        return [component, Object.fromEntries(files.map(({ keys, value }) => [keys[2], value]))];
    });
    return {
        cluster,
        ...(settings.sshPrivateKey !== undefined && {
            sshPrivateKey: {
                input: settings.sshPrivateKey,
                value: sshPrivateKey,
                isKnown: !unknown.includes("sshPrivateKey"),
            },
        }),
        registryPasswords,
        snapshotSecrets,
        secretFiles: Object.fromEntries(secretFiles) as GivenSettings["secretFiles"],
        unknown: inputs.flatMap(({ isKnown, path }) => (isKnown ? [] : [path])),
        isComplete: inputs.every(({ isKnown, host }) => isKnown || host !== undefined),
    };
}

/** A secret among a component's `files` is treated like one in `quorate:secretFiles`. */
function isSecretFile({ keys, isKnown, isSecret }: FoundInput & Pick<ResolvedInput, "isKnown" | "isSecret">): boolean {
    const [component, section] = keys;
    return (
        isKnown && isSecret && keys.length === 3 && section === "files" && EXTENSIBLE.some((one) => one === component)
    );
}
