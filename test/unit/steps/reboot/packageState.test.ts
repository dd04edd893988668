import assert from "node:assert/strict";
import { parsePackageState } from "../../../../maintenance/adapters/host/releaseOutput";
import { SHOW_PACKAGE_STATE } from "../../../../steps/packages/packageState";
import { REBOOT_REQUIRED, rebootScript } from "../../../../steps/reboot/rebootScripts";
import { needs } from "../../../runner/requirements";
import { bashHost } from "../bashHost";
import { addProcess, runOnHost, setPackages } from "./packageHost";

const LIBSSL = "/usr/lib/x86_64-linux-gnu/libssl.so.3 (deleted)";

describe("the state of a host's packages", () => {
    const host = bashHost();
    const output = (script: string) => {
        const { code, stdout, stderr } = runOnHost(host(), script);
        assert.deepEqual([code, stderr], [0, ""]);
        return stdout;
    };
    const state = () => parsePackageState(output(SHOW_PACKAGE_STATE));
    const isRebootRequired = () => output(REBOOT_REQUIRED).trim();
    beforeEach(() => {
        addProcess(host(), 1, "/init.scope", "/usr/lib/x86_64-linux-gnu/libc.so.6");
        host().fake("systemd-detect-virt");
        host().fake("systemd-run");
        host().fake("dnf", "exit 1");
        host().fake("needs-restarting");
        host().fake("systemctl", 'case $1 in show) echo 40 ;; is-active) exit 3 ;; *) echo "systemd 252" ;; esac');
        host().fake("uname", "echo 6.1.0-9");
    });

    it("requires a reboot for each service that maps a deleted library, and names it once", () => {
        addProcess(host(), 1, "/init.scope", "/lib64/libc.so.6;6571a2f0 (deleted)");
        addProcess(host(), 20, "/system.slice/haproxy.service", LIBSSL, LIBSSL);
        addProcess(host(), 21, "/system.slice/haproxy.service", LIBSSL);
        addProcess(host(), 30, "/system.slice/system-getty.slice/getty@tty1.service/sub", LIBSSL);
        addProcess(host(), 40, "/system.slice/ssh.service", LIBSSL);
        assert.equal(isRebootRequired(), "yes");
        assert.deepEqual(state().staleServices, ["getty@tty1", "haproxy", "ssh", "systemd"]);
    });

    it("finds services with cgroup v1, and in a container without a cgroup namespace", () => {
        const cgroup = (path: string) => `4:memory:/\n1:name=systemd:/machine.slice/lb1.scope/payload${path}\n0::/\n`;
        addProcess(host(), 1, cgroup("/init.scope"));
        addProcess(host(), 20, cgroup("/system.slice/haproxy.service"), LIBSSL);
        assert.deepEqual(state().staleServices, ["haproxy"]);
    });

    it("ignores pods, login sessions, temporary mappings and replaced binaries", () => {
        const others = [
            "/kubepods/burstable/pod1/0a",
            "/kubepods.slice/kubepods-pod1.slice/cri-containerd-0a.scope/system.slice/nginx.service",
            "/system.slice/containerd.service/kubepods-pod1.slice",
            "/user.slice/user-0.slice/session-3.scope",
            "/user.slice/user-0.slice/user@0.service/init.scope",
            "/system.slice/ssh.service",
            "/system.slice/system-sshd.slice/sshd@3-10.0.0.1.service",
        ];
        others.forEach((cgroup, index) => addProcess(host(), 100 + index, cgroup, LIBSSL));
        const files = [
            "/memfd:libjit.so",
            "/SYSV00000000",
            "/tmp/usr/lib/libjna.so",
            "/dev/shm/a.so",
            "/usr/share/a/tmp/a.so",
        ];
        files.push("/usr/local/bin/containerd", "/usr/sbin/haproxy", "/usr/lib/locale/locale-archive");
        addProcess(host(), 20, "/system.slice/containerd.service", ...files.map((file) => `${file} (deleted)`));
        host().write("/proc/21/maps", `0-1 r-xp 0 0:0 1 ${LIBSSL}\n`);
        assert.equal(isRebootRequired(), "no");
        assert.deepEqual(state(), { staleServices: [], unconfigured: [], bootFaults: [], automaticReboots: [] });
    });

    it("stops a reboot into a half-configured kernel, but not one with another half-configured package", function () {
        needs(this, "dpkg-query");
        const reboots = () =>
            host()
                .calls()
                .filter((call) => call.startsWith("systemd-run")).length;
        setPackages(host(), { "linux-image-6.1.0-10": "half-configured", editor: "unpacked", old: "config-files" });
        const { code, stderr } = runOnHost(host(), rebootScript({}));
        assert.deepEqual([code, reboots()], [1, 0]);
        assert.match(stderr, /linux-image-6\.1\.0-10 is half-configured.*dpkg --configure -a/);
        assert.deepEqual(state().unconfigured, ["editor", "linux-image-6.1.0-10"]);
        setPackages(host(), { "linux-image-6.1.0-10": "installed", editor: "unpacked" });
        output(rebootScript({}));
        assert.equal(reboots(), 1);
    });

    for (const initramfs of ["initrd.img-VERSION", "initramfs-VERSION.img"]) {
        it(`has a boot fault if the newest kernel lacks its ${initramfs}, unless the running one does, too`, () => {
            const add = (version: string) => host().write(`/boot/${initramfs.replace("VERSION", version)}`, "cpio");
            for (const version of ["6.1.0-9", "6.1.0-10"]) host().write(`/boot/vmlinuz-${version}`, "");
            assert.deepEqual(state().bootFaults, []);
            add("6.1.0-9");
            assert.deepEqual(state().bootFaults, ["kernel 6.1.0-10 has no initramfs"]);
            add("6.1.0-10");
            assert.deepEqual(state().bootFaults, []);
        });
    }
});
