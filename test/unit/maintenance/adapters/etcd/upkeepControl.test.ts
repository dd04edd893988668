import assert from "node:assert/strict";
import { openEtcdMaintenance } from "../../../../../maintenance/adapters/etcd/maintenanceControl";
import type { Remote } from "../../../../../maintenance/adapters/ssh/remote";
import { DetachedHost } from "../../../../fakes/detachedHost";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { bashHost } from "../../../steps/bashHost";

describe("a slow defragmentation", function () {
    this.timeout(60_000);
    const host = bashHost();
    beforeEach(() => {
        host().write("/etc/kubernetes/manifests/etcd.yaml", "");
        host().write("/var/lib/etcd/member/snap/db.tmp.1", "");
        for (const name of ["systemctl", "kubectl"]) host().fake(name);
    });

    /**
     * Runs the real script, with shorter timings.
     * @param seconds new values for the script's `NAME_seconds` variables
     */
    function defragment(seconds: Readonly<Record<string, number>>): Promise<void> {
        const withShortTimings = (script: string) =>
            script.replace(/^(\w+)_seconds=.*$/gm, (line, name: string) =>
                name in seconds ? `${name}_seconds=${seconds[name]}` : line,
            );
        const remote: Remote = {
            exec(_, command) {
                const { code, ...output } = host().run(withShortTimings(command));
                return Promise.resolve({ code: code ?? 1, ...output });
            },
            close: () => undefined,
        };
        return openEtcdMaintenance(new DetachedHost(remote), sampleInventory()).defragment("cp2");
    }
    const calls = (program: string) =>
        host()
            .calls()
            .filter((call) => call.startsWith(program));
    /** Fakes an etcdctl that finishes once the program was called twice, or fails after 10 s. */
    const finishesAfter = (program: string) =>
        host().fake(
            "etcdctl",
            `for _ in $(seq 500); do [ "$(grep -c ^${program} ${host().at("/calls")})" -lt 2 ] || exit 0; sleep 0.02; done
            echo "killed by the liveness probe" >&2; exit 1`,
        );

    it("outlasts the liveness probe, and the node stays Ready with its kubelet running", async () => {
        finishesAfter("kubectl");
        await defragment({ poll: 0.02, restart: 0 });
        assert.deepEqual(new Set(calls("systemctl")), new Set(["systemctl --no-block try-restart kubelet"]));
        assert.match(calls("kubectl")[0]!, /patch lease cp2 .*"renewTime":"\d{4}-\d\d-\d\dT[\d:]{8}\.\d{6}Z"/);
        assert.match(calls("etcdctl")[0]!, /--command-timeout=86400s defrag$/);
    });

    it("leaves kubelet alone while the probe is far from its limit", async () => {
        finishesAfter("kubectl");
        await defragment({ poll: 0.02 });
        assert.deepEqual(calls("systemctl"), []);
    });

    it("fails if it stalls, and reports etcd's error if etcd fails", async () => {
        finishesAfter("nothing");
        await assert.rejects(defragment({ poll: 0.02, stall: 0 }), /has written nothing for 0 s; check the disk/);
        host().fake("etcdctl", 'echo "no space left on device" >&2; exit 1');
        await assert.rejects(defragment({}), /exit status 1:\nno space left on device/);
    });
});
