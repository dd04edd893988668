import * as pulumi from "@pulumi/pulumi";
import { derivedFrom, type ResolvedInput } from "../inputs";

/** An Output among a cluster's settings. */
export interface SettingInput extends ResolvedInput {
    /**
     * Set if the Output is a host's address, SSH address, host key or instance ID: that host's name. While the value is
     * unknown, the settings have a placeholder.
     */
    readonly host?: string;
}

/** What the resources of a cluster know about the Outputs in its settings. */
export interface SettingInputs {
    readonly inputs?: readonly SettingInput[];
}

const UNKNOWN = "QuorateUnknown";
const PLACEHOLDER = new RegExp(`\\b240\\.240\\.\\d+\\.\\d+\\b|${UNKNOWN}`);

/**
 * Placeholders for the values of a host that a preview does not know. No real host has them: 240.0.0.0/4 is reserved.
 */
export function placeholders(index: number): Readonly<Record<string, string>> {
    return {
        address: `240.240.${index >> 8}.${index & 255}`,
        sshAddress: `${UNKNOWN}${index}.invalid`,
        hostKey: `ssh-ed25519 ${UNKNOWN}${index}`,
        instanceId: `${UNKNOWN}${index}`,
    };
}

/**
 * Whether the settings are complete, apart from a preview's placeholders. Incomplete settings only determine which
 * resources exist. In an update, a value is unknown if its resource was skipped.
 */
export function canRender({ inputs = [] }: SettingInputs): boolean {
    return inputs.every(({ isKnown, host }) => isKnown || (host !== undefined && pulumi.runtime.isDryRun()));
}

/**
 * A value that is rendered from the settings. It is unknown if it has a placeholder, so that a new machine leaves the steps of
 * other hosts unchanged in a preview, and whenever another setting is unknown.
 */
export function rendered<T>(settings: SettingInputs, render: () => T | pulumi.Output<T>): pulumi.Output<T> {
    const unknown = settings.inputs?.find(({ isKnown }) => !isKnown);
    const never = (): pulumi.Output<T> => pulumi.unsecret(derivedFrom(unknown ? [unknown] : [], undefined as T));
    if (!canRender(settings)) return never();
    const value = pulumi.output(render()) as pulumi.Output<T>;
    if (unknown === undefined) return value;
    return value.apply((known) => (PLACEHOLDER.test(JSON.stringify(known)) ? never() : value));
}

/**
 * Marks a value as secret if any setting is a secret. A step may contain the setting quoted, encoded or hashed, so
 * searching the value for it would not be reliable.
 */
export function secretIfAnyIs<T>({ inputs = [] }: SettingInputs, value: pulumi.Output<T>): pulumi.Output<T> {
    return inputs.some(({ isSecret }) => isSecret) ? (pulumi.secret(value) as pulumi.Output<T>) : value;
}

/** Marks a command's stdout and stderr as secret if any setting is a secret. */
export function secretOutputsIfAnyIs({ inputs = [] }: SettingInputs): pulumi.CustomResourceOptions {
    return inputs.some(({ isSecret }) => isSecret) ? { additionalSecretOutputs: ["stdout", "stderr"] } : {};
}

/** A secret that depends on the machines of these hosts and on the other settings, so that Pulumi deletes those later. */
export function secretFor<T>(
    { inputs = [] }: SettingInputs,
    hosts: readonly { readonly name: string }[],
    value: pulumi.Output<T>,
): pulumi.Output<T> {
    const names = new Set(hosts.map(({ name }) => name));
    const own = inputs.filter(({ host }) => host === undefined || names.has(host));
    const dependent: pulumi.Output<unknown> =
        own.length === 0 ? value : pulumi.all([value, derivedFrom(own, true)]).apply(([same]) => same);
    return pulumi.secret(dependent) as pulumi.Output<T>;
}
