import assert from "node:assert/strict";
import type { ClusterConfigInput } from "../../../../model/clusterConfig";
import { bashHost } from "../bashHost";
import {
    SPACE,
    accept,
    acceptScript,
    acceptText,
    makeAcceptable,
    assertRefused,
    fakeConnections,
} from "./acceptableHost";

describe("the preflight checks of a host's operating system @slow", () => {
    const host = bashHost();
    const stat = (space: string) =>
        `case "$*" in *%T*) echo cgroup2fs ;; *%a*) echo ${space} ;; *) exec /usr/bin/stat "$@" ;; esac`;
    const refusals: readonly (readonly [
        what: string,
        name: string,
        answers: Readonly<Record<string, string>>,
        finding: RegExp,
    ])[] = [
        ["not as root", "w1", { id: "echo 1000" }, /not root; set ssh\.user to root/],
        [
            "with little space",
            "lb1",
            { stat: stat("100000 10485760 4096 9 9") },
            /390 MiB free; a load-balancer needs 512/,
        ],
        ["85 % full", "w1", { stat: stat("1572864 10485760 4096 9 9") }, /\/var\/lib is 85 % full; kubelet evicts/],
        ["without inodes", "w1", { stat: stat("5242880 10485760 4096 5 100") }, /5 of 100 inodes free/],
        ["with kernel 5.10", "w1", { uname: "echo 5.10.0-30-amd64" }, /kernel is 5\.10\.0-30-amd64; .*5\.13 or newer/],
        ["with kernel 5.4", "cp1", { uname: "echo 5.4.0" }, /kernel is 5\.4\.0/],
        [
            "with cgroup v1",
            "w1",
            { stat: stat(SPACE).replace("cgroup2fs", "tmpfs") },
            /cgroup v1.*kubelet\.allowCgroupV1: true/,
        ],
        ["with its clock at 1970", "w1", { date: "echo 1970" }, /its clock says 1970; set it/],
        ["with SELinux enforcing", "lb1", { getenforce: "echo Enforcing" }, /SELinux is enforcing.*SELINUX=permissive/],
        [
            "without br_netfilter",
            "w1",
            { sysctl: "[[ $2 != net.bridge.* ]]", modprobe: '[ "$3" != br_netfilter ]' },
            /no module br_netfilter; .*kernel-modules-extra/,
        ],
        [
            "with firewalld",
            "w1",
            { systemctl: '[ "$3" = firewalld ]', "firewall-cmd": "exit 1" },
            /firewalld .*does not trust 10\.89\.0\.0\/24 10\.244\.0\.0\/16: run firewall-cmd --permanent --zone=trusted --add-source=10\.89\.0\.0\/24 --add-source=10\.244\.0\.0\/16 /,
        ],
        [
            "with firewalld, as a load balancer",
            "lb1",
            { systemctl: '[ "$3" = firewalld ]', "firewall-cmd": "exit 1" },
            /does not trust 10\.89\.0\.0\/24: run .*clients of the cluster need 6443 80 443 as well/,
        ],
        [
            "with ufw",
            "w1",
            { ufw: "echo 'Status: active'; echo 'Anywhere ALLOW 10.89.0.0/24'" },
            /ufw .*does not allow 10\.244\.0\.0\/16: run ufw allow from 10\.244\.0\.0\/16;/,
        ],
        [
            "behind a router",
            "w1",
            { ip: 'case $4 in *.22) echo "$4 via 10.89.0.1 dev eth0" ;; *) echo "$4 dev eth0" ;; esac' },
            /there is a router between it and 10\.89\.0\.22, .*set network\.mode: vxlan/,
        ],
        [
            "where another machine has the VIP",
            "lb1",
            { timeout: fakeConnections('"10.89.0.10 6443") echo "$door bash: connect: Connection refused" ;;') },
            /another machine has 10\.89\.0\.10, which is configured as the virtual IP; set/,
        ],
    ];
    for (const [what, name, answers, finding] of refusals) {
        it(`refuse it ${what}`, () => {
            makeAcceptable(host(), answers);
            assertRefused(host(), [finding], { name });
        });
    }

    it("refuse it, naming the missing commands that quorate does not install", () => {
        makeAcceptable(host());
        const { code, stderr } = host().runWith(["cat"], acceptText());
        assert.equal(code, 1);
        assert.match(stderr, /these programs are missing: awk find findmnt flock .* sha256sum/);
    });

    it("accept cgroup v1 if it is configured", () => {
        makeAcceptable(host(), { stat: stat(SPACE).replace("cgroup2fs", "tmpfs") });
        assert.equal(accept(host(), { change: (input) => (input.kubelet = { allowCgroupV1: true }) }).code, 0);
    });

    it("accept firewalls that trust the cluster's networks, or are off", () => {
        makeAcceptable(host(), {
            systemctl: '[ "$3" = firewalld ]',
            "firewall-cmd": "exit 0",
            ufw: "echo 'Status: inactive'",
        });
        assert.equal(accept(host()).code, 0);
    });

    it("warn if ufw limits the rate of connections", () => {
        const stderrWith = (rule: string) => {
            host().run("rm -rf /var/lib/quorate");
            const rules = ["Status: active", rule, "Anywhere ALLOW 10.89.0.0/24", "Anywhere ALLOW 10.244.0.0/16"];
            makeAcceptable(host(), { ufw: `printf '%s\\n' '${rules.join("' '")}'` });
            const { code, stderr } = accept(host());
            assert.equal(code, 0, stderr);
            return stderr;
        };
        assert.match(stderrWith("22/tcp   LIMIT   Anywhere"), /warning: ufw limits 22\/tcp .*ufw insert 1 allow from/);
        for (const target of ["22/tcp on eth0", "10.89.0.31 22/tcp", "22/tcp (v6)"])
            assert.ok(stderrWith(`${target}   LIMIT   Anywhere`).includes(`ufw limits ${target} to 5`), target);
        assert.doesNotMatch(stderrWith("22/tcp   ALLOW   Anywhere   # no LIMIT here"), /ufw/);
    });

    it("warn about a clock that is not synchronised", () => {
        makeAcceptable(host(), { timedatectl: "echo no" });
        const { code, stderr } = accept(host());
        assert.equal(code, 0, stderr);
        assert.match(stderr, /warning: its clock is not synchronised/);
    });

    it("warn, with the fix, if AppArmor would deny signals in containers", () => {
        const warnings = (kernel: string, restricted: string, name = "w1") => {
            host().run("rm -rf /var/lib/quorate");
            makeAcceptable(host(), {
                uname: `echo ${kernel}`,
                sysctl: `[ "$2" = kernel.apparmor_restrict_unprivileged_unconfined ] || exec echo 1; ${restricted}`,
            });
            const { code, stderr } = accept(host(), { name });
            assert.equal(code, 0, stderr);
            return stderr;
        };
        for (const kernel of ["6.17.0-40-generic", "7.0.0-14-generic"])
            assert.match(
                warnings(kernel, "echo 1"),
                /warning: AppArmor .*preStop.*kernel\.apparmor_restrict_unprivileged_unconfined = 0/,
            );
        assert.equal(warnings("6.14.0-37-generic", "echo 1"), "");
        assert.equal(warnings("7.0.0-14-generic", "echo 0"), "");
        assert.equal(warnings("7.0.0-1-amd64", "echo 'sysctl: cannot stat' >&2; exit 1"), "");
        assert.equal(warnings("7.0.0-14-generic", "echo 1", "lb1"), "");
    });

    it("accept a nearly full or older load balancer, which needs little space and no nftables", () => {
        makeAcceptable(host(), { stat: stat("500000 10485760 4096 1 100"), uname: "echo 4.18.0" });
        assert.equal(accept(host(), { name: "lb1" }).code, 0);
    });
});

describe("a host with its own SSH address", () => {
    const host = bashHost();
    const change = (input: ClusterConfigInput) => void (input.hosts[5]!.sshAddress = "192.0.2.31");

    it("is accepted only if it also has its node's address", () => {
        makeAcceptable(host(), { ip: ":" });
        assertRefused(host(), [/none of its interfaces has the address 10\.89\.0\.31/], { change });
        assert.equal(accept(makeAcceptable(host()), { change }).code, 0);
    });
});

describe("the other hosts, as a host sees them", () => {
    const host = bashHost();

    it("are refused by name and port when a packet filter drops what the host needs", () => {
        makeAcceptable(host(), { timeout: fakeConnections('"10.89.0.22 2379" | "10.89.0.22 2380") ;;') });
        assertRefused(
            host(),
            [/cp2 \(10\.89\.0\.22\) is up, but unreachable on 2379 \(no response within 2 s\), 2380 \(no response/],
            { name: "cp1" },
        );
    });

    it("are refused when a packet filter rejects", () => {
        makeAcceptable(host(), {
            timeout: fakeConnections('"10.89.0.21 6443") echo "$door bash: connect: No route to host" ;;'),
        });
        assertRefused(host(), [/cp1 \(10\.89\.0\.21\) is up, but unreachable on 6443 \(no route\)/]);
    });

    it("may be off: they are listed in one line, and the host is accepted", () => {
        makeAcceptable(host(), { timeout: fakeConnections('"10.89.0.21 "* | "10.89.0.22 "*) ;;') });
        const { code, stderr } = accept(host());
        assert.equal(code, 0, stderr);
        assert.match(
            stderr,
            /warning: no response on any port from cp1 \(10\.89\.0\.21\), cp2 \(10\.89\.0\.22\): off, still/,
        );
        assert.equal(stderr.trim().split("\n").length, 1);
    });

    it("are really contacted: both an open and a closed port pass", function () {
        makeAcceptable(host(), { timeout: 'exec /usr/bin/timeout "$@"' });
        // The configuration does not accept loopback as the hosts' network.
        const { code, stderr } = host().run(acceptText().replaceAll("10.89.0.", "127.0.0."));
        assert.equal(code, 0, stderr);
        assert.equal(stderr, "");
    });

    it("are only sampled in a cluster of 300 hosts", () => {
        const change = (input: ClusterConfigInput) => {
            for (let index = 4; index < 296; index += 1)
                input.hosts.push({
                    ...input.hosts.at(-1)!,
                    name: `w${index}`,
                    address: `10.89.${1 + (index >> 7)}.${index & 127}`,
                });
            input.network.hosts = "10.89.0.0/16";
            input.network.pods = "10.244.0.0/15";
        };
        for (const name of ["w1", "cp1", "lb1"]) {
            const { settings } = acceptScript({ name, change });
            const dials = (settings?.["peers"] as string[]).reduce((sum, peer) => sum + peer.split(" ").length - 2, 0);
            assert.ok(dials > 0 && dials <= 60, `${name}: ${dials}`);
        }
    });
});
