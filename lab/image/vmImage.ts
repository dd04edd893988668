import { unpackDebian } from "../artifacts/debian";
import { ensureCached } from "../cache";
import { LabError, exitCode } from "../errors";
import { runInRoot } from "../process";
import { ensurePrograms, vmPrograms } from "../programs";
import type { Progress } from "../progress";
import { recipeHash } from "../settings";
import type { HostImage } from "./hostImage";
import { quoratePackages, repositoryOnHost, repositoryScript } from "./packageRepository";
import { type SystemSettings, commonSettings, configureSystem } from "./systemSettings";

const request = {
    variant: "minbase",
    suite: "bookworm",
    packages: [
        ...["linux-image-cloud-amd64", "initramfs-tools", "udev", "kmod", "apparmor"],
        ...["systemd", "systemd-sysv", "dbus", "openssh-server", "iproute2", "procps", "sudo"],
    ],
    // Debian 12 has no Pound.
    downloads: { packages: quoratePackages.filter((name) => name !== "pound"), directory: repositoryOnHost },
} as const;

const system: SystemSettings = {
    ...commonSettings,
    files: { ...commonSettings.files, "etc/fstab": "/dev/vda / ext4 defaults 0 1\n/dev/vdb none swap sw 0 0\n" },
};

/**
 * The same image for a virtual machine: its base is Debian 12 with Debian's kernel. Installs QEMU if it is missing.
 *
 * @throws LabError on a machine that is not amd64
 */
export async function ensureVmImage(image: HostImage, progress: Progress): Promise<HostImage> {
    if (process.arch !== "x64") {
        throw new LabError(`this machine is ${process.arch}; the trait vm needs amd64`, exitCode.usage);
    }
    await ensurePrograms(vmPrograms, progress);
    const base = await ensureCached(`vm-image-${recipeHash(request, repositoryScript, system)}`, (directory) =>
        progress.during("virtual machine file system", async (detail) => {
            await unpackDebian(request, directory, detail);
            await runInRoot(directory, ["sh", "-c", repositoryScript]);
            await configureSystem(directory, system);
        }),
    );
    return { ...image, lower: [...image.lower.slice(0, -1), base] };
}
