import { X509Certificate } from "node:crypto";
import { isIPv4 } from "node:net";
import {
    CLUSTER_FILE_KIND,
    type ClusterFileInput,
    clusterFileInventory,
    parseClusterFile,
} from "../../model/clusterFile";
import { nameSchema } from "../../model/fields";
import { STORED_FORMATS } from "../../model/storedFormat";
import { readClusterText } from "../adapters/readClusterFile";
import type { Remote } from "../adapters/ssh/remote";
import { attempt } from "../../model/attempt";
import { errorLine, RefusedError } from "../base/errors";
import { balancersOf } from "./balancers";
import { clusterFileText, withoutDefaults } from "./clusterFileText";
import { ownClusterError } from "./clusterObjects";
import { rootCaHashes } from "./differences";
import { type Discovery, type DiscoveryRequest, endpointOf, entryOf, installerOf, SUBJECT } from "./discover";
import { withEtcdHosts } from "./etcdHosts";
import { findBalancerHosts, FIX_SSH, type FoundHost, hostname, nodeHost, refuseAny } from "./findHosts";
import { type HostDescription, ownIpv4 } from "./hostDescription";
import { withListedMembers } from "./listedMembers";
import { knownBalancers, provisionalName, refuseOtherCluster, withFileSettings } from "./previousFile";
import { type Login, reach, type Reached } from "./reachHosts";

/**
 * Describes the control planes from their manifests, and the hosts of the members that etcd lists, over SSH alone. The file lacks `id` and the workers, so it serves only to repair
 * etcd, and to renew expired certificates.
 * @param destinations of control planes, of which SSH must reach one
 * @throws RefusedError, ConfigError
 */
export async function discoverWithoutApi(
    {
        login,
        name,
        previous = {},
        balancers = [],
    }: Pick<DiscoveryRequest, "login" | "name" | "previous"> & Partial<Pick<DiscoveryRequest, "balancers">>,
    destinations: readonly string[],
): Promise<Discovery> {
    if (previous.id !== undefined)
        refuseAny(
            ["the file is complete already"],
            "pass it to `quorate recover` or `quorate certs renew` with --cluster, or save to another file",
        );
    const results = await Promise.all(destinations.map((destination) => findControlPlane(login, destination)));
    const reached = results.filter((result) => typeof result !== "string");
    const unreached = results.filter((result) => typeof result === "string");
    if (reached.length === 0) refuseAny(unreached, FIX_SSH);
    const [first, ...others] = new Map(reached.map((host) => [host.found["boot-id"], host])).values();
    const [caHash] = rootCaHashes(first?.found ?? {});
    if (first === undefined || caHash === undefined)
        throw new RefusedError("discover", [`${destinations[0]} has no readable cluster CA`], "restore its ca.crt");
    refuseAny(
        others
            .filter(({ found }) => !rootCaHashes(found).includes(caHash))
            .map(({ destination }) => `${destination} has another CA than ${first.destination}`),
        "pass only the control planes of one cluster",
    );
    refuseOtherCluster(previous, { caHash });
    const servers = await withEtcdHosts(login, [first, ...others], { listsMembers: false });
    const { hosts, warnings, isComplete } = await withListedMembers(login, servers, (host, address) =>
        serverOf(host, address, caHash),
    );
    const separate = await findBalancerHosts(
        login,
        [...balancers, ...knownBalancers(previous)],
        hosts.filter(({ failure }) => failure === undefined),
    );
    const snapshotName = hosts.map(({ found }) => nameSchema.safeParse(found[`snapshot.${caHash}`]).data).find(Boolean);
    const draft: ClusterFileInput = {
        kind: CLUSTER_FILE_KIND,
        formatVersion: STORED_FORMATS.clusterFile.version,
        name: name ?? previous.name ?? snapshotName ?? provisionalName(caHash),
        installer: installerOf(hosts),
        caHash,
        versions: { kubernetes: first.found["api.version"] ?? "v0.0.0", etcd: first.found["etcd.version"] ?? "0.0.0" },
        endpoint: await endpointOf({ server: first.found["server"] }, login, first),
        ssh: withoutDefaults(login.ssh, {}),
        hosts: [...hosts, ...separate].map((host) => entryOf(host, previous)),
    };
    const found = await findBalancers(login, draft, hosts).catch(errorLine);
    const file = typeof found === "string" ? draft : { ...draft, balancers: found };
    const text = clusterFileText(withFileSettings(file, previous), new Map());
    const { inventory } = readClusterText(text, SUBJECT);
    const unread = typeof found === "string" ? [`the load balancers cannot be read (${found})`] : [];
    return {
        text,
        inventory,
        warnings: [...unreached, ...warnings, ...unread, ...(isComplete ? [] : omittedPeers(hosts))],
    };
}

/** With these in the file, a recovery takes the lost control planes out of rotation. */
async function findBalancers(
    { remote }: Login,
    draft: ClusterFileInput,
    servers: readonly FoundHost[],
): Promise<ClusterFileInput["balancers"]> {
    const inventory = clusterFileInventory(parseClusterFile(draft, SUBJECT), SUBJECT);
    // A lost host is still a server of the load balancers, but runs none.
    const isLost = (name: string) => servers.some(({ entry, failure }) => entry.name === name && failure !== undefined);
    const withoutLost: Remote = {
        exec: (host, ...command) =>
            isLost(host.name) ? Promise.resolve({ code: 0, stdout: "", stderr: "" }) : remote.exec(host, ...command),
        close: () => remote.close(),
    };
    return balancersOf(withoutLost, inventory);
}

/** The host of a listed member, unless it was reinstalled. */
function serverOf(reached: Reached, peerAddress: string, caHash: string): FoundHost | undefined {
    const { etcd, api, runtime = "containerd" } = reached.found;
    if (api === undefined)
        return etcd === undefined
            ? undefined
            : { ...reached, entry: { name: hostname(reached), role: "etcd", address: peerAddress } };
    const name = nodeName(reached.found);
    if (name === undefined || !rootCaHashes(reached.found).includes(caHash)) return undefined;
    return nodeHost({ name, role: "control-plane", address: peerAddress, bootId: undefined, runtime }, reached);
}

/** A control plane, or why SSH does not reach it. */
async function findControlPlane(login: Login, destination: string): Promise<FoundHost | string> {
    const refuse = (problem: string, next: string) => new RefusedError("discover", [problem], next);
    const result = await reach(login, { name: destination, withManifests: true });
    if (typeof result === "string") return `SSH does not reach ${destination} (${result})`;
    const { own, runtime = "containerd", "api.advertise-address": advertised = "" } = result.found;
    const address = ownIpv4(result.found, advertised) ?? advertised;
    if (own !== undefined) throw ownClusterError();
    if (!isIPv4(address))
        throw refuse(
            `${destination} has no kube-apiserver manifest whose --advertise-address is IPv4, or on an interface that also has IPv4`,
            "pass only control planes to --control-plane",
        );
    const name = nodeName(result.found);
    if (name !== undefined)
        return nodeHost({ name, role: "control-plane", address, bootId: undefined, runtime }, result);
    throw refuse(
        `the node name of ${destination} is unknown, because /var/lib/kubelet/pki/kubelet-client-current.pem has none`,
        "run `kubeadm certs renew all` on each control plane, and restart its static pods",
    );
}

/** Never the host name, which may differ: the renewal signs a kubelet certificate for this name. */
function nodeName(found: HostDescription): string | undefined {
    const certificate = attempt(() => new X509Certificate(Buffer.from(found["kubelet-certificate"] ?? "", "base64")));
    return /^CN=system:node:(.+)$/m.exec(certificate?.subject ?? "")?.[1];
}

/**
 * The etcd peers in --initial-cluster that are not among these hosts. This is only a hint, because that flag lists the
 * members at the time when one of them joined.
 */
function omittedPeers(hosts: readonly FoundHost[]): string[] {
    const peers = hosts.flatMap(({ found }) => found["etcd.initial-cluster"]?.match(/(?<=\/\/)[\d.]+(?=:)/g) ?? []);
    return [...new Set(peers)]
        .filter((peer) => !hosts.some(({ found }) => found["addresses"]?.split(" ").includes(peer)))
        .map((peer) => `etcd had a member at ${peer}; if that host still exists, add it with --control-plane`);
}
