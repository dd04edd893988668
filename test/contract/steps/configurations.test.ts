import assert from "node:assert/strict";
import { cpSync } from "node:fs";
import { Duration } from "../../../model/duration";
import { rebootObstaclesScript } from "../../../steps/reboot/rebootScripts";
import { bashHost } from "../../unit/steps/bashHost";
import { debianProgram } from "./balancerPrograms";
import { servicePrograms } from "./servicePrograms";
import { skipWithoutRoot } from "./startedForEachTest";

const HAPROXY = "defaults\nmode http\nfrontend a\nbind 127.0.0.1:1\n";
const POUND = "ListenHTTP\nAddress 127.0.0.1\nPort 1\nEnd\n";
const vrrp = (lines) => `vrrp_instance a {\n${lines}\nvirtual_ipaddress {\n192.0.2.9\n}\n}\n`;

describe("a running service whose configuration has changed on disk", function () {
    this.timeout(120_000);
    const host = bashHost();
    let root;
    before(async function () {
        skipWithoutRoot(this);
        root = await servicePrograms();
    });
    beforeEach(() => {
        host().fake("systemd-run");
        host().fake("systemctl", `[ "$1" != show ] || cat ${host().at("/shown")}`);
        host().write("/accounts/passwd", "root:x:0:0::/:\nsshd:x:9:9::/:\nnobody:x:9:9::/:\n");
        host().write("/accounts/group", "root:x:0:\nnogroup:x:9:\n");
        cpSync(`${root}/etc/keepalived`, host().at("/accounts/keepalived"), { recursive: true });
        // The real programs, in separate namespaces.
        const setUp = `mount --bind ${host().at("/accounts")} /etc && mount -t tmpfs run /run && mkdir /run/sshd && ip link add e0 type veth`;
        for (const name of ["haproxy", "pound", "keepalived", "nginx", "sshd"])
            host().fake(
                name,
                `exec unshare -mn sh -c '${setUp} && exec "$@"' sh ${debianProgram(root, `usr/sbin/${name}`).join(" ")} "$@"`,
            );
    });

    /** As `systemctl show` describes a unit whose EnvironmentFile overrides the path of the configuration. */
    function obstacles(program, args, config, { state = "running", units = [], seconds = 30 } = {}) {
        const binary = host().at(`/fakes/${program}`);
        host().write("/config", config);
        host().write(
            "/defaults",
            `# CONFIG=/none\nCONFIG="${host().at("/config")}"\nOPTIONS='-f \\\n  "${host().at("/config")}"'`,
        );
        const unit = [
            `ExecStart={ path=${binary} ; argv[]=${binary} ${args} ; ignore_errors=no ; start_time=[n/a] }`,
            'Environment=CONFIG=/none "EXTRAOPTS=-S /run/master.sock"',
            `EnvironmentFiles=${host().at("/defaults")} (ignore_errors=yes)`,
            `Id=edge.service\nSubState=${state}`,
        ];
        host().write("/shown", `Id=other.service\n\n${unit.join("\n")}\n`);
        const script = rebootObstaclesScript({ role: "load-balancer" }, units, Duration.seconds(seconds));
        const { code, stdout, stderr } = host().run(script);
        assert.equal(code, 0, stderr);
        return stdout;
    }

    it("is refused if HAProxy lacks an errorfile", () => {
        const args = "-Ws -f $CONFIG $EXTRAOPTS";
        assert.equal(obstacles("haproxy", args, HAPROXY), "");
        const broken = `${HAPROXY}errorfile 503 /missing.http\n`;
        assert.match(obstacles("haproxy", args, broken), /^edge would not start again \(.*missing.http.*\): fix.*\n$/);
        assert.equal(obstacles("haproxy", args, broken, { state: "dead" }), "");
        assert.match(obstacles("haproxy", args, broken, { state: "dead", units: ["edge"] }), /missing.http/);
    });

    it("explains how to give a slow configuration test more time", () => {
        host().fake("haproxy", "exec tail -f /dev/null");
        assert.match(obstacles("haproxy", "", HAPROXY, { seconds: 1 }), /timed out after 1s; a longer --timeout/);
    });

    it("is refused if Pound, sshd or nginx rejects it", () => {
        host().run(`ssh-keygen -q -t ed25519 -N '' -f ${host().at("/key")}`);
        for (const [program, args, config] of [
            ["pound", "-F $OPTIONS", POUND],
            ["sshd", "-D $OPTIONS", `HostKey ${host().at("/key")}\n`],
            ["nginx", "-g daemon on; master_process on; -c ${CONFIG}", "events {}\n"],
        ]) {
            assert.equal(obstacles(program, args, config), "", program);
            assert.match(
                obstacles(program, args, `${config}bogus on;\n`),
                /would not start again \(.*\/config/,
                program,
            );
        }
    });

    it("is refused only for what keepalived does not tolerate", () => {
        const check = (lines) => obstacles("keepalived", "--dont-fork $OPTIONS", vrrp(lines));
        assert.equal(check("interface e0\nvirtual_router_id 5\nbogus\nauthentication {\nauth_pass 1234567890\n}"), "");
        assert.match(check("interface e9\nvirtual_router_id 5"), /interface e9/);
        assert.match(check("interface e0"), /router id must be set/);
        assert.match(obstacles("keepalived", "-f /none", ""), /missing '\/none'/);
    });

    it("is refused without its binary, and when its test times out", () => {
        assert.match(obstacles("etcd", "", "", { units: ["edge"] }), /etcd is missing/);
        host().fake("haproxy", "exit 124");
        assert.match(obstacles("haproxy", "", ""), /timed out/);
    });

    it("never has a credential quoted in the refusal", () => {
        host().fake("containerd", "echo 'line 3: password = hunter2' >&2; exit 1");
        assert.match(obstacles("containerd", "", ""), /\(line 3: password \[hidden\]\)/);
    });

    it("is refused if kubelet exits before it reaches its lock file", () => {
        const exits = (error) =>
            host().fake("kubelet", `echo 'E0101 run.go:72] "command failed" err="${error}"'; exit 1`);
        exits("failed to run Kubelet: cannot exit on lock file contention: no lock file specified");
        assert.equal(obstacles("kubelet", "", ""), "");
        exits("failed to load kubelet config file");
        assert.match(obstacles("kubelet", "", ""), /failed to load kubelet config file/);
    });
});
