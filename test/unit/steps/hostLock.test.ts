import assert from "node:assert/strict";
import { installBalancerScript } from "../../../steps/certificates/balancerScripts";
import * as certificates from "../../../steps/certificates/certificateScripts";
import { SHOW_RUNNING_STEP } from "../../../steps/host/runningStep";
import { rebootScript } from "../../../steps/reboot/rebootScripts";
import { sampleInventory } from "../../fakes/sampleCluster";
import { bashHost } from "./bashHost";

const inventory = sampleInventory();
const CHANGES = {
    "a reboot": rebootScript({}),
    "a kubelet's new certificate": certificates.installKubeletScript("w1"),
    "a control plane's new certificates": certificates.renewControlPlaneScript(inventory),
    "a member's new certificates": certificates.renewMemberScript(inventory),
    "a load balancer's new certificates": installBalancerScript(inventory.endpoint),
    "a renewal in place": certificates.renewInPlaceScript("cp1", inventory),
};

describe("the lock of a host", function () {
    this.timeout(20_000);
    const host = bashHost();
    beforeEach(() => {
        host().fake("systemctl", "exit 3");
        host().write("/var/log/quorate/kubelet.log", "");
    });
    const runWhileLocked = (how: string, script: string) =>
        host().runWith(["flock", "ls", "head", "true"], `exec 7>>/run/quorate.lock; flock ${how} 7\n${script}`);

    for (const [change, script] of Object.entries(CHANGES)) {
        it(`keeps ${change} out of a step of pulumi up`, () => {
            const { code, stderr } = runWhileLocked("--exclusive", script.replace(/--wait \d+/, "--wait 0"));
            assert.match(stderr, /^a step of `pulumi up` is in progress on this host/);
            assert.deepEqual([code, host().calls()], [1, []]);
        });
    }

    it("blocks a step of pulumi up during a change, and is accessible only to root", () => {
        host().fake("systemd-run", `flock --nonblock ${host().at("/run/quorate.lock")} true || echo held`);
        assert.equal(host().run(rebootScript({})).stdout, "held\n");
        assert.equal(host().mode("/run/quorate.lock"), "0600");
    });

    it("reports a step of pulumi up, but not a change that a killed run left running", () => {
        assert.equal(runWhileLocked("--exclusive", SHOW_RUNNING_STEP).stdout, "kubelet\n");
        assert.equal(runWhileLocked("--shared", SHOW_RUNNING_STEP).stdout, "");
    });
});
