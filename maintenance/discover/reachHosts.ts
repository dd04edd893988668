import { isIPv4 } from "node:net";
import type { Duration } from "../../model/duration";
import { resolveScript } from "../../steps/discover/discoverScripts";
import { parseDescribed } from "../adapters/host/described";
import { execOk, type Remote, type RemoteHost } from "../adapters/ssh/remote";
import { errorLine } from "../base/errorLine";
import { withoutName } from "../base/withoutName";
import { describeHost, type HostDescription } from "./hostDescription";

/** How discovery logs in. */
export interface Login {
    readonly remote: Remote;
    readonly ssh: { readonly user?: string; readonly port?: number };
    /** SSH destinations that the operator has given, by the name or address that the cluster uses. */
    readonly destinations: Readonly<Record<string, string>>;
    readonly timeout: Duration;
}

/** A host that SSH has reached. */
export interface Reached {
    readonly destination: string;
    readonly found: HostDescription;
}

/** A host to look for. */
export interface Wanted {
    readonly name: string;
    /** Tried after the name. */
    readonly address?: string | undefined;
    /** Why the host that responded is another one; undefined if it is the right one. */
    readonly mismatch?: (found: HostDescription) => string | undefined;
    /** See `describeScript`. */
    readonly peer?: string | undefined;
}

/** Tries the operator's destination, or else the name and then the address. Returns the failure of each if none is the host. */
export async function reach(login: Login, { name, address, mismatch, peer }: Wanted): Promise<Reached | string> {
    const given = new Map(Object.entries(login.destinations)).get(name);
    const failures: string[] = [];
    for (const destination of new Set(given === undefined ? [name, address ?? name] : [given])) {
        try {
            const found = await describeHost(login.remote, hostAt(login, destination), {
                timeout: login.timeout,
                peer,
            });
            const problem = mismatch?.(found);
            if (problem === undefined) return { destination, found };
            failures.push(`${destination} ${problem}`);
        } catch (error) {
            failures.push(`${destination}: ${withoutName(errorLine(error), destination)}`);
        }
    }
    return failures.join("; ");
}

/** Named after its destination: connections are kept by name, and the next attempt must not reuse this one's. */
function hostAt({ ssh }: Login, destination: string): RemoteHost {
    return { name: destination, address: destination, ssh };
}

/** The IPv4 addresses of a name, as a host resolves it: its /etc/hosts or DNS may know more than the operator's. */
export async function resolveOn(login: Login, { destination }: Reached, name: string): Promise<readonly string[]> {
    if (isIPv4(name)) return [name];
    const what = `resolving ${name}`;
    const output = await execOk(login.remote, hostAt(login, destination), resolveScript([name], 20), { what });
    return parseDescribed(output).values(name).filter(isIPv4).sort();
}
