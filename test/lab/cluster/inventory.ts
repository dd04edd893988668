import { readFileSync } from "node:fs";
import path from "node:path";
import { findHost } from "../../../lab/topology";
import { ROLES } from "../../../lab/cluster/stackConfig";
import type { ClusterConfigInput } from "../../../model/clusterConfig";
import type { ClusterLab } from "../clusterLab";

/** A lab host's name, address and pinned key, as in the configuration. */
export function hostEntry(lab: ClusterLab, name: string): { name: string; address: string; hostKey: string } {
    const [type, base64] = readFileSync(path.join(lab.state, `keys/host_${name}.pub`), "utf8").split(" ");
    return { name, address: findHost(name).address, hostKey: `${type} ${base64}` };
}

type HostInput = ClusterConfigInput["hosts"][number];

/** A lab host's complete configuration entry, with its default role. */
export function hostInput(lab: ClusterLab, name: string): HostInput {
    const { role } = findHost(name);
    if (role === "bastion") throw new Error(`${name} is a bastion; no cluster has one as its host`);
    return { ...hostEntry(lab, name), role: ROLES[role] };
}

/** Replaces a host in the configuration. Pass the same name twice to pin the host's current key. */
export function replaceHost(lab: ClusterLab, gone: string, come: string): void {
    const entry = hostEntry(lab, come);
    lab.configure((cluster) => ({
        ...cluster,
        hosts: cluster.hosts.map((host): HostInput => (host.name === gone ? { ...host, ...entry } : host)),
    }));
}

/** Adds hosts to the configuration. */
export function addHosts(lab: ClusterLab, names: readonly string[]): void {
    const more = names.map((name) => hostInput(lab, name));
    lab.configure((cluster) => ({ ...cluster, hosts: [...cluster.hosts, ...more] }));
}

/** Removes hosts from the configuration. */
export function removeHosts(lab: ClusterLab, names: readonly string[]): void {
    const stays = (host: HostInput) => !names.includes(host.name);
    lab.configure((cluster) => ({ ...cluster, hosts: cluster.hosts.filter(stays) }));
}
