import { createHmac } from "node:crypto";

/** What the operator's own SSH client knows about the key of a host. */
export type KnownHostStatus = "known" | "new" | "changed" | "revoked";

/**
 * Judges the key that a host shows by a file of known hosts (sshd(8), "SSH_KNOWN_HOSTS FILE FORMAT"): `known` when it is
 * there, `changed` when only others of its type are, `revoked` when it is marked so for any host. Patterns and certificate authorities say nothing here.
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
