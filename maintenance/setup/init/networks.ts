import { Cidr } from "../../../model/address";
import { networkSchema } from "../../../model/cluster/network";
import type { ClusterConfigInput } from "../../../model/clusterConfig";
import { podPrefixFor } from "../../../model/networkRules";

/** The private address ranges (RFC 1918). */
const PRIVATE = ["10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16"].map((text) => Cidr.parse(text));

/**
 * The `network` settings for hosts in this network. Pod and Service networks are set only if the default overlaps the
 * hosts' network or is too small for the nodes. An invalid host network is left to the configuration's validation.
 */
export function networksFor(hosts: string, nodes: number): ClusterConfigInput["network"] {
    const parsed = networkSchema.safeParse({ hosts });
    if (!parsed.success) return { hosts };
    const usual = parsed.data;
    // Place the larger network first, because it fits in fewer places.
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

/**
 * The default network, or else the next private one of its size that overlaps none of these. The default if none is
 * free.
 */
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
