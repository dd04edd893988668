import type { ClusterFileInput } from "../../model/clusterFile";
import { withoutDefaults } from "./clusterFileText";

type File = Partial<ClusterFileInput>;

/** The file with each destination that `ssh.useNames` implies written out, which is how discovery handles hosts. */
export function withDestinations(file: File): File {
    if (!file.ssh?.useNames || file.hosts === undefined) return file;
    return { ...file, hosts: file.hosts.map((host) => ({ ...host, ssh: { address: host.name, ...host.ssh } })) };
}

/**
 * Collapses destinations into `ssh.useNames`. A new file gets it if SSH reaches most hosts by name; an existing file
 * keeps its choice.
 */
export function withoutRepeatedNames(file: ClusterFileInput, previous: File): ClusterFileInput {
    const named = file.hosts.filter(({ name, ssh }) => ssh?.address === name);
    const useNames = previous.ssh?.useNames ?? (previous.hosts === undefined && named.length * 2 > file.hosts.length);
    if (!useNames) return file;
    const hosts = file.hosts.map((host) => ({
        ...host,
        ssh: withoutDefaults({ address: host.address, ...host.ssh }, { address: host.name }),
    }));
    return { ...file, ssh: { ...file.ssh, useNames }, hosts };
}
