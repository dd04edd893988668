import type { ClusterFileInput, HostInput } from "../../model/clusterFile";
import { RefusedError } from "../base/errors";
import { withoutDefaults } from "./clusterFileText";
import type { FoundHost } from "./findHosts";
import { knownHost } from "./reachHosts";

/** A cluster file that discovery updates, as it is written; empty for a new one. */
export type PreviousFile = Partial<ClusterFileInput>;

/** The wrong kubeconfig context must not point a cluster's name, hook and keys at another cluster. @throws RefusedError */
export function refuseOtherCluster(previous: PreviousFile, found: Pick<ClusterFileInput, "id" | "caHash">): void {
    const key = previous.id !== undefined && found.id !== undefined ? "id" : "caHash";
    if (previous[key] === undefined || previous[key] === found[key]) return;
    throw new RefusedError(
        "discover",
        [`the file describes another cluster: its ${key} is ${previous[key]}, but this cluster's is ${found[key]}`],
        "pass the right --context, or save to another file; if the cluster was recreated, remove id and caHash from the file",
    );
}

/** The name of a cluster whose ID is unknown, because its API is down. */
export function provisionalName(caHash: string): string {
    return `kubernetes-${caHash.slice(-6)}`;
}

/** The previous file's name, unless that is provisional: snapshots and runs have the name that discovery gives with the API. */
export function chosenName({ name, id, caHash = "" }: PreviousFile): string | undefined {
    return id === undefined && name === provisionalName(caHash) ? undefined : name;
}

/**
 * The load balancer hosts of the previous file that are inspected again. Those behind a hook are skipped, because they
 * may run software that discovery does not know.
 */
export function knownBalancers(previous: PreviousFile): string[] {
    const names = balancerHosts(previous).map(({ name }) => name);
    const keepalived = previous.balancers?.keepalived?.flatMap(({ hosts }) => hosts) ?? [];
    return names.filter((name) => !hasHook(previous) || keepalived.includes(name));
}

/** A host's entry with the operator's settings: its pool, its SSH login, and the paths that discovery cannot see. */
export function withHostSettings(entry: HostInput, { found, failure }: FoundHost, previous: PreviousFile): HostInput {
    const before = knownHost(previous.hosts, entry);
    if (before === undefined) return entry;
    const { outOfService, layout: { runtimeUnit, etcdCaFile, etcdCertFile, etcdKeyFile, encryptionFile } = {} } =
        before;
    if (failure !== undefined) return { ...before, name: entry.name, role: entry.role, address: entry.address };
    const isMounted = entry.layout?.encryptionFile !== undefined && found["api.encryption-on-host"] === undefined;
    const chosen = {
        ...(entry.layout?.runtimeUnit === undefined &&
            !["crio", "docker"].includes(runtimeUnit ?? "") && { runtimeUnit }),
        ...(etcdCaFile === entry.layout?.etcdCaFile && { etcdCertFile, etcdKeyFile }),
        ...(isMounted && { encryptionFile }),
    };
    const address = entry.ssh?.address ?? (before.ssh?.address && entry.address);
    return {
        ...before,
        etcd: undefined,
        ...entry,
        ssh: withoutDefaults({ ...before.ssh, ...entry.ssh, address }, {}),
        layout: withoutDefaults({ ...entry.layout, ...withoutDefaults(chosen, {}) }, {}),
        outOfService: entry.role === "worker" ? outOfService : undefined,
    };
}

/** The discovered file with every key that only the operator writes, and with its hosts in the previous order. */
export function withFileSettings(file: ClusterFileInput, previous: PreviousFile): ClusterFileInput {
    const isMissing = ({ name }: HostInput): boolean => !file.hosts.some((host) => host.name === name);
    const hosts = [...file.hosts, ...(hasHook(previous) ? balancerHosts(previous).filter(isMissing) : [])];
    const order = [...(previous.hosts ?? []), ...hosts].map(({ name }) => name);
    const merged = {
        ...previous,
        ...file,
        network: withoutDefaults({ pods: previous.network?.pods, ...file.network }, {}),
        hosts: hosts.sort((left, right) => order.indexOf(left.name) - order.indexOf(right.name)),
        ...(hasHook(previous) && {
            balancers: { ...hookBalancers(previous, hosts), keepalived: file.balancers?.keepalived },
        }),
    };
    return withoutRepeatedNames(merged, previous);
}

/** The file with each destination that `ssh.useNames` implies written out, which is how discovery handles hosts. */
export function withDestinations(file: PreviousFile): PreviousFile {
    if (!file.ssh?.useNames || file.hosts === undefined) return file;
    return { ...file, hosts: file.hosts.map((host) => ({ ...host, ssh: { address: host.name, ...host.ssh } })) };
}

/**
 * Collapses destinations into `ssh.useNames`. A new file gets it if SSH reaches most hosts by name; an existing file
 * keeps its choice.
 */
function withoutRepeatedNames(file: ClusterFileInput, previous: PreviousFile): ClusterFileInput {
    const named = file.hosts.filter(({ name, ssh }) => ssh?.address === name);
    const useNames = previous.ssh?.useNames ?? (previous.hosts === undefined && named.length * 2 > file.hosts.length);
    if (!useNames) return file;
    const hosts = file.hosts.map((host) => ({
        ...host,
        ssh: withoutDefaults({ address: host.address, ...host.ssh }, { address: host.name }),
    }));
    return { ...file, ssh: { ...file.ssh, useNames }, hosts };
}

function hookBalancers({ balancers }: PreviousFile, hosts: readonly HostInput[]): ClusterFileInput["balancers"] {
    const exists = ([server]: [string, number]): boolean => hosts.some(({ name }) => name === server);
    const hookBackends = balancers?.hookBackends?.map((backend) => ({
        ...backend,
        servers: Object.fromEntries(Object.entries(backend.servers).filter(exists)),
    }));
    return { ...balancers, hookBackends };
}

function hasHook({ balancers }: PreviousFile): boolean {
    return balancers?.balancerHook !== undefined;
}

function balancerHosts({ hosts = [] }: PreviousFile): HostInput[] {
    return hosts.filter(({ role }) => role === "load-balancer");
}
