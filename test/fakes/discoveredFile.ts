import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parse } from "yaml";
import { readClusterFile } from "../../maintenance/adapters/readClusterFile";
import { discoverBalancers } from "../../maintenance/discover/balancers";
import { clusterFileText } from "../../maintenance/discover/clusterFileText";
import type { ClusterInventory } from "../../model/inventory";
import { CLUSTER_FILE } from "./existingCluster";

/** The inventory that every command gets from `--cluster` for a file with this text. */
export function readAsCommands(text: string): ClusterInventory {
    const directory = mkdtempSync(join(tmpdir(), "quorate-discovered-"));
    try {
        writeFileSync(join(directory, "cluster.yaml"), text);
        return readClusterFile(join(directory, "cluster.yaml")).inventory;
    } finally {
        rmSync(directory, { recursive: true });
    }
}

/** `discoverBalancers`, which fails unless commands accept a cluster file with its result. */
export const discoverReadableBalancers: typeof discoverBalancers = async (remote, hosts, controlPlanes, endpoint) => {
    const balancers = await discoverBalancers(remote, hosts, controlPlanes, endpoint);
    const found = [...balancers.haproxy, ...(balancers.keepalived ?? [])].flatMap((entry) => entry.hosts);
    // Discovery refuses a load balancer host on which it finds nothing.
    const entries = hosts
        .filter(({ name, role }) => role !== "load-balancer" || found.includes(name))
        .map(({ name, role, address }) => ({ name, role, address }));
    readAsCommands(clusterFileText({ ...parse(CLUSTER_FILE), hosts: entries, balancers }, new Map()));
    return balancers;
};
