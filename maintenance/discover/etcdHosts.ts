import { isMemberByDefault } from "../../model/clusterFile";
import { hostLayoutSchema } from "../../model/hostLayout";
import { hostOfUrl } from "../../model/ipFamily";
import { openEtcd } from "../adapters/etcd/etcdctl";
import { type FoundHost, type FoundNodes, hostname, refuseAny, withUniqueNames } from "./findHosts";
import { type HostDescription, observedLayout, ownIpv4 } from "./hostDescription";
import { hostAt, type Login, reach, resolveOn } from "./reachHosts";

const NOT_RUNNING = "runs no etcd member as a static pod or a systemd unit";

/**
 * The nodes, followed by the etcd hosts that are no nodes, with `etcd.member` where needed. An etcd on a worker may be an application's, so it
 * counts only if an API server or another member names it.
 * @param listsMembers whether etcd is queried; only if all nodes are known
 * @throws RefusedError for a member that is not running, or whose host SSH does not reach
 */
export async function withEtcdHosts(
    login: Login,
    nodes: FoundNodes,
    { listsMembers = true } = {},
): Promise<FoundHost[]> {
    const used = await usedByApiServers(login, nodes, !listsMembers);
    const known = [...new Set([...nodes, ...used])];
    const urls = listsMembers ? await peerUrls(login, used[0]) : [];
    const peers = await Promise.all(hostnames(urls).map((name) => locate(login, nodes[0], known, name)));
    // A member without a host is reported when the member list is compared with the hosts.
    const members = [...new Set([...used, ...peers.filter((peer) => typeof peer !== "string")])];
    refuseAny(
        members
            .filter(({ found }) => !found["etcd"])
            .map(({ entry: { name }, failure }) =>
                failure === undefined ? `${name} ${NOT_RUNNING}` : `SSH does not reach ${name} (${failure})`,
            ),
        "etcd has a member on that host; keep the member, which counts toward quorum, and start it first",
    );
    const hosts = [...new Set([...nodes, ...members])];
    const entries = hosts.map(({ entry }) => entry);
    const described = hosts.map((host) => {
        const member = members.includes(host);
        const layout = { ...host.entry.layout, ...(member && observedLayout(host.found)) };
        const etcd = member === isMemberByDefault(host.entry, entries) ? undefined : { member };
        return { ...host, entry: { ...host.entry, layout, etcd } };
    });
    return withUniqueNames(described);
}

/**
 * The hosts of the etcd members that the API servers use.
 * @param mayBeLost whether it is enough that one of them is reachable
 */
async function usedByApiServers(login: Login, nodes: FoundNodes, mayBeLost: boolean): Promise<FoundHost[]> {
    const controlPlanes = nodes.filter(({ entry }) => entry.role === "control-plane");
    if (controlPlanes.every(({ found }) => found["etcd"])) return controlPlanes;
    const serversOf = ({ found }: FoundHost) =>
        hostnames(found["api.etcd-servers"]?.split(",") ?? ["https://localhost"]);
    const isLocal = (name: string) => ["localhost", "::1"].includes(name) || name.startsWith("127.");
    const names = [...new Set(controlPlanes.flatMap(serversOf))].filter((name) => !isLocal(name));
    const located = await Promise.all(names.map((name) => locate(login, nodes[0], nodes, name)));
    const failures = located.filter((host) => typeof host === "string");
    refuseAny(
        mayBeLost && failures.length < located.length ? [] : failures,
        "check that etcd runs there, and that `ssh HOST sudo true` works without a prompt; pass --ssh-address NAME=DESTINATION as needed",
    );
    return [
        ...controlPlanes.filter((host) => serversOf(host).some(isLocal)),
        ...located.filter((host) => typeof host !== "string"),
    ];
}

/** One URL of each member; none if this host cannot list them, which a later check reports. */
async function peerUrls(login: Login, on: FoundHost | undefined): Promise<string[]> {
    const { success, data: layout } = hostLayoutSchema.safeParse(on && observedLayout(on.found));
    if (on === undefined || !success) return [];
    const host = { ...hostAt(login, on), layout };
    const members = await openEtcd(login.remote)
        .members(host, { consistent: true })
        .catch(() => []);
    return members.flatMap((member) => member.peerUrls.slice(0, 1));
}

function hostnames(urls: readonly string[]): string[] {
    return [...new Set(urls.filter((url) => URL.canParse(url)).map(hostOfUrl))];
}

/** The host at this name or address, or why there is none. */
async function locate(
    login: Login,
    resolver: FoundHost,
    known: readonly FoundHost[],
    name: string,
): Promise<FoundHost | string> {
    const address = (await resolveOn(login, resolver, name)).find((each) => !each.startsWith("127."));
    if (address === undefined)
        return known.find(({ entry }) => entry.name === name) ?? `etcd server ${name} has no IPv4 address`;
    const hasAddress = (found: HostDescription) => ownIpv4(found, address) !== undefined;
    const host = known.find(({ entry }) => entry.address === address) ?? known.find(({ found }) => hasAddress(found));
    if (host !== undefined) return host;
    const mismatch = (found: HostDescription) => {
        if (!hasAddress(found)) return `does not have the address ${address}`;
        return found["etcd"] ? undefined : NOT_RUNNING;
    };
    const result = await reach(login, { name, address, mismatch });
    if (typeof result === "string") return `etcd server ${name} cannot be read (${result})`;
    return {
        ...result,
        entry: { name: hostname(result), role: "etcd", address: ownIpv4(result.found, address) ?? address },
    };
}
