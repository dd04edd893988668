import assert from "node:assert/strict";
import { keepNodesScript, restoreNodesScript } from "../../../../steps/restore/restoreScripts";
import { bashHost } from "../bashHost";

const KEPT = "/var/lib/quorate/nodes-before-0a";

describe("nodes of a restored cluster", function () {
    this.timeout(20_000);
    const host = bashHost();
    beforeEach(() => serve(["w1", "w9"]));

    /** @param described the nodes' current labels and taints, in their stored form */
    const serve = (names: readonly string[], described = "") =>
        host().fake(
            "kubectl",
            `case "$*" in *jsonpath*) echo "${names.join(" ")}" ;; *go-template*) printf '%s' "${described}" ;; esac`,
        );
    const runRestoreNodes = (beginning: readonly string[], silent: readonly string[] = []) => {
        const script = restoreNodesScript("0a", beginning, silent).replace(/^seconds=.*$/m, "seconds=2");
        const { code, stdout, stderr } = host().run(script);
        assert.equal(code, 0, stderr);
        const changed = host()
            .calls()
            .flatMap((call) => /(label|taint|annotate) node .*/.exec(call)?.[0] ?? []);
        return { changed, stdout };
    };

    it("get their previous labels and taints, whether or not the snapshot has them", () => {
        host().write(
            KEPT,
            "label w1 a=b\nlabel w1 new=\nannotate w1 quorate.dev/taints=x=:NoSchedule y=:NoSchedule\nlabel w9 zone=z1\ntaint w9 key=:NoSchedule\n",
        );
        serve(["w1", "w9"], "label w1 a=b\n");
        assert.deepEqual(runRestoreNodes(["w9"]).changed, [
            "label node w1 --overwrite new=",
            "annotate node w1 --overwrite quorate.dev/taints=x=:NoSchedule y=:NoSchedule",
            "label node w9 --overwrite zone=z1",
            "taint node w9 --overwrite key=:NoSchedule",
        ]);
    });

    it("keep the status that the restored cluster has for them", () => {
        host().write(KEPT, "taint w1 node.kubernetes.io/unreachable=:NoExecute\nlabel w1 kubernetes.io/hostname=w1\n");
        assert.deepEqual(runRestoreNodes([]).changed, []);
    });

    it("do not get a run's taint back, which nothing would remove", () => {
        host().write(KEPT, "taint w1 quorate.dev/reboot-pending=run1:PreferNoSchedule\n");
        assert.deepEqual(runRestoreNodes([]).changed, []);
    });

    it("are reported, with their labels and taints, if they do not register", () => {
        host().write(KEPT, "label w7 zone=z1\ntaint w7 key=:NoSchedule\nlabel w9 a=b\n");
        const { changed, stdout } = runRestoreNodes(["w8", "w9"], ["w7"]);
        assert.equal(stdout, "absent w7 zone=z1 key=:NoSchedule\nabsent w8\n");
        assert.deepEqual(changed, ["label node w9 --overwrite a=b"]);
    });

    it("are saved again by a rerun, because the cluster may have kept running", () => {
        host().write(KEPT, "label w1 from=yesterday\n");
        serve(["w1"], "label w1 from=today\n");
        assert.equal(host().run(keepNodesScript("0a")).code, 0);
        assert.match(host().read(KEPT), /^label w1 from=today$/m);
    });

    it("are not saved by a rerun once etcd has the snapshot's data", () => {
        host().write("/var/lib/quorate/owner", "");
        host().write("/var/lib/etcd/before-0a/snap/db", "");
        serve(["w1"], "label w1 from=snapshot\n");
        assert.equal(host().run(keepNodesScript("0a")).code, 0);
        assert.ok(!host().exists(KEPT));
    });

    it("get none if no API server could report them", () => assert.deepEqual(runRestoreNodes([]).changed, []));
});
