import assert from "node:assert/strict";
import { withdrawIngress } from "../../../../../maintenance/phases/traffic/withdrawIngress";
import { RebootingHost } from "../rebootingHost";

describe("returning to ingress rotation without a reboot", () => {
    it("waits until the ingress responds, because its pods stopped with the API server (TRAPS 63)", async () => {
        const host = new RebootingHost("cp1");
        host.proofs = [false, false, true];
        await withdrawIngress.undo?.(host.scope);
        assert.deepEqual([host.proofs, host.done, host.warnings], [[true], ["cp1 ready"], []]);
    });

    it("takes no time if the ingress responds", async () => {
        const host = new RebootingHost("cp1");
        const startedAt = host.clock.now();
        await withdrawIngress.undo?.(host.scope);
        assert.deepEqual([host.done, host.clock.now()], [["cp1 ready"], startedAt]);
    });

    it("returns the host to rotation at the timeout anyway, with a warning", async () => {
        const host = new RebootingHost("cp1");
        host.proofs = [false];
        await withdrawIngress.undo?.(host.scope);
        assert.deepEqual(host.done, ["note timed-out", "cp1 ready"]);
        assert.match(
            host.warnings.join(),
            /successful responses through the ingress of cp1; last seen: an answer; .*anyway/,
        );
    });
});
