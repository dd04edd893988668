import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parse } from "yaml";
import { readClusterFile } from "../../maintenance/adapters/readClusterFile";
import { discoverBalancers } from "../../maintenance/discover/balancers";
import { clusterFileText } from "../../maintenance/discover/clusterFileText";
import type { ClusterInventory } from "../../model/inventory";
import { CLUSTER_FILE } from "./existingCluster";

/** Calls `read` with the path of a temporary file that has this text. */
export function withClusterFile<T>(text: string, read: (path: string) => T): T {
    const directory = mkdtempSync(join(tmpdir(), "quorate-discovered-"));
    try {
        writeFileSync(join(directory, "cluster.yaml"), text);
        return read(join(directory, "cluster.yaml"));
    } finally {
        rmSync(directory, { recursive: true });
    }
}

/** Parses a cluster file's text into an inventory, as `--cluster` does. */
export function readAsCommands(text: string): ClusterInventory {
    return withClusterFile(text, readClusterFile).inventory;
}

/** Calls `discoverBalancers`, and asserts that `--cluster` accepts a file with the result. */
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
