import { readFile } from "node:fs/promises";
import { privateKeyPath } from "../../lab/hosts";
import type { Remote, RemoteHost } from "../../maintenance/adapters/ssh/remote";
import { openSsh } from "../../maintenance/adapters/ssh/ssh";
import { type ClusterConfig, HostConfig, nodeHosts } from "../../model/clusterConfig";

/** A host of the lab as SSH reaches it. */
export function remoteHost({ name, address, hostKey }: HostConfig, { ssh }: ClusterConfig): RemoteHost {
    return { name, address, ssh: { user: ssh.user, port: ssh.port, hostKey } };
}

/** Runs `work` with SSH connections to the lab's hosts, and then closes them. An interrupt stops its commands. */
export async function withSsh<T>(work: (remote: Remote) => Promise<T>): Promise<T> {
    const remote = openSsh({ identity: { privateKey: await readFile(privateKeyPath(), "utf8") } });
    const stop = (): void => remote.close();
    process.once("SIGINT", stop).once("SIGTERM", stop);
    try {
        return await work(remote);
    } finally {
        process.off("SIGINT", stop).off("SIGTERM", stop);
        remote.close();
    }
}

/** Names of the hosts that become nodes. */
export function nodeNames(config: ClusterConfig): string[] {
    return nodeHosts(config).map(({ name }) => name);
}
