import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { type PackageScope, packageScript, SHOW_LOCK_HOLDER } from "../../../steps/packages/packageScript";
import { renderHostScript } from "../../../steps/hostScript";
import { renderPrepare } from "../../../steps/host/prepareScript";
import { kubeadmInventory } from "../../fakes/kubeadmCluster";
import { sampleInventory } from "../../fakes/sampleCluster";
import { configWith } from "../../unit/model/sampleConfig";
import { bashHost } from "../../unit/steps/bashHost";
import { aptHost, installed, runWithApt, type TestPackage } from "./aptHost";
import { freePort } from "./freePort";

const inventory = sampleInventory();
const lb1 = inventory.hosts.find(({ name }) => name === "lb1")!;
const script = (verb: "list" | "install" | "hold", scope: PackageScope) => packageScript(verb, scope, inventory, lb1);

const kubeadm = kubeadmInventory();
const otherScript = (verb: "list" | "install" | "hold") => packageScript(verb, "all", kubeadm, kubeadm.hosts[0]);

const BALANCER: readonly TestPackage[] = [
    { name: "haproxy", suite: "stable-security", isHeld: true },
    { name: "keepalived", suite: "stable", isHeld: true },
];

describe("package updates with apt", () => {
    const host = bashHost();
    const run = (text: string) => {
        const { code, stdout, stderr } = runWithApt(host(), text);
        assert.equal(code, 0, stderr);
        return stdout.split("\n").filter(Boolean).sort();
    };
    before(function () {
        if (!existsSync("/usr/bin/apt-get")) this.skip();
    });
    beforeEach(() => host().fake("systemctl", "echo 0"));

    it("are the updates in scope, including quorate's held packages, which are held again, but not the user's held packages", () => {
        aptHost(host(), [
            ...BALANCER,
            { name: "openssl", suite: "stable-security" },
            { name: "editor", suite: "stable" },
            { name: "database", suite: "stable-security", isHeld: true },
        ]);
        run("apt-mark auto openssl");
        assert.deepEqual(run(script("list", "security")), ["haproxy", "openssl"]);
        assert.deepEqual(run(script("list", "all")), ["editor", "haproxy", "keepalived", "openssl"]);
        run(script("install", "security"));
        const secure = { haproxy: "2 held", keepalived: "1 held", openssl: "2", editor: "1", database: "1 held" };
        assert.deepEqual(installed(host()), secure);
        run(script("install", "all"));
        assert.deepEqual(installed(host()), { ...secure, keepalived: "2 held", editor: "2" });
        assert.deepEqual(run("apt-mark showauto"), ["openssl"]);
    });

    it("leave another installer's kubelet, runtime and plugins, and every hold and pin, unchanged", () => {
        aptHost(host(), [
            { name: "haproxy", suite: "stable", isHeld: true },
            { name: "keepalived", suite: "stable" },
            { name: "kubelet", suite: "stable", file: "/fakes/kubelet" },
            { name: "moby-runc", suite: "stable-security", file: "/fakes/runc" },
            { name: "kubernetes-cni", suite: "stable", file: "/opt/cni/bin/bridge" },
            { name: "dependent", suite: "stable", depends: "moby-runc (>= 2)" },
            { name: "pinned", suite: "stable" },
        ]);
        host().write("/etc/apt/preferences", "Package: pinned\nPin: version 1\nPin-Priority: 1001\n");
        const etc = () => [...host().tree()].filter(([path]) => path.startsWith("/etc/"));
        const [before, etcBefore] = [installed(host()), etc()];
        assert.deepEqual(
            run(otherScript("list")).filter((line) => !line.startsWith("warning")),
            ["keepalived"],
        );
        run(otherScript("install"));
        run(otherScript("hold"));
        assert.deepEqual(installed(host()), { ...before, keepalived: "2" });
        assert.deepEqual(etc(), etcBefore);
    });

    it("cannot start another installer's keepalived that was stopped to move the VIP", () => {
        host().fake("systemctl", '[ "$*" != "is-active --quiet keepalived" ] && echo 0');
        const dropIn = "/run/systemd/system/keepalived.service.d/quorate-upgrade.conf";
        const isBlocked = `test -e "$(sed -n 's/^ConditionPathExists=!//p' ${host().at(dropIn)})"`;
        aptHost(host(), [{ name: "keepalived", suite: "stable", postinst: isBlocked }]);
        run(otherScript("install"));
        assert.equal(installed(host())["keepalived"], "2");
        assert.ok(!host().exists(dropIn));
        assert.ok(!host().exists(dropIn.replace("keepalived", "haproxy")));
    });

    it("are an error when a repository is unreachable, and the holds stay", async () => {
        aptHost(host(), BALANCER);
        host().write("/etc/apt/sources.list", `deb [trusted=yes] http://127.0.0.1:${await freePort()} stable main\n`);
        for (const verb of ["list", "install"] as const) {
            const { code, stderr } = runWithApt(host(), script(verb, "all"));
            assert.notEqual(code, 0);
            assert.match(stderr, /^no repository can be used: cannot refresh the repository http:\/\/127\.0\.0\.1/);
        }
        assert.deepEqual(installed(host()), { haproxy: "1 held", keepalived: "1 held" });
    });

    it("name the package that fails, and finish its installation in the next run", () => {
        const postinst = `test -e ${host().at("/repaired")}`;
        aptHost(host(), [...BALANCER, { name: "broken", suite: "stable", postinst }]);
        const { code, stderr } = runWithApt(host(), script("install", "all"));
        assert.notEqual(code, 0);
        assert.match(stderr, /error processing package broken/);
        assert.equal(installed(host())["haproxy"], "2 held");
        host().write("/repaired", "");
        run(script("install", "all"));
        assert.doesNotMatch(host().read("/var/lib/dpkg/status"), /half-configured/);
    });

    it("come with a warning if no repository has a security suite", () => {
        aptHost(host(), BALANCER);
        const list = host()
            .read("/etc/apt/sources.list")
            .split("\n")[0]
            .replace("file:", `file:${host().at("")}`);
        host().write("/etc/apt/sources.list", `${list}\n`);
        assert.match(run(script("list", "security")).join(), /^warning no repository has a security suite/);
        assert.deepEqual(run(script("list", "all")), ["keepalived"]);
    });

    describe("while another apt holds a lock", () => {
        const HOLDERS = {
            lists: "apt-get update -o APT::Update::Pre-Invoke::=",
            dpkg: "apt-get update >/dev/null; apt-get -y install editor -o DPkg::Pre-Invoke::=",
        };
        const TIMEOUT = "SECONDS=$((SECONDS + 999))";
        /** Runs a script while the lock is held. Its first pause releases the lock, or uses up its time. */
        const whileLocked = (lock: keyof typeof HOLDERS, pause: "release" | typeof TIMEOUT, text: string) =>
            runWithApt(
                host(),
                `mkfifo /run/locked /run/release
                release() { [ ! -p /run/release ] || { echo >/run/release; rm /run/release; }; }
                sleep() { ${pause}; }
                { ${HOLDERS[lock]}'[ ! -p /run/locked ] || { echo >/run/locked; rm /run/locked; cat /run/release; }'; } >/dev/null 2>&1 &
                read -r </run/locked
                (\n${text}\n)
                status=$?; release; wait; exit $status`,
            );
        const prepare = () => {
            const config = configWith();
            const { body, settings } = renderPrepare(config.hosts[0], config);
            const holds = body.slice(body.indexOf("# Keeps the distribution's"), body.indexOf("    # After a library"));
            const functions = body.slice(0, body.indexOf("# Second step"));
            const { held } = settings;
            return renderHostScript({
                step: "test",
                bringsLibrary: true,
                settings: { held },
                body: `${functions}${holds}fi`,
            });
        };
        beforeEach(() => {
            aptHost(host(), [
                ...BALANCER.map((each) => ({ ...each, isHeld: false })),
                { name: "editor", suite: "stable" },
            ]);
            host().fake("dpkg-query", `exec /usr/bin/dpkg-query --admindir=${host().at("/var/lib/dpkg")} "$@"`);
        });

        for (const lock of ["lists", "dpkg"] as const) {
            it(`are installed once the lock of ${lock} is released`, () => {
                const { code, stderr } = whileLocked(lock, "release", script("install", "security"));
                assert.equal(code, 0, stderr);
                assert.equal(installed(host())["haproxy"], "2 held");
            });

            it(`identify the holder of the lock of ${lock}`, () => {
                assert.match(whileLocked(lock, "release", SHOW_LOCK_HOLDER).stdout, /^process \d+ \(apt-get\)\n$/);
                assert.deepEqual(run(SHOW_LOCK_HOLDER), []);
            });

            it(`name the holder of the lock of ${lock} at the timeout`, () => {
                const { code, stderr } = whileLocked(lock, TIMEOUT, script("install", "security"));
                assert.notEqual(code, 0);
                assert.match(
                    stderr,
                    /timed out after 300 s waiting for the package manager's lock: .*(process|pid) \d+/,
                );
            });
        }

        it("are held by pulumi up once it is released", () => {
            const { code, stderr } = whileLocked("dpkg", "release", prepare());
            assert.deepEqual([code, stderr], [0, ""]);
            assert.equal(installed(host())["haproxy"], "1 held");
        });

        it("fail pulumi up at the timeout, unless they are held already", () => {
            assert.match(
                whileLocked("dpkg", TIMEOUT, prepare()).stderr,
                /could not hold haproxy keepalived: timed out .*pid \d+/,
            );
            aptHost(host(), [...BALANCER, { name: "editor", suite: "stable" }]);
            assert.equal(whileLocked("dpkg", TIMEOUT, prepare()).code, 0);
        });
    });

    it("leave quorate's packages held after an interrupted installation is rolled back", () => {
        aptHost(
            host(),
            BALANCER.map((each) => ({ ...each, isHeld: false })),
        );
        run(script("hold", "all"));
        assert.deepEqual(installed(host()), { haproxy: "1 held", keepalived: "1 held" });
    });
});

/** In the format of dnf 4, which wraps the line after a long name. */
const CHECK_UPDATE = `
Security: kernel-core-5.14.0-503.el9.x86_64 is an installed security update
haproxy.x86_64                     2.4.22-4.el9          appstream
python3.11-setuptools-wheel-long.noarch
                                   65.5.1-4.el9          appstream
Obsoleting Packages
grub2-tools.x86_64                 1:2.06-94.el9         baseos
    grub2-tools.x86_64             1:2.06-80.el9         @baseos
`;

describe("package updates with dnf", () => {
    const host = bashHost();
    const run = (text: string, dnf: string) => {
        host().fake("systemctl", "echo 0");
        host().fake("dnf", dnf);
        return host().runWith("awk cat cut flock grep mkdir readlink rm sed sort timeout".split(" "), text);
    };
    const dnfCalls = () =>
        host()
            .read("/calls")
            .match(/^dnf upgrade .*/gm) ?? [];

    it("are listed by name", () => {
        const { code, stdout } = run(
            script("list", "all"),
            `[ $1 = check-update ] || exit 0\ncat <<'END'${CHECK_UPDATE}END\nexit 100`,
        );
        assert.deepEqual([code, stdout], [0, "haproxy\npython3.11-setuptools-wheel-long\n"]);
        assert.deepEqual(run(script("list", "all"), ""), { code: 0, stdout: "", stderr: "" });
    });

    it("exclude the packages of another installer's kubelet and runtime, and lift no exclusion", () => {
        for (const name of ["kubelet", "crio", "runc"]) host().fake(name);
        host().fake("rpm", 'printf "kubelet\\nfile runc is not owned by any package\\ncri-o\\n"; exit 1');
        assert.equal(run(otherScript("install"), "").code, 0);
        assert.deepEqual(
            dnfCalls().map((call) => call.replace(/.* --nobest /, "")),
            ["--exclude=cri-o,kubelet -q"],
        );
    });

    it("come with a warning if the repositories have no advisories for the operating system", () => {
        const listUpdates = (advisories: string) =>
            run(script("list", "security"), `[ "$1" != updateinfo ] || echo '${advisories}'`).stdout;
        assert.match(listUpdates("FEDORA-EPEL-2026-1 bugfix rclone-1.57.0-1.el9.x86_64"), /^warning .* no advisories/);
        assert.equal(listUpdates("i RLSA-2026:1 Important/Sec. glibc-2.34-100.el9.x86_64"), "");
    });

    it("upgrade OpenSSH if sshd no longer starts, and fail if that does not help", () => {
        host().fake("sshd", `[ -e ${host().at("/repaired")} ] || { echo "OpenSSL version mismatch" >&2; exit 255; }`);
        const { code, stderr } = run(script("install", "security"), "");
        assert.equal(code, 1);
        assert.match(stderr, /sshd -t fails.*OpenSSL version mismatch/);
        const repairing = `[[ $* != *openssh* || $* == *--security* ]] || : >${host().at("/repaired")}`;
        assert.equal(run(script("install", "security"), repairing).code, 0);
    });
});
