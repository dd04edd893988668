import { isIPv4 } from "node:net";
import type { Duration } from "../../model/duration";
import { layoutOf } from "../../model/hostLayout";
import { type ClusterInventory, hasMember, type InventoryHost, inventoryNodes } from "../../model/inventory";
import { keyHashes } from "../adapters/host/keyHashes";
import type { ApiCaller } from "../adapters/kubernetes/client/apiCaller";
import { openDrainStore } from "../adapters/kubernetes/runRecords";
import type { Remote } from "../adapters/ssh/remote";
import { attempt } from "../../model/attempt";
import { errorLine } from "../base/errors";
import { markDrained } from "../ports/drains";
import type { FileDifference } from "../ports/fileDifference";
import { type ClusterIdentity, readIdentity } from "./clusterObjects";
import { describeHost, type HostDescription, observedLayout } from "./hostDescription";

// Compares a cluster file with the live cluster, so that commands do not act on an outdated description.

/** The result of comparing a cluster file with its cluster. */
export interface Comparison {
    readonly differences: readonly FileDifference[];
    /** Hosts whose machine has been identified and has no difference. */
    readonly verified: readonly string[];
    /** Why the nodes were not compared. */
    readonly apiFailure?: string;
    readonly nodes?: ClusterIdentity["nodes"];
}

/** An operator may choose another client certificate for etcd, so those keys are not compared. */
const COMPARED = ["apiPort", "pkiDirectory", "encryptionFile", "etcdUnit", "etcdDataDirectory"] as const;

/**
 * Compares the file with the Nodes, and with the processes on control planes and etcd hosts. Whatever is down is not compared, so this
 * never fails; `identifyingRemote` checks such a host later. The members of etcd are compared by the preflight checks of each run.
 */
export async function compareWithCluster(
    inventory: ClusterInventory,
    { remote, api, timeout }: { readonly remote: Remote; readonly api: () => ApiCaller; readonly timeout: Duration },
): Promise<Comparison> {
    const servers = inventory.hosts.filter(({ name, role }) => role === "control-plane" || hasMember(inventory, name));
    const identify = async () => readIdentity(api());
    const verified: string[] = [];
    const compare = async (host: InventoryHost) => {
        const found = await describeHost(remote, host, { timeout }).catch(() => ({}));
        const differences = hostDifferences(inventory, host, found);
        if (differences.length === 0 && hasAddress(host, found)) verified.push(host.name);
        return differences;
    };
    const [live, ...onHosts] = await Promise.all([identify().catch(errorLine), ...servers.map(compare)]);
    if (typeof live === "string") return { differences: onHosts.flat(), verified, apiFailure: live };
    const hasAll = inventoryNodes(inventory).every(({ name }) => live.nodes.some((node) => node.name === name));
    // An operator or a cloud controller may delete the Node of a host that is fenced or drained.
    const drains = hasAll
        ? {}
        : await openDrainStore(api())
              .read()
              .catch(() => ({}));
    const differences = [...nodeDifferences(markDrained(inventory, drains), live), ...onHosts.flat()];
    return { differences, verified, nodes: live.nodes };
}

/** Whether the machine has the host's address, or its API server advertises that address. */
export function hasAddress({ address }: InventoryHost, found: HostDescription): boolean {
    const own = found["addresses"]?.split(" ") ?? [];
    return [found["api.advertise-address"], found["manifest.advertise-address"], ...own].includes(address);
}

function nodeDifferences(inventory: ClusterInventory, { id, nodes }: ClusterIdentity): FileDifference[] {
    const declared = inventoryNodes(inventory);
    const skipped = inventory.outOfService ?? [];
    const differ = (subject: string, found: string, affectsData = false) => [{ subject, found, affectsData }];
    if (inventory.foundingId === undefined)
        return differ("id", "it is missing, as in a file that was written without the API");
    const isRecreated = id.replaceAll("-", "") !== inventory.foundingId;
    return [
        ...(isRecreated ? differ("kube-system", `its UID is ${id}, which is not the file's id`) : []),
        ...nodes.flatMap(({ name, role, address }) => {
            const host = declared.find((each) => each.name === name);
            const isControlPlane = role === "control-plane";
            if (host === undefined)
                return skipped.includes(name)
                    ? []
                    : differ(name, `this ${role} node is not in the file`, isControlPlane);
            if (host.role !== role)
                return differ(name, `its role is ${role}, but ${host.role} in the file`, isControlPlane);
            // A control plane's address is that of its API server.
            if (isControlPlane || address === undefined || address === host.address) return [];
            return differ(name, `its address is ${address}, but ${host.address} in the file`);
        }),
        ...declared
            .filter(({ name }) => !skipped.includes(name) && !nodes.some((node) => node.name === name))
            .flatMap(({ name }) => differ(name, "it is in the file, but the cluster has no such node")),
    ];
}

/** Why the machine that SSH reaches is not this host of this cluster; undefined if nothing says so. */
export function otherMachine(caHash: string, { address }: InventoryHost, found: HostDescription): string | undefined {
    const advertised = found["api.advertise-address"] ?? found["manifest.advertise-address"] ?? "";
    if (isIPv4(advertised) && advertised !== address)
        return `SSH reaches a host whose API server is at ${advertised}, but the file has ${address}`;
    if (advertised !== address && found["addresses"]?.split(" ").includes(address) === false)
        return `SSH reaches a host without the address ${address}`;
    const hashes = rootCaHashes(found);
    if (hashes.length === 0 || hashes.includes(caHash)) return undefined;
    return "SSH reaches a host of another cluster: its CA does not match the file's caHash";
}

/** None if the host's CA file is missing or damaged. */
export function rootCaHashes(found: HostDescription): readonly string[] {
    return attempt(() => keyHashes(Buffer.from(found["root-ca"] ?? "", "base64").toString())) ?? [];
}

/** How a machine differs from a host of the file. */
export function hostDifferences(
    { etcd, caHash }: ClusterInventory,
    host: InventoryHost,
    found: HostDescription,
): FileDifference[] {
    const differ = (what: string) => [{ subject: host.name, found: what, affectsData: true }];
    const other = otherMachine(caHash, host, found);
    if (other !== undefined) return differ(other);
    const [observed, declared] = [observedLayout(found), layoutOf(host)];
    const isMember = etcd.members.some((member) => member.host === host.name);
    // The API server names the path in its container. Where the host has no such file, the operator has written the host's path.
    const isMounted = observed.encryptionFile !== undefined && found["api.encryption-on-host"] === undefined;
    return COMPARED.filter((key) => key in observed && (observed[key] ?? layoutOf({})[key]) !== declared[key])
        .filter((key) => isMember || !key.startsWith("etcd"))
        .filter((key) => !(key === "encryptionFile" && isMounted && declared.encryptionFile !== undefined))
        .flatMap((key) =>
            differ(`layout.${key} is ${observed[key] ?? "not set"}, but ${declared[key] ?? "not set"} in the file`),
        );
}
