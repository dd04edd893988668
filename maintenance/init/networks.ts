import { Cidr } from "../../model/address";
import { networkSchema } from "../../model/cluster/network";
import type { ClusterConfigInput } from "../../model/clusterConfig";
import { podPrefixFor } from "../../model/networkRules";

/** What nobody has on the internet (RFC 1918). */
const PRIVATE = ["10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16"].map((text) => Cidr.parse(text));

/**
 * The networks of a cluster whose hosts are in this one. Those of pods and services stand in it only where the default one
 * overlaps the hosts', or is too small for the nodes. What is wrong with the hosts' own is left to the rules of the configuration.
 */
export function networksFor(hosts: string, nodes: number): ClusterConfigInput["network"] {
    const parsed = networkSchema.safeParse({ hosts });
    if (!parsed.success) return { hosts };
    const usual = parsed.data;
    // The bigger one first: it has fewer places.
    const services = freeNetwork(usual.services, [usual.hosts]);
    const prefix = podPrefixFor(nodes);
    const larger = prefix < usual.pods.prefix ? privateNetworks(prefix) : [];
    const pods = freeNetwork(larger.find((network) => network.overlaps(usual.pods)) ?? usual.pods, [
        usual.hosts,
        services,
    ]);
    return {
        hosts,
        ...(pods !== usual.pods && { pods: pods.toString() }),
        ...(services !== usual.services && { services: services.toString() }),
    };
}

/** The usual network, or the next private one of its size that is apart from these; the usual one when there is none. */
function freeNetwork(usual: Cidr, taken: readonly Cidr[]): Cidr {
    const all = privateNetworks(usual.prefix);
    const first = all.findIndex((network) => network.overlaps(usual));
    const inTurn = [usual, ...all.slice(first + 1), ...all.slice(0, first)];
    return inTurn.find((network) => !taken.some((other) => network.overlaps(other))) ?? usual;
}

function privateNetworks(prefix: number): readonly Cidr[] {
    return PRIVATE.flatMap((range) => networksIn(range, prefix));
}

function networksIn(range: Cidr, prefix: number): readonly Cidr[] {
    const count = prefix < range.prefix ? 0 : 2 ** (prefix - range.prefix);
    const size = 2 ** (32 - prefix);
    return Array.from({ length: count }, (_, index) => Cidr.parse(`${range.addressAt(index * size)}/${prefix}`));
}
