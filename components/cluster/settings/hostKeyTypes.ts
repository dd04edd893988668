import type { ClusterConfig } from "../../../model/clusterConfig";
import type { ConfigProblem } from "../../../model/configError";
import type { ClusterInventory } from "../../../model/inventory";

const MESSAGE =
    "is an RSA key, which Pulumi's command plugin can verify only with SHA-1 (ssh-rsa), disabled since OpenSSH 8.8; " +
    "pin the key that `ssh-keyscan -t ed25519 HOST` or `ssh-keyscan -t ecdsa HOST` prints";

const isRsa = (hostKey: unknown): boolean => typeof hostKey === "string" && hostKey.startsWith("ssh-rsa ");

/**
 * Reports pinned RSA host keys, with which `pulumi up` could not connect. A cluster that already has one may keep it
 * and add more.
 */
export function rsaHostKeyProblems(config: ClusterConfig, recorded: ClusterInventory | undefined): ConfigProblem[] {
    if (isRsa(recorded?.proxy?.hostKey) || recorded?.hosts.some(({ ssh }) => isRsa(ssh.hostKey))) return [];
    const pins = [
        ...config.hosts.map(({ hostKey }, index) => ({ path: `hosts[${index}].hostKey`, hostKey })),
        { path: "ssh.proxy.hostKey", hostKey: config.ssh.proxy?.hostKey },
    ];
    return pins.filter(({ hostKey }) => isRsa(hostKey)).map(({ path }) => ({ path, message: MESSAGE }));
}
