import { createHmac } from "node:crypto";

/** How a host key compares with known_hosts. */
export type KnownHostStatus = "known" | "new" | "changed" | "revoked";

/**
 * Looks a host key up in known_hosts (sshd(8), "SSH_KNOWN_HOSTS FILE FORMAT"): `known` if it is listed, `changed` if
 * only other keys of its type are, and `revoked` if it is marked so for any host. Ignores patterns and CAs.
 */
export function knownHostStatus(knownHosts: string, address: string, port: number, hostKey: string): KnownHostStatus {
    const host = port === 22 ? address : `[${address}]:${port}`;
    const [type, key] = hostKey.split(" ");
    const lines = knownHosts.split("\n").map((line) => line.trim().split(/\s+/));
    if (lines.some(([marker, , , itsKey]) => marker === "@revoked" && itsKey === key)) return "revoked";
    const known = lines
        .filter(([names = "", itsType]) => itsType === type && isNamed(host, names))
        .map(([, , itsKey]) => itsKey);
    if (known.length === 0) return "new";
    return known.includes(key) ? "known" : "changed";
}

function isNamed(host: string, names: string): boolean {
    const [, version, salt = "", digest] = names.split("|");
    if (version !== "1") return names.split(",").includes(host);
    return createHmac("sha1", Buffer.from(salt, "base64")).update(host).digest("base64") === digest;
}
