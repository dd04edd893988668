import assert from "node:assert/strict";
import { rebootHost } from "../../../../../maintenance/phases/host/rebootHost";
import { RemoteError } from "../../../../../maintenance/adapters/ssh/remote";
import { RebootInhibitedError } from "../../../../../maintenance/ports/hosts";
import { RebootingHost } from "../rebootingHost";

describe("rebooting a host", () => {
    it("records the boot ID before the request, and waits for a new one", async () => {
        const host = new RebootingHost("w1");
        host.bootIds = ["b-1", "b-1", undefined, undefined, "b-2"];
        await rebootHost.run(host.scope);
        assert.deepEqual(host.done, ["note boot-id", "reboot w1"]);
    });

    it("does not announce a second reboot to an abort or a resumed run", () => {
        const host = new RebootingHost("w2");
        assert.equal(rebootHost.title(host.scope), "reboot w2");
        host.notes.set("boot-id", "b-1");
        assert.equal(rebootHost.title(host.scope), "finish the reboot of w2");
    });

    it("withdraws a control plane's servers again before the request, in case of a reload (TRAPS 20)", async () => {
        const host = new RebootingHost("cp1");
        host.bootIds = ["b-1", "b-1", "b-2"];
        await rebootHost.run(host.scope);
        assert.deepEqual(host.done, [
            "note boot-id",
            "cp1 maint",
            "API server cp1 drain",
            "leader away from cp1",
            "reboot cp1",
        ]);
    });

    it("is requested again once an inhibitor lock is released", async () => {
        const host = new RebootingHost("w1");
        host.bootIds = ["b-1", "b-2"];
        host.orders = [new RebootInhibitedError("APT"), true];
        await rebootHost.run(host.scope);
        assert.deepEqual(host.done, ["note boot-id", "reboot w1", "reboot w1"]);
    });

    it("names an inhibitor lock that stays", async () => {
        const host = new RebootingHost("w1");
        host.orders = [new RebootInhibitedError("backup 0 root 812")];
        await assert.rejects(rebootHost.run(host.scope), /after 60s .* inhibitor locks on w1 .*: backup 0 root 812$/);
    });

    it("is not requested again if the run died after the host had rebooted", async () => {
        const host = new RebootingHost("w1");
        host.notes.set("boot-id", "b-1");
        host.bootIds = ["b-2"];
        await rebootHost.run(host.scope);
        assert.deepEqual(host.done, []);
    });

    it("is requested if the run died between the note and the request", async () => {
        const host = new RebootingHost("w1");
        host.notes.set("boot-id", "b-1");
        host.bootIds = ["b-1", "b-1", "b-2"];
        await rebootHost.run(host.scope);
        assert.deepEqual(host.done, ["reboot w1"]);
    });

    it("is only waited for if the run died while the host was down", async () => {
        const host = new RebootingHost("w1");
        host.notes.set("boot-id", "b-1");
        host.bootIds = [undefined, undefined, "b-2"];
        await rebootHost.run(host.scope);
        assert.deepEqual(host.done, []);
    });

    it("is never requested by a process that has not itself verified that the host is out of service", async () => {
        const host = new RebootingHost("w1");
        host.isOut = false;
        host.notes.set("boot-id", "b-1");
        host.bootIds = [undefined, "b-1", "b-1", "b-2"];
        await rebootHost.run(host.scope);
        assert.deepEqual(host.done, []);
    });

    it("is requested again if the request may have been lost and the host is still up", async () => {
        const refused = new RemoteError("w1", "ordering a reboot: Transaction is destructive", 1);
        for (const second of [true, refused]) {
            const host = new RebootingHost("w1");
            host.orders = [false, second];
            host.bootIds = ["b-1", "b-1", undefined, "b-2"];
            await rebootHost.run(host.scope);
            assert.deepEqual(host.done, ["note boot-id", "reboot w1", "reboot w1"]);
        }
    });

    it("is not requested again if the host went down before it responded", async () => {
        const host = new RebootingHost("w1");
        host.orders = [false];
        host.bootIds = ["b-1", undefined, "b-2"];
        await rebootHost.run(host.scope);
        assert.deepEqual(host.done, ["note boot-id", "reboot w1"]);
    });

    it("tolerates one failed query", async () => {
        const host = new RebootingHost("w1");
        host.bootIds = [undefined, "b-1", undefined, "b-1", "b-2"];
        await rebootHost.run(host.scope);
        assert.deepEqual(host.done, ["note boot-id", "reboot w1"]);
    });

    it("is not requested if the boot ID cannot be read", async () => {
        const host = new RebootingHost("w1");
        host.bootIds = [undefined];
        await assert.rejects(
            rebootHost.run(host.scope),
            /w1 did not report its boot ID within 10s \(.*no SSH.*\), so no reboot was requested; .*quorate resume/,
        );
        assert.deepEqual(host.done, []);
    });

    describe("while its sshd is down", () => {
        /** The seconds after the request at which the host is dialed. */
        async function dials({ node, outages = [] }) {
            const host = new RebootingHost("w1");
            const scope = { ...host.scope, outages };
            const [seconds, start] = [[] as number[], host.clock.monotonic()];
            const now = () => (host.clock.monotonic() - start) / 1000;
            scope.ports.nodes.node = async () => (host.done.includes("reboot w1") ? node(now()) : { bootId: "b-1" });
            scope.ports.hosts.bootId = async () => {
                if (!host.done.includes("reboot w1")) return "b-1";
                if (seconds.push(now()) && now() < 20) throw new RemoteError("w1", "Connection refused");
                return "b-2";
            };
            await rebootHost.run(scope);
            return seconds;
        }

        it("dials when the node reports a new boot ID", async () => {
            assert.deepEqual(await dials({ node: (now) => ({ bootId: now < 22 ? "b-1" : "b-2" }) }), [0, 15, 22]);
        });

        it("dials periodically if kubelet does not start", async () => {
            assert.deepEqual(await dials({ node: () => ({ bootId: "b-1" }) }), [0, 15, 30]);
        });

        it("does not wait for a node that the API cannot report", async () => {
            assert.equal((await dials({ node: () => Promise.reject(new Error("no API")) })).at(-1), 20);
            const outages = [{ part: "api-server" }];
            assert.equal((await dials({ node: () => ({ bootId: "b-1" }), outages })).at(-1), 20);
        });
    });

    it("fails when the host does not come back (F52)", async () => {
        const host = new RebootingHost("w1");
        host.bootIds = ["b-1", undefined];
        await assert.rejects(rebootHost.run(host.scope), /w1 did not come back: .*within 60s .*no SSH.*quorate resume/);
    });

    it("fails if the host responds with its previous boot ID (F53)", async () => {
        const host = new RebootingHost("w1");
        await assert.rejects(
            rebootHost.run(host.scope),
            /w1 still has boot ID b-1, 60s after the reboot was requested/,
        );
    });

    it("is not requested of a machine whose boot ID is not the node's", async () => {
        const host = new RebootingHost("w1");
        host.bootIds = ["other"];
        await assert.rejects(rebootHost.run(host.scope), /the machine has other, and the node b-1/);
        assert.deepEqual(host.done, []);
    });
});
