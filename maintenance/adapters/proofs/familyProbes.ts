import type { V1Pod } from "@kubernetes/client-node";
import { familyOf } from "../../../model/ipFamily";
import { networkScript, type NetworkTarget } from "../../../steps/proofs/networkScript";
import type { HostProbes } from "./probeFromPod";

/** A pod to probe. `address` is IPv4 if it has one. */
export interface PodTarget extends NetworkTarget {
    /** The other address of a dual-stack pod. */
    readonly ipv6?: string;
}

/** The probes of one address family. */
export interface FamilyProbes extends HostProbes {
    /** Prefixes the keys of its failures, which journals store; empty for IPv4. */
    readonly key: string;
}

/** A pod's addresses, whichever family is its primary one. */
export function addressesOf({ status }: V1Pod): Partial<Record<"address" | "ipv6", string | undefined>> {
    const all = status?.podIPs?.map(({ ip }) => ip) ?? [];
    const address = all.find((ip) => familyOf(ip) === "IPv4") ?? status?.podIP;
    return { address, ipv6: all.find((ip) => ip !== address) };
}

/** The probes of each family in which there is a target. @param resolvers the addresses of the DNS Service */
export function probesByFamily(
    pods: readonly PodTarget[],
    resolvers: readonly string[],
    domain: string,
): FamilyProbes[] {
    const all = pods.flatMap((pod) => (pod.ipv6 === undefined ? [pod] : [pod, { ...pod, address: pod.ipv6 }]));
    return ["IPv4", "IPv6"].flatMap((family) => {
        const own = all.filter(({ address }) => familyOf(address) === family);
        const resolver = resolvers.find((address) => familyOf(address) === family);
        const targets = [...own.map(({ pod }) => `pod ${pod} at `), ...(resolver === undefined ? [] : ["DNS at "])];
        const key = family === "IPv4" ? "" : family;
        return targets.length === 0 ? [] : [{ key, script: networkScript(own, resolver, domain), targets }];
    });
}
