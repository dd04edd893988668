import { createHmac } from "node:crypto";
import { matchesWildcard } from "../../model/matchesWildcard";

/** How a host key compares with known_hosts. */
export type KnownHostStatus = "known" | "new" | "changed" | "revoked";

/**
 * Looks a host key up in known_hosts (sshd(8), "SSH_KNOWN_HOSTS FILE FORMAT"): `known` if it is listed, `changed` if
 * only other keys are, of any type, and `revoked` if it is marked so for any host. Ignores CAs.
 */
export function knownHostStatus(knownHosts: string, address: string, port: number, hostKey: string): KnownHostStatus {
    const [, key] = hostKey.split(" ");
    if (linesOf(knownHosts).some(([marker, , , itsKey]) => marker === "@revoked" && itsKey === key)) return "revoked";
    const known = knownKeys(knownHosts, address, port);
    if (known.length === 0) return "new";
    return known.some((each) => each.key === key) ? "known" : "changed";
}

/** The keys that known_hosts has for a host. */
export function knownKeys(
    knownHosts: string,
    address: string,
    port: number,
): readonly { readonly type: string; readonly key: string }[] {
    const host = (port === 22 ? address : `[${address}]:${port}`).toLowerCase();
    return linesOf(knownHosts)
        .filter(([names = "", , key]) => key !== undefined && !/^[#@]/.test(names) && isNamed(host, names))
        .map(([, type = "", key = ""]) => ({ type, key }));
}

function linesOf(knownHosts: string): string[][] {
    return knownHosts.split("\n").map((line) => line.trim().split(/\s+/));
}

function isNamed(host: string, names: string): boolean {
    const [, version, salt = "", digest] = names.split("|");
    if (version === "1")
        return createHmac("sha1", Buffer.from(salt, "base64")).update(host).digest("base64") === digest;
    const patterns = names.toLowerCase().split(",");
    const matching = patterns.filter((pattern) => matchesWildcard(host, pattern.replace(/^!/, "")));
    return matching.length > 0 && !matching.some((pattern) => pattern.startsWith("!"));
}
