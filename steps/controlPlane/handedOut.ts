/** Parses the output of the PKI step: a line for each key, with its value after a space. */

/** A value; empty when `pulumi up --target` left the step out. */
export function field(text: string, key: string): string {
    return (
        text
            .split("\n")
            .find((line) => line.startsWith(`${key} `))
            ?.slice(key.length + 1) ?? ""
    );
}

/** The lines of some keys, in that order. */
export function onlyFields(text: string, keys: readonly string[]): string {
    return keys.map((key) => `${key} ${field(text, key)}\n`).join("");
}

/**
 * The PKI for control planes or etcd hosts. Once an `up` has recorded the CA, the initial members are left out,
 * whatever the step last printed. Otherwise a reinstalled host would bootstrap its old member again, without its data.
 */
export function identityOf(
    text: string,
    recordedCaHash: string | undefined,
    whose: "identity" | "etcd-identity" = "identity",
): string {
    const founding =
        (recordedCaHash ?? "") === ""
            ? onlyFields(text, ["founding", "etcd-token"])
            : "founding none\netcd-token none\n";
    return `${founding}identity ${field(text, whose)}\n`;
}

/**
 * The CA's hash.
 * @throws Error if it is neither the recorded one nor that of a rotation: the step's host has then created a new PKI,
 * which must not be distributed
 */
export function caHashOf(text: string, recorded: string | undefined, host: string): string {
    const found = field(text, "ca-hash");
    if (recorded === undefined || recorded === "" || found === "" || found === recorded) return found;
    // The step has compared this with the configuration. A PKI that it creates has no generation.
    if (field(text, "generation") !== "") return found;
    throw new Error(
        `${host} has the CA ${found}, the cluster has ${recorded}; nothing was handed out. ` +
            `Reset ${host} (/usr/local/lib/quorate/reset) and put a control plane that is a member before it in hosts`,
    );
}
