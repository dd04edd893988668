import assert from "node:assert/strict";
import { waitForLeadersScript } from "../../../../steps/restore/restoreScripts";
import { bashHost } from "../bashHost";

describe("the wait for leaders after a restore @slow", () => {
    const host = bashHost();

    /** @param leases a script that prints the Leases; `$call` counts its calls */
    function wait(leases: string) {
        const count = host().at("/count");
        host().fake("kubectl", `echo >>"${count}"; call=$(wc -l <"${count}"); ${leases}`);
        const { code, stdout } = host().run(waitForLeadersScript(undefined).replace("seconds=120", "seconds=8"));
        return { code, stale: stdout.trim(), calls: host().read("/count").length };
    }

    it("ends when each has renewed its Lease, also after a failed request", () => {
        const leases = `[ "$call" != 2 ] || exit 1
            echo "kube-scheduler $call"; echo "kube-controller-manager $((call / 4))"; echo "other 0"`;
        assert.deepEqual(wait(leases), { code: 0, stale: "", calls: 4 });
    });

    it("names a component that does not", () => {
        const { code, stale } = wait('echo "kube-scheduler 0"; echo "kube-controller-manager $call"');
        assert.deepEqual([code, stale], [0, "kube-scheduler"]);
    });

    it("ends at once without leader election", () => {
        assert.deepEqual(wait('echo "other 0"'), { code: 0, stale: "", calls: 2 });
    });

    it("fails when the Leases cannot be listed", () => assert.equal(wait("exit 1").code, 1));
});
