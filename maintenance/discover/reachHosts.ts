import { isIP, isIPv4 } from "node:net";
import { destinationSchema, type HostInput } from "../../model/clusterFile";
import type { Duration } from "../../model/duration";
import { storedPort, storedText, storedUser } from "../../model/storedValues";
import { resolveScript } from "../../steps/discover/discoverScripts";
import { parseDescribed } from "../adapters/host/described";
import { execOk, type Remote, type RemoteHost } from "../adapters/ssh/remote";
import { errorLine } from "../base/errors";
import { withoutName } from "../base/withoutName";
import { describeHost, type HostDescription } from "./hostDescription";

// Connects to hosts during discovery, when their SSH destinations are not known yet.

/** An SSH destination on the command line. */
export const givenDestination = storedText("an SSH destination: [USER@]HOST or ssh://[USER@]HOST:PORT", (text) => {
    const { destination, user, port } = parseDestination(text);
    return [
        destinationSchema.safeParse(destination),
        storedUser.optional().safeParse(user),
        storedPort.optional().safeParse(port),
    ].every(({ success }) => success);
});

/** How discovery logs in. */
export interface Login {
    readonly remote: Remote;
    readonly ssh: RemoteHost["ssh"];
    /** SSH destinations that the operator has given, by the name or address that the cluster uses. */
    readonly destinations: Readonly<Record<string, string>>;
    readonly timeout: Duration;
    /** The hosts of the file that is being updated. */
    readonly known?: readonly HostInput[] | undefined;
}

/** A host that SSH has reached. */
export interface Reached {
    readonly destination: string;
    readonly found: HostDescription;
    /** The SSH user and port: from its destination, or else from its entry in `known`. */
    readonly ssh?: HostInput["ssh"];
}

/** A host to look for. */
export interface HostLookup {
    readonly name: string;
    /** Tried if SSH does not reach the host by its name. */
    readonly address?: string | undefined;
    /** Why the host that responded is another one; undefined if it is the right one. */
    readonly mismatch?: (found: HostDescription) => string | undefined;
    /** An IP address. The host also reports the source address of its route to it. */
    readonly peer?: string | undefined;
    readonly withManifests?: boolean;
}

/** The entry with this name, else with this address. */
export function knownHost(
    hosts: Login["known"],
    { name, address }: Pick<HostLookup, "name" | "address">,
): HostInput | undefined {
    return hosts?.find((host) => host.name === name) ?? hosts?.find((host) => host.address === address);
}

/**
 * Connects to a host. Tries the operator's destination if there is one, and otherwise the cluster file's destination,
 * the name and the address. If none leads to the host, returns their errors.
 */
export async function reach(
    login: Login,
    { name, address, mismatch, ...query }: HostLookup,
): Promise<Reached | string> {
    const given = new Map(Object.entries(login.destinations)).get(name);
    const known = knownHost(login.known, { name, address });
    const fromFile = known?.ssh?.address ?? known?.address;
    const attempts = given === undefined ? [fromFile, name, address].filter((text) => text !== undefined) : [given];
    const failures: string[] = [];
    for (const text of new Set(attempts)) {
        const { destination, ...userAndPort } = parseDestination(text);
        const ssh = { ...known?.ssh, ...userAndPort };
        try {
            const host = hostAt(login, { destination, ssh });
            const found = await describeHost(login.remote, host, { timeout: login.timeout, ...query });
            const problem = mismatch?.(found);
            if (problem === undefined) return { destination, found, ssh };
            failures.push(`${destination} ${problem}`);
        } catch (error) {
            failures.push(`${destination}: ${withoutName(errorLine(error), destination)}`);
        }
    }
    return failures.join("; ");
}

/**
 * The hosts through which an SSH tunnel may reach the API before the nodes are known. By default, the kubeconfig's
 * server itself.
 */
export function relayHosts(login: Login, balancers: readonly string[], server: string): RemoteHost[] {
    const hostname = URL.canParse(server) ? new URL(server).hostname : "localhost";
    // A server on loopback is already a tunnel that the operator has opened.
    if (/^(localhost$|127\.|\[::1])/.test(hostname)) return [];
    const given = (text: string): RemoteHost => {
        const { destination, ...ssh } = parseDestination(text);
        return hostAt(login, { destination, ssh });
    };
    const saved = (login.known ?? [])
        .filter(({ role }) => role === "control-plane")
        .map(({ address, ssh }) => hostAt(login, { destination: ssh?.address ?? address, ssh }));
    const named = [...[...Object.values(login.destinations), ...balancers].map(given), ...saved];
    return named.length > 0 ? named : [given(hostname)];
}

/** Named after its destination: connections are kept by name, and the next attempt must not reuse this one's. */
export function hostAt(login: Login, { destination, ssh: own }: Omit<Reached, "found">): RemoteHost {
    const { user = login.ssh.user, port = login.ssh.port } = own ?? {};
    const name = own?.port === undefined ? destination : `${destination}:${port}`;
    return { name, address: destination, ssh: { user, port: port && Number(port) } };
}

/** An address, or the IPv4 addresses of a name as a host resolves it: its /etc/hosts or DNS may know more than the operator's. */
export async function resolveOn(login: Login, on: Reached, name: string): Promise<readonly string[]> {
    if (isIP(name)) return [name];
    const what = `resolving ${name}`;
    const output = await execOk(login.remote, hostAt(login, on), resolveScript([name], 20), { what });
    return parseDescribed(output).values(name).filter(isIPv4).sort();
}

/** The parts of `[USER@]HOST` or `ssh://[USER@]HOST[:PORT]`, as ssh takes them. */
export function parseDestination(text: string): { destination: string; user?: string; port?: number } {
    const [, target = text, port] = /^ssh:\/\/(.*?)(?::(\d+))?\/?$/.exec(text) ?? [];
    const at = target.lastIndexOf("@");
    return {
        destination: target.slice(at + 1),
        ...(at >= 0 && { user: target.slice(0, at) }),
        ...(port !== undefined && { port: Number(port) }),
    };
}
