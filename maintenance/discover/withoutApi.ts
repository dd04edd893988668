import { X509Certificate } from "node:crypto";
import { isIPv4 } from "node:net";
import { CLUSTER_FILE_KIND, type ClusterFileInput } from "../../model/clusterFile";
import { STORED_FORMATS } from "../../model/storedFormat";
import { readClusterText } from "../adapters/readClusterFile";
import { RefusedError } from "../base/refusedError";
import { clusterFileText, withoutDefaults } from "./clusterFileText";
import { ownClusterError } from "./clusterObjects";
import { rootCaHashes } from "./differences";
import { type Discovery, type DiscoveryRequest, endpointOf, entryOf, installerOf, SUBJECT } from "./discover";
import { withEtcdHosts } from "./etcdHosts";
import { FIX_SSH, type FoundHost, hostname, nodeHost, refuseAny } from "./findHosts";
import { type HostDescription, ownIpv4 } from "./hostDescription";
import { withListedMembers } from "./listedMembers";
import { refuseOtherCluster, withFileSettings } from "./previousFile";
import { type Login, reach, type Reached } from "./reachHosts";

/**
 * Describes the control planes from their manifests, and the hosts of the members that etcd lists, over SSH alone. The file lacks `id` and the workers, so it serves only to repair
 * etcd, and to renew expired certificates.
 * @param destinations of the control planes
 * @throws RefusedError, ConfigError
 */
export async function discoverWithoutApi(
    { login, name, previous = {} }: Pick<DiscoveryRequest, "login" | "name" | "previous">,
    destinations: readonly string[],
): Promise<Discovery> {
    if (previous.id !== undefined)
        refuseAny(
            ["the file is complete already"],
            "pass it to `quorate recover` or `quorate certs renew` with --cluster, or save to another file",
        );
    const reached = await Promise.all(destinations.map((destination) => findControlPlane(login, destination)));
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
    const found: ClusterFileInput = {
        kind: CLUSTER_FILE_KIND,
        formatVersion: STORED_FORMATS.clusterFile.version,
        name: name ?? previous.name ?? `kubernetes-${caHash.slice(-6)}`,
        installer: installerOf(hosts),
        caHash,
        versions: { kubernetes: first.found["api.version"] ?? "v0.0.0", etcd: first.found["etcd.version"] ?? "0.0.0" },
        endpoint: await endpointOf({ server: first.found["server"] }, login, first),
        ssh: withoutDefaults(login.ssh, {}),
        hosts: hosts.map((host) => entryOf(host, previous)),
    };
    const text = clusterFileText(withFileSettings(found, previous), new Map());
    const { inventory } = readClusterText(text, SUBJECT);
    return { text, inventory, warnings: [...warnings, ...(isComplete ? [] : omittedPeers(hosts))] };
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

async function findControlPlane(login: Login, destination: string): Promise<FoundHost> {
    const refuse = (problem: string, next: string) => new RefusedError("discover", [problem], next);
    const result = await reach(login, { name: destination, withManifests: true });
    if (typeof result === "string") throw refuse(`SSH does not reach ${destination} (${result})`, FIX_SSH);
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
    try {
        const { subject } = new X509Certificate(Buffer.from(found["kubelet-certificate"] ?? "", "base64"));
        return /^CN=system:node:(.+)$/m.exec(subject)?.[1];
    } catch {
        return undefined;
    }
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
