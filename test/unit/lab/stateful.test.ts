import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { isHealthy } from "../../../lab/cluster/health";
import { renderStateful, statefulFailures } from "../../../lab/stateful/measure";
import { probeMetallb } from "../../../lab/stateful/metallbRequests";
import { primaryChanges } from "../../../lab/stateful/primaryChanges";

const status = (current: string, target = current, phase = "") => ({ current, target, phase });

describe("the health of the lab's cluster", () => {
    it("excuses only the DaemonSet that is broken on purpose", () => {
        const intended = "PROBLEM DaemonSet tenant/never-ready: 0 of 6 pods are ready\n";
        assert.equal(isHealthy({ status: 4, stdout: intended }), true);
        assert.equal(isHealthy({ status: 4, stdout: `${intended}PROBLEM w1: the node is not Ready\n` }), false);
        assert.equal(isHealthy({ status: 4, stdout: "" }), false);
        assert.equal(isHealthy({ status: 1, stdout: intended }), false);
    });
});

describe("the measurements of the lab's stateful profile", () => {
    it("count each switchover once, however often its status is seen", () => {
        const history = [status("a"), status("a", "b"), status("a", "b"), status("b"), status("b", "a"), status("a")];
        assert.deepEqual(primaryChanges(history, 2), { switchovers: 2, failovers: 0 });
    });

    it("recognize a failover by its target or its phase, even if no replica is promoted", () => {
        for (const sign of [status("a", "pending"), status("a", "b", "Failing over")]) {
            assert.deepEqual(primaryChanges([sign, status("a", "b"), status("b")], 1), {
                switchovers: 0,
                failovers: 1,
            });
            assert.deepEqual(primaryChanges([sign, status("a")], 0), { switchovers: 0, failovers: 1 });
        }
    });

    it("count a promotion that was not seen as a failover", () => {
        assert.deepEqual(primaryChanges([status("a"), status("b")], 1), { switchovers: 0, failovers: 1 });
    });

    it("fail a run that loses a row, fails over or writes nothing", () => {
        const metallb = { sent: 9, failed: 1 };
        const good = { acknowledged: 9, lost: 0, longestPause: 5, switchovers: 2, failovers: 0, metallb };
        assert.deepEqual(statefulFailures(good), []);
        assert.match(statefulFailures({ ...good, lost: 1 }).join(), /lost acknowledged rows/);
        assert.match(statefulFailures({ ...good, failovers: 1 }).join(), /failed over/);
        assert.match(statefulFailures({ ...good, acknowledged: 0 }).join(), /no row/);
    });

    it("count an error status, a reset and a truncated response as failures, by kind of connection", async () => {
        const stop = new AbortController();
        let [received, fresh, reused] = [0, 0, 0];
        const server = createServer((_, response) => {
            received++;
            const isReused = response.socket.bytesWritten > 0;
            if (isReused) {
                reused++;
                response.destroy();
                if (fresh > 3) stop.abort();
            } else if (++fresh === 1) response.writeHead(503).end();
            else if (fresh === 2) response.destroy();
            else if (fresh === 3) response.write("part", () => response.destroy());
            else response.end();
        });
        await once(server.listen(0, "127.0.0.1"), "listening");
        const counted = await probeMetallb(stop.signal, `http://127.0.0.1:${(server.address() as AddressInfo).port}/`);
        server.close();
        const line = `${3 + reused} of ${received} requests failed: 3 on new connections, ${reused} on keep-alive`;
        assert.match(renderStateful({ longestPause: 0, metallb: counted }), new RegExp(line));
    });
});
