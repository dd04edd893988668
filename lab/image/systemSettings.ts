import { mkdir, rm, symlink, writeFile } from "node:fs/promises";
import path from "node:path";
import { run } from "../process";

/** What an image has in addition to its packages. */
export interface SystemSettings {
    /** Contents by path. */
    readonly files: Readonly<Record<string, string>>;
    /** systemd units. */
    readonly enabled: readonly string[];
    readonly masked: readonly string[];
}

/** The settings that containers and virtual machines share. */
export const commonSettings: SystemSettings = {
    files: {
        "etc/ssh/sshd_config.d/10-lab.conf": `PermitRootLogin prohibit-password
PasswordAuthentication no
UseDNS no
MaxStartups 100:30:200
MaxSessions 64
`,
        "etc/resolv.conf": "nameserver 10.89.0.1\noptions timeout:1 attempts:1\n",
        "etc/machine-id": "uninitialized\n",
        // Newer than /usr, so that no host rebuilds its library cache at its first boot.
        "etc/.updated": "",
        "var/.updated": "",
    },
    enabled: ["systemd-networkd.service", "ssh.service"],
    // Timers that would spend CPU time on things a lab host has no use for.
    masked: ["apt-daily.timer", "apt-daily-upgrade.timer", "dpkg-db-backup.timer", "e2scrub_all.timer", "fstrim.timer"],
};

/** Applies the settings to an image's file system, and removes what must differ between its hosts. */
export async function configureSystem(root: string, { files, enabled, masked }: SystemSettings): Promise<void> {
    for (const [file, content] of Object.entries(files)) {
        const target = path.join(root, file);
        await mkdir(path.dirname(target), { recursive: true });
        await rm(target, { force: true });
        await writeFile(target, content);
    }
    await run("systemctl", [`--root=${root}`, "enable", ...enabled]);
    await run("systemctl", [`--root=${root}`, "mask", ...masked]);
    await removeIdentities(root);
    for (const folder of ["containerd", "kubelet", "etcd"]) {
        await mkdir(path.join(root, "var/lib", folder), { recursive: true });
    }
}

/** Removes the keys and IDs that packages generated, so that every host gets its own. */
async function removeIdentities(root: string): Promise<void> {
    for (const kind of ["ed25519", "ecdsa", "rsa"]) {
        const key = path.join(root, `etc/ssh/ssh_host_${kind}_key`);
        await rm(key, { force: true });
        await rm(`${key}.pub`, { force: true });
    }
    const busId = path.join(root, "var/lib/dbus/machine-id");
    await rm(busId, { force: true });
    await symlink("/etc/machine-id", busId);
}
