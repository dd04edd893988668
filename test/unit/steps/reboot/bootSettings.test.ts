import assert from "node:assert/strict";
import { symlinkSync } from "node:fs";
import { inventoryHost } from "../../../../maintenance/adapters/ssh/inventoryHost";
import { Duration } from "../../../../model/duration";
import { unitsOf } from "../../../../steps/host/hostUnits";
import { rebootObstaclesScript } from "../../../../steps/reboot/rebootScripts";
import { sampleInventory } from "../../../fakes/sampleCluster";
import { bashHost } from "../bashHost";

const inventory = sampleInventory();
const FORWARD = "net.ipv4.ip_forward";
const BRIDGE = "net.bridge.bridge-nf-call-iptables";
const NONLOCAL = "net.ipv4.ip_nonlocal_bind";

/** How a host differs from one without SELinux, a firewall or a sysctl that is on. */
interface State {
    readonly host?: string;
    readonly files?: Readonly<Record<string, string>>;
    /** The output of each command. */
    readonly prints?: Readonly<Record<string, string>>;
}

const unit = (name: string, enabled: string, active: string) => ({
    [`systemctl is-enabled ${name}`]: enabled,
    [`systemctl is-active ${name}`]: active,
});
const sysctlOn = (key: string) => ({ [`sysctl -n ${key}`]: "1" });

describe("settings that the next boot would change", () => {
    const host = bashHost();
    const check = ({ host: name = "w1", files = {}, prints = {} }: State): string => {
        for (const [file, text] of Object.entries({ "/proc/cmdline": "ro", ...files })) host().write(file, `${text}\n`);
        const cases = Object.entries(prints).map(([command, output]) => `"${command}"*) echo '${output}' ;;`);
        const programs = "systemctl getenforce grubby ufw sysctl lsmod swapon ip".split(" ");
        const functions = programs.map((name) => `${name}() { case "${name} $*" in ${cases.join(" ")} esac; }`);
        const target = inventoryHost(inventory, name);
        const script = rebootObstaclesScript(target, unitsOf(inventory, target), Duration.seconds(30))
            .replace(/^programs=.*/m, "programs=()")
            .replaceAll(/ (?=\/proc\/(cmdline|filesystems)|\/usr\/lib\/")/g, ` ${host().at("").replace(/\/$/, "")}`);
        const { stdout, stderr } = host().run(`timeout() { "\${@:2}"; }\n${functions.join("\n")}\n${script}`);
        assert.equal(stderr, "");
        return stdout;
    };
    const findingCases = (cases: Readonly<Record<string, readonly [State, RegExp]>>) => {
        for (const [title, [state, line]] of Object.entries(cases))
            it(title, () => {
                const output = check(state);
                assert.match(output, line);
                assert.equal(output.trimEnd().split("\n").length, 1, output);
            });
    };
    const passingCases = (cases: Readonly<Record<string, State>>) => {
        for (const [title, state] of Object.entries(cases)) it(title, () => assert.equal(check(state), ""));
    };
    const selinux = (now: string, configured: string, files = {}, prints = {}): State => ({
        files: { "/etc/selinux/config": `# SELINUX=enforcing\nSELINUX=${configured}\nSELINUXTYPE=targeted`, ...files },
        prints: { getenforce: now, ...prints },
    });
    const ufw = (configured: string, status: string, enabled = "enabled"): State => ({
        files: { "/etc/ufw/ufw.conf": `ENABLED=${configured}` },
        prints: { ...unit("ufw", enabled, "active"), "ufw status": `Status: ${status}` },
    });
    const nftables = (rules: string, state = "inactive", prints = {}): State => ({
        files: { "/etc/nftables.conf": rules },
        prints: { ...unit("nftables", "enabled", state), ...prints },
    });
    const forwarding = (files = {}, prints = {}): State => ({ files, prints: { ...sysctlOn(FORWARD), ...prints } });
    const bridge = (files = {}, prints = {}): State => ({
        files,
        prints: { ...sysctlOn(BRIDGE), lsmod: "br_netfilter 32768 0", ...prints },
    });

    describe("are refused for", () => {
        const enforcing = /^SELinux is .*would make it enforcing: set SELINUX=permissive in \/etc\/selinux\/config/;
        findingCases({
            "setenforce 0": [selinux("Permissive", "enforcing"), enforcing],
            "setenforce 0 on a load balancer": [{ ...selinux("Permissive", "Enforcing"), host: "lb1" }, enforcing],
            "enforcing=0 that was typed for one boot": [
                selinux("Permissive", "enforcing", { "/proc/cmdline": "enforcing=0" }, { grubby: 'args="ro quiet"' }),
                enforcing,
            ],
            "enforcing=1 on the kernel command line": [
                selinux("Permissive", "permissive", { "/proc/cmdline": "ro enforcing=1" }),
                /^SELinux .*: remove enforcing=1/,
            ],
            "SELinux that was configured since the boot": [
                selinux("Disabled", "enforcing", { "/proc/filesystems": "nodev\tselinuxfs" }),
                enforcing,
            ],
            "a stopped firewalld": [
                { prints: unit("firewalld", "enabled", "inactive") },
                /^firewalld is stopped, but the next boot would start it: run `systemctl disable firewalld`/,
            ],
            "a stopped ufw": [ufw("yes", "inactive"), /^ufw is stopped.*`ufw disable`/],
            "stopped nftables rules": [nftables("policy drop;"), /^nftables is stopped/],
            "stopped iptables rules": [
                {
                    files: { "/etc/sysconfig/iptables": "-A INPUT -j REJECT" },
                    prints: unit("iptables", "enabled", "inactive"),
                },
                /^iptables is stopped/,
            ],
        });
    });

    describe("are a warning for", () => {
        const unset = /^warning net.ipv4.ip_forward is 1, .* to 0, .*: add `net.ipv4.ip_forward = 1` to a file in/;
        findingCases({
            "forwarding that was turned on by hand": [forwarding({ "/etc/sysctl.d/a.conf": `#${FORWARD}=1` }), unset],
            "IPv6 forwarding that was turned on by hand": [
                { prints: { ...sysctlOn("net.ipv6.conf.all.forwarding"), "ip -6": "2: eth0 inet6 fd00::31/64" } },
                /^warning net.ipv6.conf.all.forwarding is 1, .* to 0, /,
            ],
            "a file in /run": [forwarding({ "/run/sysctl.d/a.conf": `${FORWARD}=1` }), unset],
            "a file without .conf": [forwarding({ "/etc/sysctl.d/k8s": `${FORWARD}=1` }), unset],
            "a sysctl.conf that has no link": [forwarding({ "/etc/sysctl.conf": `${FORWARD}=1` }), unset],
            "a file that another with its name replaces": [
                forwarding({ "/usr/lib/sysctl.d/a.conf": `${FORWARD}=1`, "/etc/sysctl.d/a.conf": "" }),
                unset,
            ],
            "a later file that turns it off": [
                forwarding({ "/etc/sysctl.d/90-a.conf": `${FORWARD}=1`, "/etc/sysctl.d/99-b.conf": `${FORWARD} = 0` }),
                /^warning .*: set it to 1 in \/etc\/sysctl.d\/99-b.conf$/m,
            ],
            "a package's later file": [
                forwarding({ "/etc/sysctl.d/1.conf": `${FORWARD}=1`, "/usr/lib/sysctl.d/2.conf": `${FORWARD}=0` }),
                /^warning .*2.conf/,
            ],
            "forwarding for keepalived's IPVS": [
                { ...forwarding({ "/etc/keepalived/keepalived.conf": "virtual_server 10.0.0.1 443 {" }), host: "lb1" },
                unset,
            ],
            "a firewalld that has failed, and keeps nftables stopped": [
                nftables("policy drop;", "inactive", unit("firewalld", "enabled", "failed")),
                /^warning firewalld has failed, .*`systemctl disable firewalld`[^\n]*\n?$/,
            ],
            "br_netfilter that was loaded by hand": [
                bridge({ "/etc/modules-load.d/a.conf": "overlay\n# br_netfilter" }),
                /^warning br_netfilter is loaded, .*>\/etc\/modules-load.d\/br_netfilter.conf/,
            ],
            "bridge filtering that a file turns off": [
                { files: { "/etc/sysctl.d/a.conf": `${BRIDGE} = 0` }, prints: sysctlOn(BRIDGE) },
                /^warning net.bridge.bridge-nf-call-iptables is 1.*a.conf/,
            ],
            "non-local binds on a load balancer": [
                { host: "lb1", prints: sysctlOn(NONLOCAL) },
                /^warning net.ipv4.ip_nonlocal_bind is 1.*VIP/,
            ],
        });
    });

    describe("do not include", () => {
        passingCases({
            "SELinux that is enforcing now": selinux("Enforcing", "enforcing"),
            "SELinux that stays permissive": selinux("Permissive", "permissive"),
            "enforcing=0": selinux("Permissive", "enforcing", { "/proc/cmdline": "enforcing=1 ro enforcing=0" }),
            "selinux=0": selinux("Disabled", "enforcing", { "/proc/cmdline": "ro selinux=0" }),
            "selinux=0 for the next boot": selinux("Permissive", "enforcing", {}, { grubby: 'args="ro selinux=0"' }),
            "a kernel without SELinux": selinux("Disabled", "enforcing"),
            "a running firewalld": { prints: unit("firewalld", "enabled", "active") },
            "a disabled firewalld": { prints: unit("firewalld", "disabled", "inactive") },
            "a masked firewalld": { prints: unit("firewalld", "masked", "inactive") },
            "Ubuntu's default ufw": ufw("no", "inactive"),
            "a running ufw": ufw("yes", "active"),
            "a ufw whose unit is disabled": ufw("yes", "inactive", "disabled"),
            "rules that accept everything": nftables("flush ruleset\n# drop\ntable inet filter {}"),
            "rules that do not load": nftables("policy drop;", "failed"),
            "rules that firewalld replaces": nftables(
                "policy drop;",
                "inactive",
                unit("firewalld", "enabled", "active"),
            ),
            "forwarding in a file": forwarding({ "/etc/sysctl.d/k8s.conf": ` ${FORWARD}\t= 1\r` }),
            "forwarding in a package's file": forwarding({ "/usr/lib/sysctl.d/a.conf": "-net/ipv4/ip_forward=1" }),
            "forwarding under its other name": forwarding({ "/etc/sysctl.d/a.conf": "net.ipv4.conf.all.forwarding=1" }),
            "forwarding on the kernel command line": forwarding({ "/proc/cmdline": `sysctl.${FORWARD}=1` }),
            "forwarding that a unit turns on": forwarding({}, { "systemctl cat": `ExecStartPre=sysctl ${FORWARD}=1` }),
            "forwarding that Docker turns on": forwarding({}, unit("docker", "enabled", "active")),
            "IPv6 forwarding without an IPv6 address": { prints: sysctlOn("net.ipv6.conf.all.forwarding") },
            "a load balancer's forwarding and bridges": { ...bridge({}, sysctlOn(FORWARD)), host: "lb1" },
            "a worker's non-local binds": { prints: sysctlOn(NONLOCAL) },
            "br_netfilter in a file": bridge({ "/etc/modules-load.d/k8s.conf": "overlay\nbr-netfilter" }),
            "br_netfilter that a unit loads": bridge({}, { "systemctl cat": "ExecStartPre=modprobe br_netfilter" }),
            "br_netfilter on the kernel command line": bridge({ "/proc/cmdline": "modules_load=a,br_netfilter" }),
            "br_netfilter that is built in": bridge({}, { lsmod: "" }),
        });

        it("forwarding in a sysctl.conf that has its link", () => {
            host().write("/etc/sysctl.d/10-a.conf", `${FORWARD}=0\n`);
            symlinkSync("../sysctl.conf", host().at("/etc/sysctl.d/99-sysctl.conf"));
            assert.equal(check(forwarding({ "/etc/sysctl.conf": `${FORWARD}=1` })), "");
        });
    });
});
