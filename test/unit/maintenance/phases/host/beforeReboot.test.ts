import assert from "node:assert/strict";
import { rebootHost } from "../../../../../maintenance/phases/host/rebootHost";
import { restoreApi } from "../../../../../maintenance/phases/traffic/restoreTraffic";
import { handOverAddress } from "../../../../../maintenance/phases/address/moveAddresses";
import { withdrawApi } from "../../../../../maintenance/phases/traffic/withdrawApi";
import { moveLeaderAway } from "../../../../../maintenance/phases/etcd/moveLeaderAway";
import { stopApiServer } from "../../../../../maintenance/phases/apiServer/stopApiServer";
import { RebootingHost } from "../rebootingHost";

const stopping = stopApiServer({ withIngress: true });

describe("a control plane before its reboot", () => {
    it("tolerates one failed etcd query, and fails if no other member can lead", async () => {
        const host = new RebootingHost("cp1");
        host.bootIds = ["b-1", "b-1", "b-2"];
        host.etcdFailures.push(new Error("context deadline exceeded"), new Error("context deadline exceeded"));
        await moveLeaderAway.run(host.scope);
        host.etcdFailures.push(new Error("context deadline exceeded"));
        await rebootHost.run(host.scope);
        assert.equal(host.done.at(-1), "reboot cp1");
        host.etcdFailures.push(...Array<Error>(99).fill(new Error("no healthy voter can take etcd's leadership")));
        await assert.rejects(moveLeaderAway.run(host.scope), /timed out after 15s .* last seen: no healthy voter/);
    });

    it("transfers leadership and stops its API server, which undo starts again", async () => {
        const host = new RebootingHost("cp1");
        await moveLeaderAway.run(host.scope);
        await stopping.run(host.scope);
        await stopping.undo?.(host.scope);
        assert.deepEqual(host.done, ["leader away from cp1", "stop API server cp1", "start API server cp1"]);
        assert.deepEqual(host.reports, ["stop API server cp1", "start API server cp1"]);
        assert.equal(stopping.shouldRun?.(new RebootingHost("w1").scope), false);
    });

    it("gets no new API connections before its old ones are closed, and gets them again once it is back", async () => {
        const host = new RebootingHost("cp1");
        await withdrawApi.run(host.scope);
        await restoreApi.run(host.scope);
        assert.deepEqual(host.done, ["API server cp1 drain", "end API connections cp1", "API server cp1 ready"]);
        await withdrawApi.undo?.(host.scope);
        assert.equal(host.done.at(-1), "API server cp1 ready");
        assert.equal(withdrawApi.shouldRun?.(new RebootingHost("w1").scope), false);
    });

    it("shows how long its steps may take", () => {
        const { scope } = new RebootingHost("cp1");
        for (const phase of [withdrawApi, stopping, handOverAddress]) assert.ok(phase.deadline?.(scope), phase.name);
    });

    it("continues if some API connections are never idle, and reports that", async () => {
        const host = new RebootingHost("cp1");
        host.apiConnections = 2;
        await withdrawApi.run(host.scope);
        assert.match(host.warnings.join(), /2 API connections were never idle/);
    });
});
