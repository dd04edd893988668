import assert from "node:assert/strict";
import { renderPrepare } from "../../../../steps/host/prepareScript";
import { type HostScript, renderHostScript } from "../../../../steps/hostScript";
import { configWith } from "../../model/sampleConfig";
import { bashHost } from "../bashHost";

const PACKAGES = ["socat", "conntrack", "ethtool", "iptables", "nftables", "curl", "tar", "openssl", "ca-certificates"];

function prepare(name: string): HostScript {
    const config = configWith();
    const found = config.hosts.find((item) => item.name === name);
    assert.ok(found);
    return renderPrepare(found, config);
}

/** What the step needs on a host without apt. */
const PROGRAMS =
    "awk cat chmod cmp cp date flock grep hostname mkdir mv rm sed sort stat sync tail tee timeout tr".split(" ");

describe("packages of a host that is prepared @slow", () => {
    const host = bashHost();

    /** A Debian host whose packages are listed in /packages. */
    function debian({ update = "", install = "" }: { update?: string; install?: string } = {}): void {
        host().write("/run/systemd/system/x", "");
        const installed = host().at("/packages");
        host().fake("dpkg-query", `grep -qsx "\${@: -1}" ${installed} && echo 'install ok installed'`);
        const put = `for word in "$@"; do case $word in ${PACKAGES.join("|")}|haproxy|keepalived) echo "$word" >>${installed} ;; esac; done`;
        host().fake(
            "apt-get",
            `case " $* " in *" update "*) ${update || ":"} ;; *" install "*) ${install || put} ;; esac`,
        );
        for (const name of ["apt-mark", "modprobe", "sysctl", "systemctl"]) host().fake(name);
        host().fake("haproxy", "echo 'HAProxy version 3.0.11-1 2025/06/03'");
    }
    const run = (name = "w1") => host().step(prepare(name));

    it("are installed although one repository cannot be reached", () => {
        debian({ update: "echo 'E: Failed to fetch http://repository.example'; exit 100" });
        const { code, stdout, stderr } = run();
        assert.equal(code, 0, stderr);
        assert.match(stdout, /"packages socat conntrack /);
    });

    it("that are still missing are named, with the tail of apt-get's output", () => {
        debian({
            update: "echo 'E: Failed to fetch http://repository.example'; exit 100",
            install: "echo 'E: Unable to locate package conntrack'; exit 100",
        });
        host().write("/packages", PACKAGES.filter((name) => name !== "conntrack").join("\n"));
        const { code, stderr } = run();
        assert.equal(code, 1);
        assert.match(stderr, /: missing packages: conntrack; they could not be installed/);
        assert.match(stderr, /Unable to locate package conntrack/);
    });

    it("may come under another name: iptables from iptables-nft", () => {
        for (const name of ["modprobe", "sysctl"]) host().fake(name);
        host().fake("rpm", '[ "$1" = -q ] && { [ "$2" = --whatprovides ] || [ "$2" != iptables ]; }');
        const { code, stdout, stderr } = host().runWith(PROGRAMS, renderHostScript(prepare("w1")));
        assert.equal(code, 0, stderr);
        assert.doesNotMatch(stdout, /packages/);
    });

    it("are installed by dnf together with OpenSSH, and the step fails if sshd no longer starts", () => {
        for (const name of ["modprobe", "sysctl", "sshd"]) host().fake(name);
        host().fake("dnf", `: >${host().at("/installed")}`);
        host().fake("rpm", `[ "\${!#}" != socat ] || [ -e ${host().at("/installed")} ]`);
        const onRocky = () => host().runWith(PROGRAMS, renderHostScript(prepare("w1")));
        assert.equal(onRocky().code, 0);
        assert.match(host().read("/calls"), /^dnf .* install socat openssh-server$/m);
        host().run(`rm ${host().at("/installed")}`);
        host().fake("sshd", "echo 'OpenSSL version mismatch' >&2; exit 255");
        const { code, stderr } = onRocky();
        assert.equal(code, 1);
        assert.match(stderr, /sshd -t fails.*OpenSSL version mismatch/);
    });

    it("do not replace an rclone that the operator installed", () => {
        debian();
        host().fake("rclone");
        const script = prepare("w1");
        const { code, stdout } = host().step({ ...script, settings: { ...script.settings, packages: ["rclone"] } });
        assert.deepEqual([code, stdout.includes("packages")], [0, false]);
    });

    it("include a newer HAProxy in place of one that is too old", () => {
        debian({ install: `touch ${host().at("/upgraded")}` });
        host().write("/packages", [...PACKAGES, "haproxy", "keepalived"].join("\n"));
        host().fake("haproxy", `[ -e ${host().at("/upgraded")} ] && v=2.8.15 || v=2.4.24; echo "HAProxy version $v"`);
        assert.match(run("lb1").stdout, /"packages haproxy"/);
    });

    it("include runc if the bundle has none", () => {
        debian({ install: `touch ${host().at("/runc")}` });
        host().write("/packages", PACKAGES.join("\n"));
        host().write("/opt/bundle/SHA256SUMS", "0a  bin/ctr\n");
        const script = prepare("w1");
        const runc = `command() { if [ "$2" = runc ]; then [ -e ${host().at("/runc")} ]; else builtin command "$@"; fi; }`;
        const settings = { ...script.settings, runc_bundle: "/opt/bundle" };
        assert.ok(
            host()
                .changes({ ...script, settings, body: `${runc}\n${script.body}` })
                .includes("packages runc"),
        );
    });

    it("come with a warning if kube-proxy would crash next to their nft", () => {
        debian();
        const outputWith = (kubernetes: string, nft: string) => {
            host().fake("nft", `echo 'nftables v${nft} (Commodore Bullmoose #4)'`);
            const config = configWith((input) => (input.versions.kubernetes = kubernetes));
            return host().step(renderPrepare(config.hosts.at(-1)!, config)).stderr;
        };
        for (const [crashes, fixed] of [
            ["1.34.7", "1.34.10"],
            ["1.35.4", "1.35.8"],
            ["1.36.2", "1.36.3"],
        ] as const) {
            assert.match(
                outputWith(crashes, "1.1.3"),
                new RegExp(`warning: kube-proxy stops .* use Kubernetes ${fixed} or`),
            );
            assert.equal(outputWith(fixed, "1.1.3"), "");
        }
        assert.equal(outputWith("v1.34.6", "1.0.9"), "");
    });

    it("are excluded from dnf's updates next to the operator's own exclusions", () => {
        debian();
        for (const own of ["", "excludepkgs=kernel*\n"]) {
            host().write("/etc/dnf/dnf.conf", `[main]\ngpgcheck=1\n${own}[local]\nexcludepkgs=haproxy\n`);
            run("lb1");
            const once = host().read("/etc/dnf/dnf.conf");
            assert.match(
                once,
                new RegExp(
                    `^excludepkgs=keepalived haproxy ${own && "kernel"}[^]*\\[local]\\nexcludepkgs=haproxy\\n$`,
                    "m",
                ),
            );
            assert.deepEqual(host().changes(prepare("lb1")), []);
        }
    });

    it("keep the VIP when systemd-networkd restarts, whichever file configures the interface", () => {
        debian();
        host().fake("ip", "echo '2: ens3    inet 10.89.0.11/24 brd 10.89.0.255 scope global ens3'");
        host().fake(
            "networkctl",
            `[ "\${!#}" = ens3 ] && echo '     Network File: /run/systemd/network/10-netplan-ens3.network'`,
        );
        run("lb1");
        const dropIn = host().read("/etc/systemd/network/10-netplan-ens3.network.d/90-quorate.conf");
        assert.equal(dropIn, "[Network]\nKeepConfiguration=static\n");
    });

    it("include a recent enough HAProxy, or the step fails with an explanation", () => {
        debian();
        host().fake("haproxy", "echo 'HA-Proxy version 2.4.22-f8e3218 2023/02/14 - https://haproxy.org/'");
        const { code, stderr } = run("lb1");
        assert.equal(code, 1);
        assert.match(stderr, /HAProxy 2\.4\.22.* 2\.6 or newer/);
    });
});
