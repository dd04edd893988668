import type { SnapshotStore } from "../../model/cluster/snapshots";
import type { SnapshotSecrets } from "../../model/snapshotSecrets";

/**
 * rclone's configuration of all stores (rclone.org/s3, rclone.org/sftp). Secret.
 * @param knownHosts the path of the file with the SFTP servers' host keys
 */
export function renderStoresConfig(
    stores: readonly SnapshotStore[],
    { stores: secrets = {} }: SnapshotSecrets,
    knownHosts: string,
): string {
    return stores
        .map((store) => {
            const secret = (secrets[store.name] ?? "").trim();
            const options = store.kind === "s3" ? s3(store, secret) : sftp(store, secret, knownHosts);
            const lines = Object.entries(options).map(([key, value]) => `${key} = ${value}\n`);
            return `[${store.name}]\n${lines.join("")}`;
        })
        .join("\n");
}

function s3({ endpoint, region, accessKeyId }: Extract<SnapshotStore, { kind: "s3" }>, secret: string) {
    return {
        type: "s3",
        provider: "Other",
        endpoint,
        region,
        access_key_id: accessKeyId,
        secret_access_key: secret,
        // Self-hosted stores seldom have a DNS name for each bucket.
        force_path_style: true,
        // The credentials may allow only object access.
        no_check_bucket: true,
    };
}

function sftp(
    { host, port, user, hostKey }: Extract<SnapshotStore, { kind: "sftp" }>,
    privateKey: string,
    knownHosts: string,
) {
    const [keyType] = hostKey.split(" ");
    return {
        type: "sftp",
        host,
        port,
        user,
        key_pem: privateKey.replaceAll(/\r?\n/g, "\\n"),
        known_hosts_file: knownHosts,
        // Asks for the pinned one of the server's keys. Older versions of rclone ignore this; see hostKeys.sh.
        host_key_algorithms: keyType === "ssh-rsa" ? "rsa-sha2-512 rsa-sha2-256 ssh-rsa" : keyType,
        // The server need not allow commands, because every upload is read back anyway.
        disable_hashcheck: true,
        shell_type: "none",
        set_modtime: false,
    };
}
