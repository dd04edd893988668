import assert from "node:assert/strict";
import { layoutOf } from "../../../model/hostLayout";
import { renewControlPlaneScript } from "../../../steps/certificates/certificateScripts";
import { STOP_KUBELET, stopApiServerScript } from "../../../steps/apiServer/apiServerScripts";
import { FIND_API_SERVERS } from "../../../steps/apiServer/pauseCommands";
import { rebootScript } from "../../../steps/reboot/rebootScripts";
import { restartScript } from "../../../steps/release/releaseScripts";
import { sampleInventory } from "../../fakes/sampleCluster";
import { bashHost } from "./bashHost";

const STATIC = "kubepods-burstable-pod0b1c2d3e4f5061728394a5b6c7d8e9f0.slice/cri-containerd-1";
const ORDINARY = "kubepods-pod7b0f0e0c_1111_4222_8333_444444444444.slice/cri-containerd-2";
/** The cgroups of otherwise identical processes. */
const GROUPS = {
    11: `0::/kubepods.slice/${STATIC}.scope`,
    12: "0::/kubepods/burstable/pod7b0f0e0c-1111-4222-8333-444444444444/2",
    13: `0::/kubepods.slice/${ORDINARY}.scope/kubelet.slice/${STATIC}.scope`,
    14: "0::/system.slice/patroni.service",
};

describe("a host whose pods run their own control planes", () => {
    const host = bashHost();

    beforeEach(() => {
        for (const name of ["kubeadm", "sleep", "systemd-run"]) host().fake(name);
        host().fake("systemctl", '[ "$1" != is-active ]');
        const cases = Object.entries(GROUPS).map(([pid, groups]) => `${pid}) echo "${groups}" ;;`);
        host().fake("ps", `case "\${@: -1}" in ${cases.join(" ")} esac`);
        // Processes that were signalled are gone, and the others stay.
        const pids = Object.keys(GROUPS).join(" ");
        host().fake(
            "pgrep",
            `for pid in ${pids}; do grep -q "^kill .*\\b$pid\\b" "${host().at("/calls")}" || echo $pid; done`,
        );
        host().fake("kill");
        // Makes timeouts expire quickly.
        host().fake("date", `echo $(($(grep -c "^date" "${host().at("/calls")}") * 20))`);
    });
    const killCalls = () =>
        host()
            .calls()
            .filter((call) => call.startsWith("kill"));

    it("has only its own API server paused for a leadership transfer", () => {
        assert.equal(host().run(FIND_API_SERVERS).stdout, "11\n");
    });

    it("has only its own servers stopped by a renewal, a reboot or a removal", () => {
        for (const script of [stopApiServerScript([]), renewControlPlaneScript(sampleInventory())]) {
            host().write("/calls", "");
            const { code, stderr } = host().run(script);
            assert.equal(code, 0, stderr);
            assert.deepEqual(new Set(killCalls()), new Set(["kill -TERM 11"]));
        }
    });

    it("has only its own kube-vip restarted, after admin.conf is renewed", () => {
        host().fake(
            "pgrep",
            `[[ "/kube-vip manager" =~ $2 ]] && ! grep -q ^kill "${host().at("/calls")}" && echo 11 12`,
        );
        const other = { address: "127.0.0.1", layout: layoutOf({}), kubeadm: {} };
        const script = renewControlPlaneScript(sampleInventory(), other);
        const { code, stderr } = host().run(script.replace(/^configuration=.*/m, "configuration=/dev/null"));
        assert.equal(code, 0, stderr);
        assert.match(host().calls().join(), /kubeadm certs renew all.*kill -TERM 11,/);
    });

    it("keeps the only API server running until the script that restarts or reboots", () => {
        assert.equal(host().run(STOP_KUBELET).code, 0);
        assert.equal(host().calls().at(-1), "systemctl stop kubelet");
        host().run(rebootScript({}, true));
        assert.match(
            host().calls().at(-1)!,
            /sh -c kill -TERM 11; sleep 2; kill -KILL 11; +timeout 60 systemctl reboot .* start kubelet$/,
        );
        assert.deepEqual(killCalls(), []);
        assert.equal(host().run(restartScript(["kubelet", "control-plane"], true)).code, 0);
        assert.deepEqual([killCalls(), host().calls().at(-1)], [["kill -TERM 11"], "systemctl restart kubelet"]);
    });

    it("stops kubelet before its etcd pod, which that kubelet would start again", () => {
        assert.equal(host().run(restartScript(["kubelet", "etcd"])).code, 0);
        assert.match(host().calls().join(), /systemctl stop kubelet,.*kill -TERM 11,.*systemctl restart kubelet$/);
    });

    it("has its own servers killed if they do not exit, and sooner an API server without etcd", () => {
        const wasSignalled = (signal: string) => `grep -q "^kill -${signal}" "${host().at("/calls")}"`;
        host().fake("pgrep", `${wasSignalled("KILL")} || echo 11`);
        const waited = () => {
            host().write("/calls", "");
            assert.equal(host().run(stopApiServerScript([])).code, 0);
            const calls = host().calls();
            assert.deepEqual(killCalls(), ["kill -TERM 11", "kill -TERM 11", "kill -KILL 11"]);
            return calls.slice(0, calls.indexOf("kill -KILL 11")).filter((call) => call.startsWith("date")).length * 20;
        };
        host().fake("curl", "echo ok");
        assert.ok(waited() >= 150);
        host().fake("curl", 'printf "[+]ping ok\\n[-]etcd failed: reason withheld\\n"');
        assert.ok(waited() < 100);
    });
});
