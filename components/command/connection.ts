import type { types } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import type { ClusterConfig, HostConfig } from "../../model/clusterConfig";
import { sshAddressOf, sshLogin } from "../../model/hosts";

export type Connection = types.input.remote.ConnectionArgs;

/**
 * The SSH connection settings for one host. Build connections only here, and never spread another object into one: the
 * command plugin rejects unknown properties, and then prints the whole object, including the private key.
 *
 * The caller must mark the result as a secret. The host key is always pinned (TRAPS 60). Without a private key, the
 * operator's SSH agent is used.
 *
 * @param attempts connection attempts before giving up; each retry waits up to 5 s (TRAPS 61)
 */
export function connectionTo(
    host: Pick<HostConfig, "address" | "hostKey" | "sshAddress" | "sshUser" | "sshPort">,
    ssh: ClusterConfig["ssh"],
    privateKey: pulumi.Output<string> | undefined,
    attempts: number,
): pulumi.Output<Connection> {
    const server = { host: sshAddressOf(host), hostKey: host.hostKey, ...sshLogin({ ssh }, host) };
    return pulumi.output(privateKey).apply((key) => ({
        ...login(server, key, attempts),
        ...(ssh.proxy === undefined ? {} : { proxy: login(ssh.proxy, key, 10) }),
    }));
}

function login(server: NonNullable<ClusterConfig["ssh"]["proxy"]>, key: string | undefined, attempts: number) {
    return {
        host: server.host,
        port: server.port,
        user: server.user,
        hostKey: server.hostKey,
        dialErrorLimit: attempts,
        perDialTimeout: 15,
        ...(key === undefined ? {} : { privateKey: key }),
    };
}
