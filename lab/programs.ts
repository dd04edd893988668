import { existsSync } from "node:fs";
import path from "node:path";
import { LabError } from "./errors";
import { run } from "./process";
import type { Progress } from "./progress";

/** The programs that the lab runs, and their Debian packages. */
const packageOf: Readonly<Record<string, readonly string[]>> = {
    "systemd-nspawn": ["systemd-container"],
    mmdebstrap: ["mmdebstrap", "debian-archive-keyring"],
    ip: ["iproute2"],
    nft: ["nftables"],
    iptables: ["iptables"],
    ssh: ["openssh-client"],
    "ssh-keygen": ["openssh-client"],
    systemctl: ["systemd"],
    unshare: ["util-linux"],
    gpg: ["gpg"],
    "gpg-agent": ["gpg-agent"],
    dnf: ["dnf", "dnf-plugins-core"],
    rpmbuild: ["rpm"],
    createrepo_c: ["createrepo-c"],
    cpio: ["cpio"],
    runc: ["runc"],
    gcc: ["gcc", "libc6-dev"],
    chromium: ["chromium"],
    python3: ["python3"],
    age: ["age"],
    psql: ["postgresql-client"],
    rclone: ["rclone"],
    skopeo: ["skopeo"],
    "docker-registry": ["docker-registry"],
    htpasswd: ["apache2-utils"],
    unzip: ["unzip"],
    zstd: ["zstd"],
    zsh: ["zsh"],
    fish: ["fish"],
    csh: ["csh"],
    tcsh: ["tcsh"],
    ksh: ["ksh"],
    mksh: ["mksh"],
    shellcheck: ["shellcheck"],
    "qemu-system-x86_64": ["qemu-system-x86"],
    mke2fs: ["e2fsprogs"],
    mkswap: ["util-linux"],
    ipmi_sim: ["openipmi"],
    ipmitool: ["ipmitool"],
    fence_ipmilan: ["fence-agents"],
    snmpget: ["snmp"],
    pip3: ["python3-pip"],
};

/** What a virtual machine needs in addition to {@link hostPrograms}. */
export const vmPrograms: readonly string[] = ["qemu-system-x86_64", "mke2fs", "mkswap"];

/** The hosts' BMCs, and their clients. */
export const bmcPrograms: readonly string[] = ["ipmi_sim", "ipmitool", "fence_ipmilan"];

/** What the tests with a real dnf need. */
export const dnfPrograms: readonly string[] = ["dnf", "rpmbuild", "createrepo_c", "cpio"];

/** Needed only to build, view a page, forge a packet, take a snapshot, or test completions. */
const onDemand = [
    "gcc",
    "iptables",
    "runc",
    "chromium",
    "python3",
    "age",
    "psql",
    "rclone",
    "unzip",
    "skopeo",
    "docker-registry",
    "htpasswd",
    "zstd",
    "zsh",
    "fish",
    "csh",
    "tcsh",
    "ksh",
    "mksh",
    "shellcheck",
    "pip3",
    "snmpget",
    ...bmcPrograms,
    ...vmPrograms,
    ...dnfPrograms,
];

/** The programs that lab hosts need on this machine. */
export const hostPrograms: readonly string[] = Object.keys(packageOf).filter((program) => !onDemand.includes(program));

/** Installs the missing programs. @throws LabError naming them if the machine has no apt */
export async function ensurePrograms(programs: readonly string[], progress: Progress): Promise<void> {
    const missing = programs.filter((program) => !isInstalled(program));
    if (missing.length === 0) return;
    const packages = [...new Set(missing.flatMap((program) => packageOf[program] ?? []))];
    if (!isInstalled("apt-get")) {
        throw new LabError(
            `not installed: ${missing.join(", ")}; install them (Debian calls them ${packages.join(", ")})`,
        );
    }
    await progress.during(`installing ${packages.join(", ")}`, async (detail) => {
        const environment = { DEBIAN_FRONTEND: "noninteractive" };
        const install = ["install", "--yes", "--no-install-recommends", ...packages];
        // Lint and tests run concurrently, and apt fails instead of waiting for its own locks.
        for (const words of [["update"], install]) {
            await run("flock", ["--no-fork", "/var/lib/apt", "apt-get", ...words], {
                env: environment,
                onLine: detail,
            });
        }
    });
}

/** Whether a program is on PATH or in an sbin directory. */
export function isInstalled(program: string): boolean {
    const folders = [...(process.env["PATH"] ?? "").split(":"), "/usr/sbin", "/sbin"];
    return folders.some((folder) => folder && existsSync(path.join(folder, program)));
}
