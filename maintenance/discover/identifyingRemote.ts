import type { Duration } from "../../model/duration";
import { type ClusterInventory, hasMember, type InventoryHost } from "../../model/inventory";
import { OtherMachineError, type Remote, RemoteError, type RemoteHost, type Tunnels } from "../adapters/ssh/remote";
import { type FileDifference, UPDATE_FILE } from "../ports/fileDifference";
import { type Comparison, hasAddress, hostDifferences, otherMachine } from "./differences";
import { describeHost, type HostDescription } from "./hostDescription";

/** The cluster file's expectations, against which each machine is identified. */
export interface Identification {
    readonly inventory: ClusterInventory;
    readonly comparison: Comparison;
    readonly timeout: Duration;
    /** Whether a difference in its layout blocks a host. A different machine is always blocked. */
    readonly refuses: (difference: FileDifference) => boolean;
}

/**
 * For a cluster file, which need not pin host keys: sends nothing but the identity query to a machine until it has been identified as
 * its host. If that query fails, the command fails with the same error, and the next command queries again.
 */
export function identifyingRemote(remote: Remote & Tunnels, wanted: Identification): Remote & Tunnels {
    const verified = new Set(wanted.comparison.verified);
    // Each command sends its own identity query. A shared one could deadlock: a guarded command first checks the lock,
    // which may need a command on the same host.
    const verify = async ({ name }: RemoteHost): Promise<void> => {
        const host = wanted.inventory.hosts.find((each) => each.name === name);
        if (host === undefined || verified.has(name)) return;
        requireMatch(host, await describeHost(remote, host, { timeout: wanted.timeout }), wanted);
        verified.add(name);
    };
    return {
        exec: (host, command, options) => verify(host).then(() => remote.exec(host, command, options)),
        connect: (host, port, address) => verify(host).then(() => remote.connect(host, port, address)),
        close: () => remote.close(),
    };
}

function requireMatch(host: InventoryHost, found: HostDescription, wanted: Identification): void {
    const { inventory, comparison, refuses } = wanted;
    const mismatch = (why: string) => new RemoteError(host.name, `${why}; ${UPDATE_FILE}`);
    // A node behind NAT does not have its address.
    const bootId = comparison.nodes?.find(({ name }) => name === host.name)?.bootId;
    if (bootId === undefined || bootId !== found["boot-id"]) {
        const other = otherMachine(inventory.caHash, host, found);
        if (other !== undefined) throw new OtherMachineError(host.name, `${other}; ${UPDATE_FILE}`);
        if (!hasAddress(host, found)) throw mismatch("cannot be identified, because `ip address` prints nothing there");
    }
    if (host.role === "worker" && !hasMember(inventory, host.name)) return;
    const difference = hostDifferences(inventory, host, found).find(refuses);
    if (difference !== undefined) throw mismatch(difference.found);
}
