import assert from "node:assert/strict";
import { renderVerifyNode } from "../../../../steps/cluster/verifyScript";
import { configWith } from "../../model/sampleConfig";
import { bashHost } from "../bashHost";

const verification = renderVerifyNode(configWith());
const step = { ...verification, body: `${verification.body.split('\n[ "$pod_network"')[0]}\npods_reach_services` };

describe("the verification from a pod", () => {
    const host = bashHost();

    it("fails if a query from the node's CoreDNS pod is lost, and enters no other pod", () => {
        host().write("/var/log/pods/kube-system_coredns-1_0a-0b/coredns/0.log", "");
        host().write("/var/proc/7/cgroup", "0::/kubepods.slice/kubepods-burstable-pod0c_0d.slice/x");
        host().write("/var/proc/8/cgroup", "0::/kubepods.slice/kubepods-burstable-pod0a_0b.slice/x");
        host().fake("pgrep", "echo 7 8");
        const run = () => host().step({ ...step, body: step.body.replace("/proc/", "/var/proc/") }).code;
        host().fake("nsenter", "exit 1");
        assert.equal(run(), 1);
        host().fake("nsenter");
        assert.equal(run(), 0);
        assert.deepEqual(
            host()
                .read("/calls")
                .match(/--target \d/g),
            ["--target 8", "--target 8"],
        );
    });
});
