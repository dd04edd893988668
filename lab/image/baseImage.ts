import { ensureCached } from "../cache";
import { runInRoot } from "../process";
import type { Progress } from "../progress";
import { recipeHash } from "../settings";
import { debianSuite, unpackDebian } from "../artifacts/debian";
import { quoratePackages, repositoryOnHost, repositoryScript } from "./packageRepository";
import { addStrangeParts, strangeParts } from "./strangeParts";
import { type SystemSettings, commonSettings, configureSystem } from "./systemSettings";

const packages = [
    ...["systemd", "systemd-sysv", "dbus", "openssh-server", "jq", "iproute2", "ipset", "iputils-ping"],
    ...["kmod", "procps", "mount", "util-linux", "xz-utils", "sudo", "tcsh", "eatmydata"],
];

/** Also in the repository, for tests of automatic updates: a library that most services use, and what restarts them. */
const testPackages = ["libssl3t64", "needrestart"];

/** Installs the shared libraries that quorate's packages need, so that each host unpacks only the packages themselves. */
const installLibraries = `set -e
apt-get update
apt-get install --simulate ${quoratePackages.join(" ")} >/tmp/plan
DEBIAN_FRONTEND=noninteractive apt-get install --yes $(awk '$1 == "Inst" && $2 ~ /^lib/ { print $2 }' /tmp/plan)
rm -rf /tmp/plan /var/lib/apt/lists/* /var/cache/apt/*.bin`;

/** Even with unsafe-io, dpkg calls fsync about 200 times for a node's packages, on the disk that all hosts share. */
const dpkgWithoutFsync = `set -e
mkdir /usr/libexec/lab
ln -s /usr/bin/eatmydata /usr/libexec/lab/dpkg
echo 'Dir::Bin::dpkg "/usr/libexec/lab/dpkg";' >/etc/apt/apt.conf.d/10lab`;

const scripts = [repositoryScript, installLibraries, dpkgWithoutFsync];

/** A container's kernel interfaces are read-only until this unit has run. */
const writableKernel = `[Unit]
Description=Make kernel interfaces writable and mounts shared, as on a machine
DefaultDependencies=no
Before=systemd-sysctl.service local-fs-pre.target sysinit.target
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/sh -c 'for m in /proc/sys /sys/fs/cgroup /sys/fs/cgroup/*; do mountpoint -q $m && mount -o remount,bind,rw $m; done; mount --make-rshared /'
[Install]
WantedBy=sysinit.target
`;

const system: SystemSettings = {
    files: { ...commonSettings.files, "etc/systemd/system/writable-kernel.service": writableKernel },
    enabled: [...commonSettings.enabled, "writable-kernel.service"],
    masked: [...commonSettings.masked, "systemd-resolved.service", "getty.target", "console-getty.service"],
};

/**
 * The file system that every container host starts from, as a directory in the cache. It has nothing of Kubernetes, and
 * the packages that quorate installs are only in its local repository.
 */
export async function ensureBaseImage(progress: Progress): Promise<string> {
    const downloads = { packages: [...quoratePackages, ...testPackages], directory: repositoryOnHost };
    const request = { variant: "minbase", suite: debianSuite, packages, downloads } as const;
    const hash = recipeHash(process.arch, request, scripts, system, strangeParts);
    return ensureCached(`image-${hash}`, async (directory) => {
        await progress.during("host file system", async (detail) => {
            await unpackDebian(request, directory, detail);
            for (const script of scripts) await runInRoot(directory, ["sh", "-c", script], { onLine: detail });
            await configureSystem(directory, system);
            await addStrangeParts(directory, progress);
        });
    });
}
