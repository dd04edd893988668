import { spawnSync } from "node:child_process";
import { fingerprint } from "../../../model/hostKey";
import { sshAddressOf } from "../../../model/hosts";
import { RefusedError } from "../../base/errors";
import { handshakeLimit } from "../../base/staggered";
import type { NamedHost } from "./answers";

/** The type and key of a line that is neither a comment nor marked, as a CA is. */
const ENTRY = /^[ \t]*[^#@\s]\S*[ \t]+(\S+)[ \t]+(\S+)/gm;

/** What known_hosts says about one host. */
interface KnownHost {
    readonly keyTypes: readonly string[];
    /** `known` if the key is listed, `changed` if only others are, of any type, and `revoked` if it is marked so for any host. */
    statusOf(hostKey: string): "known" | "new" | "changed" | "revoked";
}

/** Where host keys come from: a scan of the host, and the operator's known_hosts. */
export interface KeySources {
    /** @param types the key types to prefer @throws Error saying why there is no key */
    scan(address: string, port: number, types: readonly string[]): Promise<string>;
    /** The content of a known_hosts file. */
    readonly knownHosts: string;
}

/** A host, or the SFTP server for snapshots. */
export interface SshServer extends Omit<NamedHost, "role"> {
    readonly role: NamedHost["role"] | "store";
    /** By default that of all hosts. */
    readonly port?: number | undefined;
}

/** A host with the key that it presented. */
export interface KeyedHost extends SshServer {
    readonly hostKey: string;
    /** Whether the operator's SSH client has accepted this key before. */
    readonly known: boolean;
}

const IF_UNREACHABLE =
    "correct wrong addresses, start hosts that are off, and use --ssh-port if SSH listens on another port";
const ifChanged = (port: number): string =>
    `if a host was reinstalled, run \`ssh-keygen -R ${port === 22 ? "ADDRESS" : `'[ADDRESS]:${port}'`}\`; ` +
    "otherwise find out which machine has its address";
const IF_SHARED = "on each clone run `rm /etc/ssh/ssh_host_*_key*; ssh-keygen -A` and restart sshd";
const IF_REVOKED = "replace the revoked key on the host, and find out why it is still in use";

/** A refusal lists at most this many findings. */
const MAX_LISTED = 30;

interface Finding {
    readonly hosts: readonly SshServer[];
    readonly seen: string;
    readonly next: string;
}

/** The keys of some hosts cannot be accepted. */
export class HostKeysRefusedError extends RefusedError {
    readonly hosts: readonly SshServer[];
    /** True if no host presented a key, which suggests a wrong SSH port. */
    readonly noneReachable: boolean;

    constructor(findings: readonly Finding[], hostCount: number) {
        const seen = findings.map((finding) => finding.seen).sort();
        const more = seen.length > MAX_LISTED ? [`and ${seen.length - MAX_LISTED} more`] : [];
        super(
            "init",
            [...seen.slice(0, MAX_LISTED), ...more],
            [...new Set(findings.map(({ next }) => next))].join("; "),
        );
        this.hosts = findings.flatMap(({ hosts }) => hosts);
        this.noneReachable = findings.filter(({ next }) => next === IF_UNREACHABLE).length >= hostCount;
    }
}

/**
 * Fetches the keys of all hosts concurrently.
 * @throws HostKeysRefusedError if a key is missing, revoked, differs from known_hosts, or is shared with another host
 */
export async function withKeys(
    hosts: readonly SshServer[],
    sshPort: number,
    { scan, knownHosts }: KeySources,
): Promise<readonly KeyedHost[]> {
    const findings: Finding[] = [];
    const inTurn = handshakeLimit();
    const keyed = await Promise.all(
        hosts.map(async (host) => {
            const { name, port = sshPort } = host;
            const address = sshAddressOf(host);
            const found = (shows: string, next: string) =>
                findings.push({ hosts: [host], seen: `${name} (${address}) shows ${shows}`, next });
            const { keyTypes, statusOf } = knownHost(knownHosts, address, port);
            try {
                const hostKey = await inTurn(() => scan(address, port, keyTypes));
                const status = statusOf(hostKey);
                if (status === "changed") found("an SSH key that differs from the one in known_hosts", ifChanged(port));
                if (status === "revoked") found("an SSH key that known_hosts marks @revoked", IF_REVOKED);
                return { ...host, hostKey, known: status === "known" };
            } catch (error) {
                found(`no SSH key at port ${port}: ${(error as Error).message}`, IF_UNREACHABLE);
                return { ...host, hostKey: "", known: false };
            }
        }),
    );
    findings.push(...sharedKeys(keyed));
    if (findings.length === 0) return keyed;
    throw new HostKeysRefusedError(findings, hosts.filter(({ role }) => role !== "store").length);
}

/** Hosts that share a key are the same machine or clones, and each could impersonate the others. */
function sharedKeys(hosts: readonly KeyedHost[]): Finding[] {
    const groups = Map.groupBy(
        hosts.filter(({ hostKey }) => hostKey !== ""),
        ({ hostKey }) => hostKey,
    );
    return [...groups.values()]
        .filter((group) => group.length > 1)
        .map((group) => {
            const names = group.map((host) => `${host.name} (${sshAddressOf(host)})`).join(", ");
            const seen =
                `${names} show the same SSH key: either these addresses belong to one machine, which can be ` +
                "listed only once, or a machine was cloned with its keys";
            return { hosts: group, seen, next: IF_SHARED };
        });
}

const COMPARE =
    "Verify new fingerprints on each host, at its console or over a trusted network:\n" +
    "  for key in /etc/ssh/ssh_host_*_key.pub; do ssh-keygen -lf $key; done";

/** The fingerprints, for the operator to compare. */
export function keysText(hosts: readonly KeyedHost[]): string {
    const rows = hosts.map((host) => {
        const { name, role, hostKey, known } = host;
        const [type = "", key = ""] = hostKey.split(" ");
        return [name, role, sshAddressOf(host), known ? "known" : "new", type, fingerprint(Buffer.from(key, "base64"))];
    });
    const width = (column: number) => Math.max(...rows.map((row) => row[column]?.length ?? 0));
    const lines = rows.map((row) => row.map((cell, column) => cell.padEnd(width(column))).join("  "));
    return [...lines, "", ...(hosts.every(({ known }) => known) ? [] : [COMPARE, ""])].join("\n");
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
