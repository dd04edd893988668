import assert from "node:assert/strict";
import { awaitBalancer } from "../../../../../maintenance/phases/traffic/awaitBalancer";
import { handOverAddress, takeAddressBack } from "../../../../../maintenance/phases/address/moveAddresses";
import { RebootingHost } from "../rebootingHost";

describe("a load balancer", () => {
    it("moves the VIP away if it has it, also after the run died during the move", async () => {
        const host = new RebootingHost("lb1");
        await handOverAddress.run(host.scope);
        await handOverAddress.run(host.scope);
        assert.deepEqual(host.done, ["note had-address", "hand over from lb1", "hand over from lb1"]);
    });

    it("waits while the VIP has no owner or several, and refuses if that lasts", async () => {
        const host = new RebootingHost("lb1");
        host.owners = [undefined, undefined, "lb1"];
        await handOverAddress.run(host.scope);
        assert.deepEqual(host.done, ["note had-address", "hand over from lb1"]);
        const split = new RebootingHost("lb1");
        split.owners = [undefined];
        await assert.rejects(handOverAddress.run(split.scope), {
            name: "RefusedError",
            message:
                /^reboot of lb1 refused: timed out after 20s waiting for exactly one load balancer .*; last seen: no load balancer holds it, or several do; read/,
        });
        assert.deepEqual(split.done, []);
    });

    it("changes nothing without the VIP, nor does its undo", async () => {
        const host = new RebootingHost("lb2");
        await handOverAddress.run(host.scope);
        await handOverAddress.undo?.(host.scope);
        assert.deepEqual(host.done, []);
        assert.equal(takeAddressBack.shouldRun?.(host.scope), false);
    });

    it("gets the VIP back only if the run's settings request that", async () => {
        const host = new RebootingHost("lb1");
        await handOverAddress.run(host.scope);
        assert.equal(takeAddressBack.shouldRun?.(host.scope), false);
        await handOverAddress.undo?.(host.scope);
        host.takeAddressBack = true;
        assert.equal(takeAddressBack.shouldRun?.(host.scope), true);
        await takeAddressBack.run(host.scope);
        assert.deepEqual(host.done.slice(2), ["release lb1 later", "release lb1 now"]);
        assert.deepEqual(host.reports, ["hand over from lb1", "release lb1 later", "release lb1 now"]);
    });

    it("is back when it could serve all traffic", async () => {
        const host = new RebootingHost("lb1");
        host.unserved = [["haproxy is activating"], ["k8s-api/cp1 not checked yet"], []];
        await awaitBalancer.run(host.scope);
        host.unserved = [["no server of k8s-api is up"]];
        await assert.rejects(awaitBalancer.run(host.scope), /last seen: no server of k8s-api is up/);
    });
});
