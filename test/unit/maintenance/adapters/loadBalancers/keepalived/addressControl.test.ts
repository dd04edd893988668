import assert from "node:assert/strict";
import type { Remote } from "../../../../../../maintenance/adapters/ssh/remote";
import { verifyLock, withLockCheck } from "../../../../../../maintenance/base/lockGuard";
import { DetachedHost } from "../../../../../fakes/detachedHost";
import { fakeClock } from "../../../../../fakes/fakeClock";
import { sampleInventory } from "../../../../../fakes/sampleCluster";
import { FakePair, assertTidy, open } from "./fakePair";
import { openVirtualAddress } from "../../../../../fakes/endpoint";

/** Verifies the lock before each command, as the SSH port does, and records each command's first line. */
function verifyingLock(remote: Remote, sent: string[]): Remote {
    return {
        async exec(host, command, options) {
            await verifyLock();
            const [line = ""] = command.trim().split("\n", 1);
            sent.push(`${host.name}: ${line}`);
            return remote.exec(host, command, options);
        },
        close: () => undefined,
    };
}

describe("the VIP", () => {
    it("is not touched once the lock is lost, at any point of a move", async () => {
        const lost = new Error("the lock was lost");
        const handOver = async (checksUntilLoss: number) => {
            const sent: string[] = [];
            const clock = fakeClock();
            const remote = verifyingLock(new DetachedHost(new FakePair(), { clock }), sent);
            const address = openVirtualAddress(remote, sampleInventory(), clock, () => undefined);
            let lockChecks = 0;
            const lockCheck = () => (lockChecks++ < checksUntilLoss ? Promise.resolve() : Promise.reject(lost));
            const outcome = await withLockCheck(lockCheck, () => address.handOver("lb1")).then(
                () => "moved",
                () => "refused",
            );
            return { sent, ended: outcome };
        };
        const uninterrupted = await handOver(Infinity);
        assert.equal(uninterrupted.ended, "moved");
        assert.ok(uninterrupted.sent.length > 15, uninterrupted.sent.join("\n"));
        for (const [count] of uninterrupted.sent.entries()) {
            const { sent, ended } = await handOver(count);
            assert.deepEqual(sent, uninterrupted.sent.slice(0, count));
            assert.equal(ended, "refused", `after ${count} commands`);
        }
    });

    it("moves to the other load balancer before the old one's connections close, and leaves nothing behind", async () => {
        const pair = new FakePair();
        await open(pair).handOver("lb1");
        assert.equal(pair.owner, "lb2");
        assert.deepEqual(pair.done, ["lb1 ended its connections, lb2 has it"]);
        assert.deepEqual(pair.reconnected, ["lb2, lb2 has it"]);
        assertTidy(pair);
    });

    it("stays away from a load balancer that is about to reboot, until it is released", async () => {
        const pair = new FakePair();
        await open(pair).handOver("lb1");
        assert.deepEqual([...pair.preference.values()], [-1, 0]);
        await open(pair).release("lb1", { now: false });
        assert.deepEqual([pair.owner, ...pair.preference.values()], ["lb2", 0, 0]);
    });

    it("moves back immediately on request", async () => {
        const pair = new FakePair();
        await open(pair).handOver("lb1");
        await open(pair).release("lb1", { now: true });
        assert.deepEqual([pair.owner, ...pair.preference.values()], ["lb1", 0, 0]);
        assertTidy(pair);
    });

    it("has its move completed if that was interrupted after the VIP arrived", async () => {
        const pair = new FakePair();
        pair.owner = "lb2";
        pair.onLoopback.add("lb1");
        pair.passingOn.add("lb2");
        await open(pair).handOver("lb1");
        assert.deepEqual(pair.done, ["lb1 ended its connections, lb2 has it"]);
        assertTidy(pair);
        await open(pair).handOver("lb1");
        assert.equal(pair.done.length, 1);
    });

    for (const [what, now] of [
        ["hand-over", false],
        ["hand-over", true],
        ["way back", true],
    ] as const) {
        it(`leaves nothing behind when it is released${now ? " at once" : ""}, wherever its ${what} was interrupted`, async () => {
            for (let commands = 0, isBroken = true; isBroken; commands++) {
                const pair = new FakePair();
                if (what === "way back") await open(pair).handOver("lb1");
                const clock = fakeClock();
                const remote = verifyingLock(new DetachedHost(pair, { clock }), []);
                const address = openVirtualAddress(remote, sampleInventory(), clock, () => undefined);
                let left = commands;
                const lockCheck = () => (left-- > 0 ? Promise.resolve() : Promise.reject(new Error("killed")));
                const move = () => (what === "way back" ? address.release("lb1", { now }) : address.handOver("lb1"));
                await withLockCheck(lockCheck, move).catch(() => undefined);
                isBroken = left < 0;
                await open(pair).release("lb1", { now });
                assertTidy(pair);
                assert.deepEqual([...pair.preference.values()], [0, 0], `after ${commands} commands`);
                if (now) assert.equal(pair.owner, "lb1");
            }
        });
    }

    it("is released although a load balancer is unreachable", async () => {
        const pair = new FakePair();
        pair.preference.set("lb1", -1);
        pair.unreachable = "lb2";
        await open(pair).release("lb1", { now: false });
        assert.equal(pair.preference.get("lb1"), 0);
    });

    it("is not moved, and nothing changes, if no other load balancer can take it", async () => {
        const pair = new FakePair();
        pair.unfit = "lb2";
        await assert.rejects(open(pair).handOver("lb1"), {
            name: "RefusedError",
            message: /moving the VIP 10\.89\.0\.10 from lb1 refused: lb2: .*haproxy is not active/,
        });
        assert.deepEqual([pair.owner, ...pair.preference.values()], ["lb1", 0, 0]);
        assertTidy(pair);
    });

    it("never moves to a load balancer that has no server up for a backend that the owner serves", async () => {
        const pair = new FakePair();
        pair.unserved.set("lb1", ["ingress-https"]).set("lb2", ["ingress-https"]);
        await open(pair).handOver("lb1");
        assert.equal(pair.owner, "lb2");
        pair.unserved.set("lb1", ["ingress-https", "api"]);
        const refused = /lb1: its HAProxy has no server that is up for api; bring another load balancer into service/;
        await assert.rejects(open(pair).handOver("lb2"), refused);
        await assert.rejects(open(pair).retire(["lb2"]), refused);
        assert.equal(pair.owner, "lb2");
        assertTidy(pair);
    });

    it("stays on its owner if keepalived does not move it", async () => {
        const pair = new FakePair();
        pair.isStuck = true;
        await assert.rejects(
            open(pair).handOver("lb1"),
            /timed out after 20s waiting for lb2 to hold the VIP 10\.89\.0\.10; last seen: lb1 holds it/,
        );
        assert.deepEqual([pair.owner, ...pair.preference.values()], ["lb1", 0, 0]);
        assertTidy(pair);
    });

    it("reports its owner and any unreachable load balancer during a wait", async () => {
        const reports: string[] = [];
        const report = (line: string) => void reports.push(line);
        const pair = new FakePair();
        await open(pair, [], ["unreachable", "unreachable"]).handOver("lb1", report);
        pair.owner = undefined;
        await assert.rejects(
            open(pair).release("lb1", { now: true, report }),
            /timed out after 20s waiting for one host/,
        );
        assert.deepEqual(reports, [
            "draining its connections: cannot connect to SSH at 10.89.0.21:22; retrying",
            "it has no owner, or several",
            "it has no owner, or several",
        ]);
    });

    it("raises the successor's priority before it lowers the owner's, which any third load balancer would preempt", async () => {
        const pair = new FakePair();
        const exec = pair.exec.bind(pair);
        pair.exec = async (host, command) => {
            if (command.startsWith("echo 1 ")) await new Promise(setImmediate);
            if (command.startsWith("echo -1 ")) assert.equal(pair.preference.get("lb2"), 1);
            return exec(host, command);
        };
        await open(pair).handOver("lb1");
        assert.equal(pair.owner, "lb2");
    });

    it("moves even if connections cannot be forwarded, with a warning", async () => {
        const pair = new FakePair();
        pair.canPassOn = false;
        const warnings: string[] = [];
        await open(pair, warnings).handOver("lb1");
        assert.equal(pair.owner, "lb2");
        assert.match(
            warnings[0] ?? "",
            /if lb2 gets the VIP, open connections cannot be forwarded: they are closed.*: lb2: .*nft: command not found/,
        );
        assertTidy(pair);
    });

    it("has an unknown owner if a load balancer that may have it is unreachable", async () => {
        const pair = new FakePair();
        pair.unreachable = "lb1";
        await assert.rejects(open(pair).owners(), /the owner of the VIP 10\.89\.0\.10 is unknown: lb1: no SSH/);
        pair.owner = "lb2";
        assert.deepEqual(await open(pair).owners(), ["lb2"]);
    });
});
