import { isIP, isIPv4 } from "node:net";
import type { HostInput } from "../../model/clusterFile";
import { Duration } from "../../model/duration";
import { isNode } from "../../model/hosts";
import { RefusedError } from "../base/errors";
import { staggered } from "../base/staggered";
import { keepalivedAddresses } from "../adapters/loadBalancers/keepalived/keepalivedSetup";
import { type ListedNode, ownClusterError } from "./clusterObjects";
import { hostAt, type Login, parseDestination, reach, type Reached } from "./reachHosts";
import { type HostDescription, observedLayout } from "./hostDescription";

// Finds the machine behind each Node over SSH, for `quorate discover`.

/** A host of the cluster, and what SSH found there. */
export interface FoundHost extends Reached {
    readonly entry: HostInput;
    /** Why SSH did not reach it; only a worker can have this. Its destination is then a guess. */
    readonly failure?: string;
}

/** The first is a control plane that SSH has reached. */
export type FoundNodes = readonly [FoundHost, ...FoundHost[]];

/** What to do about a host that SSH does not reach. */
export const FIX_SSH =
    "check that `ssh HOST sudo true` works without a prompt; pass --ssh-user, --ssh-address NAME=DESTINATION or --ask-sudo-password as needed";
const UNITS: Readonly<Record<string, string>> = { containerd: "containerd", "cri-o": "crio", docker: "docker" };

/** @throws RefusedError if there is any problem */
export function refuseAny(problems: readonly string[], next: string): void {
    if (problems.length > 0) throw new RefusedError("discover", problems, next);
}

/** The nodes, control planes first. Each is recognized by its boot ID. @throws RefusedError unless every control plane is usable */
export async function findNodes(login: Login, nodes: readonly ListedNode[]): Promise<FoundNodes> {
    refuseAny(
        nodes.filter(({ address }) => address === undefined).map(({ name }) => `${name} has no IPv4 InternalIP`),
        "quorate needs an IPv4 address for every node",
    );
    const limit = staggered(16, Duration.seconds(2));
    const find = async (node: ListedNode): Promise<FoundHost> => {
        const mismatch = (found: HostDescription) =>
            found["boot-id"] === node.bootId ? undefined : `is ${found["hostname"]}, whose boot ID is not the node's`;
        const result = await limit(() => reach(login, { name: node.name, address: node.address, mismatch }));
        if (typeof result !== "string") return nodeHost(node, result);
        return { ...nodeHost(node, { destination: node.address ?? "", found: {} }), failure: result };
    };
    const controlPlanes = await Promise.all(nodes.filter(({ role }) => role === "control-plane").map(find));
    const [first, ...others] = controlPlanes;
    if (first === undefined)
        throw new RefusedError("discover", ["no node is a control plane"], "quorate needs SSH to the control planes");
    requireControlPlanes(controlPlanes);
    const workers = await Promise.all(nodes.filter(({ role }) => role === "worker").map(find));
    const usesNames = controlPlanes.every(({ entry, destination }) => destination === entry.name);
    const guessed = (host: FoundHost): FoundHost => {
        const given = new Map(Object.entries(login.destinations)).get(host.entry.name);
        const { destination, ...ssh } = parseDestination(given ?? (usesNames ? host.entry.name : host.entry.address));
        return { ...host, destination, ssh };
    };
    return [first, ...others, ...workers.map((host) => (host.failure === undefined ? host : guessed(host)))];
}

/** A node's host entry, with the address and layout that were found on the host. */
export function nodeHost({ name, role, address = "", runtime }: ListedNode, reached: Reached): FoundHost {
    const advertised = reached.found["api.advertise-address"] ?? "";
    const layout = { runtimeUnit: UNITS[runtime], ...(role === "control-plane" && observedLayout(reached.found)) };
    return { ...reached, entry: { name, role, address: isIPv4(advertised) ? advertised : address, layout } };
}

function requireControlPlanes(hosts: readonly FoundHost[]): void {
    if (hosts.some(({ found }) => found["own"] !== undefined)) throw ownClusterError();
    refuseAny(
        hosts.flatMap(({ entry, failure }) =>
            failure === undefined ? [] : `SSH does not reach ${entry.name} (${failure})`,
        ),
        FIX_SSH,
    );
    refuseAny(
        hosts
            .filter(({ found }) => !found["api"])
            .map(({ entry }) => `${entry.name} runs no kube-apiserver static pod`),
        "discovery reads the running API servers, so start them first",
    );
}

/** The hosts that `--balancer` names, unless they are known already. @throws RefusedError for an unreachable one */
export async function findBalancerHosts(
    login: Login,
    names: readonly string[],
    known: readonly FoundHost[],
): Promise<FoundHost[]> {
    const peer = known[0]?.entry.address;
    const hosts = await Promise.all(
        names.map(async (name): Promise<FoundHost | string> => {
            const result = await reach(login, { name, peer });
            if (typeof result === "string") return `SSH does not reach load balancer ${name} (${result})`;
            const address = await ownAddress(login, result);
            if (address === undefined) return `load balancer ${name} has no route to ${peer}`;
            const listed = login.known?.find((host) => host.name === name || host.address === address);
            return { ...result, entry: { name: listed?.name ?? balancerName(result), role: "load-balancer", address } };
        }),
    );
    const failures = hosts.filter((host) => typeof host === "string");
    refuseAny(failures, `${FIX_SSH}; remove a retired load balancer from the cluster file`);
    const all = [...known, ...hosts.filter((host) => typeof host !== "string")];
    const isFirst = (host: FoundHost) => all.find(({ found }) => found["boot-id"] === host.found["boot-id"]) === host;
    return withUniqueNames([...known, ...all.slice(known.length).filter(isFirst)]).slice(known.length);
}

/** The name of a host that is no node. */
export function hostname({ destination, found }: Reached): string {
    const name = found["hostname"]?.toLowerCase() ?? "localhost";
    return name.startsWith("localhost") ? destination : name;
}

/** What the operator has called it, unless that is an address, or its hostname with another domain. */
function balancerName(reached: Reached): string {
    const [given, own] = [reached.destination, hostname(reached)];
    const isRelated = given.toLowerCase().split(".")[0] === own.split(".")[0];
    return isRelated || isIP(given) !== 0 ? own : given;
}

/** Names a host that is no node after its address if another host has its name, as clones of one template do. */
export function withUniqueNames(hosts: readonly FoundHost[]): FoundHost[] {
    return hosts.map((host) => {
        const { entry } = host;
        const isTaken = hosts.some((other) => other !== host && other.entry.name === entry.name);
        return isTaken && !isNode(entry) ? { ...host, entry: { ...entry, name: entry.address } } : host;
    });
}

/**
 * A host's own IP address: the source address of its route to the nodes. If that source is a VIP, which happens when
 * the VIP has a longer prefix, the host's closest other address is used.
 */
async function ownAddress(login: Login, reached: Reached): Promise<string | undefined> {
    const { source, addresses = "" } = reached.found;
    if (source === undefined) return undefined;
    const vips = await keepalivedAddresses(login.remote, hostAt(login, reached));
    const bits = (address: string): number => address.split(".").reduce((sum, part) => sum * 256 + Number(part), 0);
    const shared = (address: string): number => Math.clz32(bits(address) ^ bits(source));
    const others = addresses.split(" ").filter((address) => isIPv4(address) && !address.startsWith("127."));
    return [source, ...others.sort((a, b) => shared(b) - shared(a))].find((address) => !vips.includes(address));
}
