import { createHash } from "node:crypto";
import { bech32 } from "@scure/base";
import type { ClusterConfigInput } from "../../../model/clusterConfig";

type Host = ClusterConfigInput["hosts"][number];

/** The hosts that are not workers. */
const FIXED: readonly Pick<Host, "name" | "role">[] = [
    { name: "lb1", role: "load-balancer" },
    { name: "lb2", role: "load-balancer" },
    { name: "cp1", role: "control-plane" },
    { name: "cp2", role: "control-plane" },
    { name: "cp3", role: "control-plane" },
];

/** The range of cluster sizes, in hosts: from one worker to what the pod network has room for. */
export const HOSTS = { least: FIXED.length + 1, most: 4_000 } as const;

/** A cluster of `size` hosts with default settings and snapshots. A larger one has the same hosts, and more workers. */
export function clusterOf(size: number): ClusterConfigInput {
    const hosts = Array.from({ length: size }, (_, index): Host => {
        const { name, role } = FIXED[index] ?? { name: `w${index - FIXED.length + 1}`, role: "worker" as const };
        // RFC 2544 reserves 198.18.0.0/15 for benchmarks.
        const address = `198.18.${1 + Math.floor(index / 250)}.${1 + (index % 250)}`;
        return { name, role, address, hostKey: hostKeyOf(name) };
    });
    return {
        name: "scale",
        versions: { kubernetes: "v1.36.3" },
        hosts,
        endpoint: { address: "198.18.0.10" },
        network: { hosts: "198.18.0.0/16", pods: "10.128.0.0/12" },
        artifacts: { source: "release" },
        snapshots: { recipients: [bech32.encode("age", bech32.toWords(keyOf("snapshots")))] },
    };
}

function keyOf(name: string): Buffer {
    return createHash("sha256").update(name).digest();
}

function hostKeyOf(name: string): string {
    const head = Buffer.from("\0\0\0\x0bssh-ed25519\0\0\0\x20");
    return `ssh-ed25519 ${Buffer.concat([head, keyOf(name)]).toString("base64")}`;
}
