import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { REPOSITORY_FUNCTIONS } from "../../../lab/image/signedRepository";
import { dnfPrograms, ensurePrograms } from "../../../lab/programs";
import { Progress } from "../../../lab/progress";
import { missingForLab } from "../../runner/steps";

export const PACKAGE_PROGRAMS = ["ip", "gpg", "gpg-agent", ...dnfPrograms];
export type Format = "deb" | "rpm";

/**
 * A script that enters the test host's file system: a copy-on-write overlay of this machine's binaries, the
 * repositories in /srv, and empty directories elsewhere.
 */
const ENTER = `set -e
overlay() {
    mkdir -p $2 work/$2
    rm -rf work/$2/work
    mount -n -t overlay -o lowerdir=$1,upperdir=$2,workdir=work/$2,index=off,volatile overlay /$2
}
overlay ../repositories srv
overlay /etc etc
overlay /usr usr
for name in opt root run tmp var; do mkdir -p $name; mount -n --no-canonicalize --bind $name /$name; done
cd /
bash --norc -c "$1"
exit $?`;

const COMMON = `chmod 1777 /tmp
mkdir -p /var/{tmp,log,cache,lib}
rm -f /usr/sbin/sshd
printf '#!/bin/sh\\ncat /etc/systemctl-output 2>/dev/null || echo 0\\n' | install /dev/stdin /usr/bin/systemctl`;

export const LOCKS = "/etc/dnf/plugins/versionlock.list";
export const SOURCE = { deb: "/etc/apt/sources.list.d/kubernetes.list", rpm: "/etc/yum.repos.d/kubernetes.repo" };

/** A script that installs and holds the Kubernetes packages, as documented on kubernetes.io. */
const INSTALL = {
    deb: `rm -r /etc/apt /etc/dpkg/dpkg.cfg.d
mkdir -p /etc/apt/{apt.conf,preferences,sources.list}.d /var/lib/{dpkg,apt/lists} /var/cache/apt
echo 'deb [signed-by=/srv/key.asc] file:/srv/core:/stable:/v1.35/deb/ /' >${SOURCE.deb}
dpkg --install /srv/core:/stable:/v1.35/deb/*_1.35.[04]-*
apt-mark hold kubeadm kubelet cri-tools`,
    rpm: `rm -rf /usr/bin/apt-get /etc/yum.repos.d /etc/dnf
mkdir -p /etc/yum.repos.d /etc/dnf/{plugins,vars}
echo '[main]' >/etc/dnf/dnf.conf
printf '[main]\\nenabled=1\\nlocklist=${LOCKS}\\n' >/etc/dnf/plugins/versionlock.conf
touch ${LOCKS}
echo 9 >/etc/dnf/vars/releasever
cat >${SOURCE.rpm} <<END
[os]
baseurl=file:///srv/os/rpm/
skip_if_unavailable=True
[kubernetes]
baseurl=file:///srv/core:/stable:/v1.35/rpm/
gpgcheck=1
gpgkey=file:///srv/key.asc
exclude=kubelet kubeadm kubectl cri-tools
END
rpm --import /srv/key.asc
rpm --upgrade /srv/core:/stable:/v1.35/rpm/*_1.35.[04]-* /srv/os/rpm/*_1-1.rpm`,
};

/**
 * For a suite: a new host for each test, with Kubernetes 1.35.4 and the real package manager, in namespaces without a network.
 * @param setup a script that runs once, before the host is saved
 */
export function packageHost(format: Format, setup = "") {
    let directory = "";
    const pathOf = (name: string) => path.join(directory, name);
    const copy = (from: string, to: string) => {
        rmSync(pathOf(to), { recursive: true, force: true });
        execFileSync("cp", ["--archive", pathOf(from), pathOf(to)]);
    };
    const attempt = (script: string) =>
        spawnSync(
            "unshare",
            ["--mount-proc", "--net", "--pid", "--fork", "bash", "--norc", "-c", ENTER, "bash", script],
            {
                cwd: pathOf("host"),
                env: { PATH: "/usr/sbin:/usr/bin:/sbin:/bin", HOME: "/root", LC_ALL: "C" },
                encoding: "utf8",
            },
        );
    const run = (script: string) => {
        const { status, stdout, stderr } = attempt(`set -e\n${script}`);
        assert.equal(status, 0, stderr + stdout);
        return stdout.trim();
    };
    /** Saves the host's state, and returns a function that restores it. */
    const save = (name: string) => {
        copy("host", name);
        return () => copy(name, "host");
    };
    before(async function () {
        if (missingForLab() !== undefined) return this.skip();
        await ensurePrograms(PACKAGE_PROGRAMS, new Progress());
        directory = mkdtempSync(path.join(os.tmpdir(), "quorate-packages-"));
        // The machine's own file system may be an overlay, which cannot be the upper layer of another.
        execFileSync("mount", ["-t", "tmpfs", "tmpfs", directory]);
        for (const name of ["host", "repositories"]) mkdirSync(pathOf(name));
        const build = `${REPOSITORY_FUNCTIONS}\n${readFileSync(path.join(__dirname, "packageRepositories.sh"), "utf8")}`;
        execFileSync("bash", ["-c", build, "bash", format], { cwd: pathOf("repositories"), stdio: "pipe" });
        run(`${COMMON}\n${INSTALL[format]}\n${setup}`);
        save("new");
    });
    beforeEach(() => copy("new", "host"));
    after(() => {
        if (directory === "") return;
        execFileSync("umount", [directory]);
        rmSync(directory, { recursive: true });
    });
    /** Copies a file of this machine into the host's /tmp, /opt or /var. */
    const put = (from: string, to: string) => copyFileSync(from, pathOf(`host${to}`));
    return { attempt, run, save, put };
}
