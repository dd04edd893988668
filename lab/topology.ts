import { LabError, exitCode } from "./errors";

/** A lab host's role. A bastion belongs to no cluster: other hosts are reached through it. */
export type LabRole = "loadBalancer" | "etcd" | "controlPlane" | "worker" | "bastion";

/** One machine of the lab. */
export interface LabHost {
    readonly name: string;
    readonly address: string;
    readonly role: LabRole;
    /** Spare hosts are started only by name, to be added to a running cluster and removed again. */
    readonly spare: boolean;
}

/** The lab's network: one bridge on this machine, with no route to the outside. */
export const labNetwork = {
    bridge: "lab0",
    gateway: "10.89.0.1",
    prefixLength: 24,
    cidr: "10.89.0.0/24",
    /** Only the hosts of a dual-stack profile have an address in it. */
    ipv6Cidr: "fd10:89::/64",
    /** The VIP that clients connect to, which keepalived moves between the load balancers. */
    virtualAddress: "10.89.0.10",
    /** The hosts' own name for their interface. */
    hostInterface: "host0",
} as const;

/** An address's counterpart in the management network: a second subnet of the same size on the same bridge. */
export function managementAddress(address: string): string {
    return address.replace(/^10\.89\.0\./, "10.89.1.");
}

/** An address's counterpart in the lab's IPv6 network: fd10:89::21 for 10.89.0.21. */
export function ipv6Address(address: string): string {
    return address.replace(/^10\.89\.0\./, "fd10:89::");
}

/** A host's hostname. As on a virtual machine from a template, it is unrelated to the name that the cluster has for the host. */
export function hostnameOf({ address }: Pick<LabHost, "address">): string {
    return `vm-${address.split(".")[3]}`;
}

/** The UDP port of a host's BMC, on this machine's loopback interface. */
export function bmcPort({ address }: LabHost): number {
    return 62_300 + Number(address.split(".")[3]);
}

const member =
    (role: LabRole, spare = false) =>
    (name: string, lastByte: number): LabHost => ({
        name,
        address: `10.89.0.${lastByte}`,
        role,
        spare,
    });
const loadBalancer = member("loadBalancer");
const controlPlane = member("controlPlane");
const worker = member("worker");

/** Every host the lab knows, the eight of the default topology first. */
export const labHosts: readonly LabHost[] = [
    loadBalancer("lb1", 11),
    loadBalancer("lb2", 12),
    controlPlane("cp1", 21),
    controlPlane("cp2", 22),
    controlPlane("cp3", 23),
    worker("w1", 31),
    worker("w2", 32),
    worker("w3", 33),
    member("bastion", true)("bastion", 5),
    member("loadBalancer", true)("lb3", 13),
    member("controlPlane", true)("cp4", 24),
    member("controlPlane", true)("cp5", 25),
    ...[15, 16, 17].map((lastByte, index) => member("etcd", true)(`e${index + 1}`, lastByte)),
    member("worker", true)("w4", 34),
    member("worker", true)("w5", 35),
    // From 106, because Services and tests use addresses from 40.
    ...Array.from({ length: 19 }, (_, index) => member("worker", true)(`w${index + 6}`, index + 106)),
];

/** Names of the hosts that `npm run lab` starts. */
export const defaultHostNames: readonly string[] = labHosts.filter((host) => !host.spare).map((host) => host.name);

/** Looks up a lab host by name. @throws LabError naming all known hosts */
export function findHost(name: string): LabHost {
    const host = labHosts.find((candidate) => candidate.name === name);
    if (host) return host;
    const known = labHosts.map((candidate) => candidate.name).join(", ");
    throw new LabError(`no lab host is named ${name}; expected one of ${known}`, exitCode.usage);
}
