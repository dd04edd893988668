import { spawnSync } from "node:child_process";

/** The type and key of a line that is neither a comment nor marked, as a CA is. */
const ENTRY = /^[ \t]*[^#@\s]\S*[ \t]+(\S+)[ \t]+(\S+)/gm;

/** What known_hosts says about one host. */
export interface KnownHost {
    readonly keyTypes: readonly string[];
    /** `known` if the key is listed, `changed` if only others are, of any type, and `revoked` if it is marked so for any host. */
    statusOf(hostKey: string): "known" | "new" | "changed" | "revoked";
}

/** Looks a host up in the content of known_hosts, with OpenSSH. Ignores CAs. @throws Error if ssh-keygen fails */
export function knownHost(content: string, address: string, port: number): KnownHost {
    // PowerShell's `>>` appends UTF-16, whatever the file's encoding is.
    const knownHosts = content.replaceAll("\0", "");
    const host = (port === 22 ? address : `[${address}]:${port}`).toLowerCase();
    const entries = knownHosts === "" ? [] : [...linesFor(host, knownHosts).matchAll(ENTRY)];
    return {
        keyTypes: entries.map(([, type = ""]) => type),
        statusOf(hostKey) {
            const [, key = ""] = hostKey.split(" ");
            if (new RegExp(`^[ \\t]*@revoked\\s.*${RegExp.escape(key)}`, "m").test(knownHosts)) return "revoked";
            if (entries.length === 0) return "new";
            return entries.some(([, , known]) => known === key) ? "known" : "changed";
        },
    };
}

function linesFor(host: string, input: string): string {
    // ssh-keygen cannot open the socket that Node.js gives a child as its input.
    const lookup = ["-c", 'cat | ssh-keygen -F "$0" -f /dev/stdin', host];
    const { status, stdout, stderr, error } = spawnSync("sh", lookup, { input, encoding: "utf8" });
    // Status 1 means that the host is not listed.
    if (status === 0 || status === 1) return stdout;
    throw new Error(`cannot search known_hosts: ${stderr?.trim() || error?.message}; install OpenSSH's ssh-keygen`);
}
