import { isIPv4, isIPv6 } from "node:net";
import { z } from "zod";
import { defaultMember, type HostInput, isMemberByDefault } from "../../model/clusterFile";
import { hostLayoutSchema } from "../../model/hostLayout";
import { hostOfUrl } from "../../model/ipFamily";
import { listMembersScript } from "../../steps/discover/discoverScripts";
import { execOk } from "../adapters/ssh/remote";
import { errorLine, RefusedError } from "../base/errors";
import { withoutName } from "../base/withoutName";
import { withoutDefaults } from "./clusterFileText";
import type { FoundHost } from "./findHosts";
import { type HostDescription, observedLayout, ownIpv4 } from "./hostDescription";
import { hostAt, type Login, reach, type Reached, resolveOn } from "./reachHosts";

// Finds the etcd hosts of an existing cluster from etcd's own member list.

/** A member that has not started yet has no name. */
const listSchema = z.array(
    z.object({ name: z.string().default(""), peerURLs: z.array(z.url()), clientURLs: z.array(z.string()).nullish() }),
);

interface ListedMember {
    readonly name: string;
    readonly peerUrl: string;
    readonly clientUrl: string | undefined;
    /** The host whose member has listed it. */
    readonly source: FoundHost;
}

/** The result of {@link withListedMembers}. */
export interface CompletedHosts {
    readonly hosts: readonly FoundHost[];
    readonly warnings: readonly string[];
    /** Whether any member has returned its list. */
    readonly isComplete: boolean;
}

/**
 * Adds the hosts of all members in etcd's member list, which is available even without quorum. An unreachable host gets
 * the role and layout of the host that listed it, so that `quorate recover` knows what is lost.
 * @param identify the entry of a host that SSH has reached; undefined if it is not a server of this cluster
 */
export async function withListedMembers(
    login: Login,
    known: readonly FoundHost[],
    identify: (reached: Reached, address: string) => FoundHost | undefined,
): Promise<CompletedHosts> {
    const entries = known.map(({ entry }) => entry);
    const sources = known.filter(({ entry }) => entry.etcd?.member ?? isMemberByDefault(entry, entries));
    const lists = await Promise.all(sources.map((source) => listOn(login, source)));
    const listed = lists.filter((list) => typeof list !== "string").flat();
    const located = await Promise.all(
        [...new Map(listed.map((member) => [member.peerUrl, member])).values()].map(async (member) => ({
            member,
            host: await locate(login, known, member, identify),
        })),
    );
    const all = [...new Set([...known, ...located.map(({ host }) => host)])];
    const roles = all.map(({ entry }) => entry);
    const hosts = all.map((host) => {
        const { name, peerUrl, clientUrl } = located.find((each) => each.host === host)?.member ?? {};
        const member = name !== undefined || sources.includes(host);
        const defaults = { ...defaultMember(host.entry), member: isMemberByDefault(host.entry, roles) };
        const etcd = withoutDefaults({ member, name, clientUrl, peerUrl }, defaults);
        return { ...host, entry: { ...host.entry, etcd } };
    });
    const lost = hosts.flatMap(({ entry: { name }, failure }) =>
        failure === undefined
            ? []
            : `etcd has a member on ${name}, which cannot be read (${failure}); \`quorate recover\` would give it up, so if it still exists, pass --ssh-address ${name}=DESTINATION`,
    );
    const warnings = [...lists.filter((list) => typeof list === "string"), ...lost];
    return { hosts, warnings, isComplete: listed.length > 0 };
}

/** The started members, or why this host lists none. */
async function listOn(login: Login, source: FoundHost): Promise<ListedMember[] | string> {
    const { name, layout } = source.entry;
    const host = hostAt(login, source);
    try {
        const script = listMembersScript(hostLayoutSchema.parse(layout ?? {}));
        const output = await execOk(login.remote, host, script, { timeout: login.timeout, what: "the query" });
        if (output.startsWith("no data"))
            return `${name} has lost its etcd data; to repair etcd, pass another control plane to --control-plane`;
        return listSchema
            .parse(JSON.parse(output))
            .flatMap(({ name: member, peerURLs: [peerUrl], clientURLs }) =>
                member === "" || peerUrl === undefined
                    ? []
                    : { name: member, peerUrl, clientUrl: clientURLs?.[0], source },
            );
    } catch (error) {
        const why = withoutName(errorLine(error), host.name);
        return `etcd on ${name} does not list its members (${why}); \`quorate recover\` needs them, so run this again while etcd runs`;
    }
}

async function locate(
    login: Login,
    known: readonly FoundHost[],
    { name, peerUrl, source }: ListedMember,
    identify: Parameters<typeof withListedMembers>[2],
): Promise<FoundHost> {
    const hostname = hostOfUrl(peerUrl);
    const [address = hostname] = await resolveOn(login, source, hostname);
    const hasAddress = (found: HostDescription) => ownIpv4(found, address) !== undefined;
    const host = known.find(({ entry, found }) => entry.address === address || hasAddress(found));
    if (host !== undefined) return host;
    const mismatch = (found: HostDescription) =>
        hasAddress(found) ? undefined : `does not have the address ${address}`;
    const result = await reach(login, { name, address, mismatch, withManifests: true });
    const own = typeof result === "string" ? undefined : ownIpv4(result.found, address);
    const ipv4 = own ?? (isIPv6(address) ? await formerIpv4(login, source, name) : address);
    const identified = typeof result === "string" ? undefined : identify(result, ipv4);
    const etcdEndpoint = source.entry.layout?.etcdEndpoint?.replace(`//${source.entry.address}:`, `//${ipv4}:`);
    const assumed: HostInput["layout"] = { ...source.entry.layout, etcdEndpoint };
    if (identified !== undefined) {
        // Start from the assumed layout, because none can be read from an etcd unit that is down.
        const layout = { ...assumed, ...identified.entry.layout, ...observedLayout(identified.found) };
        return { ...identified, entry: { ...identified.entry, layout } };
    }
    const failure = typeof result === "string" ? result : "it is no longer a server of this cluster";
    return {
        destination: address,
        found: {},
        failure,
        entry: { name, role: source.entry.role, address: ipv4, layout: assumed },
    };
}

/** A cluster file lists each host by IPv4 address, also a lost one that etcd knows only by IPv6. @throws RefusedError */
async function formerIpv4(login: Login, source: FoundHost, name: string): Promise<string> {
    const given = Object.hasOwn(login.destinations, name) ? login.destinations[name] : undefined;
    const address = (await resolveOn(login, source, given ?? name)).find((each) => isIPv4(each));
    if (address !== undefined) return address;
    const found = `SSH does not reach the host of etcd member ${name}, and its IPv4 address is unknown`;
    throw new RefusedError("discover", [found], `pass the address that it has or had: --ssh-address ${name}=ADDRESS`);
}
