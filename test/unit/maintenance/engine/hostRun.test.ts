import assert from "node:assert/strict";
import type { RunPlan } from "../../../../maintenance/engine/plan";
import { HostRunFailed } from "../../../../maintenance/engine/hostRun";
import type { JournalEntry } from "../../../../maintenance/engine/journal/journal";
import { sampleInventory } from "../../../fakes/sampleCluster";
import { repairHosts } from "./simulation/drive";
import { assertAllBooted, assertNothingBroken, assertNothingLeft } from "./simulation/invariants";
import { random } from "./simulation/random";
import { Killed, openSession, type FaultPlan } from "./simulation/simSession";
import { idleWorld } from "./simulation/world";

/** One host of the sample cluster, rebooted by successive quorate processes. */
class HostRun {
    readonly world = idleWorld(sampleInventory());
    readonly entries: JournalEntry[] = [];
    readonly plan: RunPlan;
    private pid = 100;

    constructor(readonly name: string) {
        const { role } = this.world.hosts.get(name)!.host;
        this.plan = { steps: [{ role, hosts: [name] }], skipped: [] };
    }

    get host() {
        return this.world.hosts.get(this.name)!;
    }

    session(faultPlan: FaultPlan = {}) {
        return openSession(this.world, random(1), this.entries, { pid: this.pid++, faultPlan });
    }

    async killedAfter(is: (entry: JournalEntry) => boolean): Promise<void> {
        const session = await this.session({ killedAfter: is });
        await assert.rejects(session.run(this.plan), Killed);
    }

    /** The phases that were started after this many journal entries. */
    begun(since: number): string[] {
        return this.entries
            .slice(since)
            .flatMap((entry) => (entry.kind === "phase" && entry.state === "started" ? [entry.phase] : []));
    }
}

const isBack = (entry: JournalEntry) => entry.kind === "host" && entry.state === "back";
const isFinished = (entry: JournalEntry, phase: string) =>
    entry.kind === "phase" && entry.phase === phase && entry.state === "finished";
const isNoted = (entry: JournalEntry) => entry.kind === "note" && entry.key === "boot-id";

describe("a host whose run was killed right before the reboot request", () => {
    for (const [when, killedAfter] of [
        ["before its boot ID was recorded", isBack],
        ["after its boot ID was recorded", isNoted],
    ] as const) {
        it(`repeats all its phases before it is rebooted, ${when}`, async () => {
            const hostRun = new HostRun("cp1");
            await hostRun.killedAfter(killedAfter);
            hostRun.world.now += 3_600_000;
            hostRun.world.leader = "cp1";
            const since = hostRun.entries.length;
            assert.equal((await (await hostRun.session()).run(hostRun.plan)).kind, "finished");
            assert.deepEqual(hostRun.begun(since).slice(0, 2), ["gate", "withdraw-ingress"]);
            assert.equal(hostRun.begun(since).filter((phase) => phase === "stop-api-server").length, 1);
            assertNothingBroken(hostRun.world);
            assertAllBooted(hostRun.world, hostRun.plan);
            assertNothingLeft(hostRun.world);
        });
    }

    it("is not rebooted while another member is down, and both resume and abort advise resuming later", async () => {
        const hostRun = new HostRun("cp1");
        await hostRun.killedAfter(isBack);
        hostRun.world.hosts.get("cp3")!.upAt = Infinity;
        const stuck = (error: unknown) =>
            error instanceof HostRunFailed &&
            !/was put back/.test(error.message) &&
            /^cp1 failed in phase gate: cp3: no answer: .*; it stays out of service: fix this, then run `quorate resume`$/.test(
                error.message,
            );
        const resumed = await hostRun.session();
        await assert.rejects(resumed.run(hostRun.plan), stuck);
        const aborted = await hostRun.session();
        await assert.rejects(aborted.abort(hostRun.plan), stuck);
        assert.equal(hostRun.host.boots, 0);
        repairHosts(hostRun.world);
        await (await hostRun.session()).abort(hostRun.plan);
        assert.equal(hostRun.host.boots, 1);
        assertNothingBroken(hostRun.world);
        assertNothingLeft(hostRun.world);
    });

    it("releases the VIP again if it has regained it", async () => {
        const hostRun = new HostRun("lb1");
        await hostRun.killedAfter(isBack);
        hostRun.world.addressOwner = "lb1";
        await (await hostRun.session()).run(hostRun.plan);
        assert.equal(hostRun.world.addressOwner, "lb2");
        assertNothingBroken(hostRun.world);
        assertAllBooted(hostRun.world, hostRun.plan);
    });
});

describe("a host whose run was killed after the reboot request", () => {
    it("is only waited for, and no earlier phase is repeated", async () => {
        const hostRun = new HostRun("cp1");
        const session = await hostRun.session();
        const orders = hostRun.world.hosts.get("cp1")!;
        orders.trouble = "never-back";
        await assert.rejects(session.run(hostRun.plan), HostRunFailed);
        orders.trouble = "none";
        orders.upAt = hostRun.world.now + 5000;
        orders.readyAt = orders.ingressReadyAt = hostRun.world.now + 8000;
        const since = hostRun.entries.length;
        await (await hostRun.session()).run(hostRun.plan);
        assert.equal(hostRun.begun(since)[0], "reboot");
        assertAllBooted(hostRun.world, hostRun.plan);
    });

    it("is waited for if it goes down while its phases are repeated", async () => {
        const hostRun = new HostRun("cp1");
        await hostRun.killedAfter(isNoted);
        // The requested reboot is slow: the host goes down when the gate queries it.
        const goDown = (entry: JournalEntry) => {
            if (entry.kind !== "phase" || entry.phase !== "gate" || entry.state !== "started") return;
            hostRun.host.boots++;
            hostRun.host.upAt = hostRun.world.now + 90_000;
            hostRun.host.readyAt = hostRun.host.ingressReadyAt = hostRun.host.upAt;
            hostRun.host.apiStoppedAt = undefined;
        };
        const session = await hostRun.session({ onEntry: goDown });
        assert.equal((await session.run(hostRun.plan)).kind, "finished");
        assert.equal(hostRun.host.boots, 1);
        assertNothingLeft(hostRun.world);
    });
});

describe("a host that is rolled back after its API server was stopped", () => {
    it("gets traffic only once its ingress responds, because its pods were stopped too (TRAPS 63)", async () => {
        const hostRun = new HostRun("cp1");
        const session = await hostRun.session({
            onEntry(entry, _count, stop) {
                if (isFinished(entry, "stop-api-server")) stop.request("Ctrl-C");
            },
        });
        assert.equal((await session.run(hostRun.plan)).kind, "interrupted");
        assertNothingBroken(hostRun.world);
        assertNothingLeft(hostRun.world);
    });
});

describe("a host that gets pods again after its drain", () => {
    it("is rolled back, not rebooted, if an operator has uncordoned it", async () => {
        const hostRun = new HostRun("w1");
        const session = await hostRun.session({
            onEntry(entry) {
                if (!isFinished(entry, "volumes-detached")) return;
                hostRun.host.cordonedBy = undefined;
                hostRun.world.pods.set("p", { uid: "p", owner: "app", storage: false, node: "w1", readyAt: 0 });
            },
        });
        const outcome = await session.run(hostRun.plan);
        assert.ok(outcome.kind === "refused");
        assert.match(outcome.why, /node w1 was uncordoned .*; pod default\/p arrived on w1 after the drain/);
        assert.equal(hostRun.host.boots, 0);
        assertNothingBroken(hostRun.world);
        assertNothingLeft(hostRun.world);
    });
});

describe("a control plane that leads etcd again after its API server has stopped", () => {
    it("transfers leadership again before the reboot request (TRAPS 3)", async () => {
        const hostRun = new HostRun("cp1");
        const session = await hostRun.session({
            onEntry(entry) {
                if (isFinished(entry, "gate-again")) hostRun.world.leader = "cp1";
            },
        });
        assert.equal((await session.run(hostRun.plan)).kind, "finished");
        assertNothingBroken(hostRun.world);
        assertAllBooted(hostRun.world, hostRun.plan);
    });
});

describe("a host whose rollback fails", () => {
    it("reports what failed, and why it was being rolled back", async () => {
        const hostRun = new HostRun("cp1");
        const faultPlan: FaultPlan = {
            onEntry(entry, _count, stop) {
                if (isFinished(entry, "cordon")) stop.request("Ctrl-C");
            },
        };
        const session = await hostRun.session(faultPlan);
        session.ports.nodes.uncordon = () => Promise.reject(new Error("denied"));
        await assert.rejects(
            session.run(hostRun.plan),
            /^HostRunFailed: cp1 failed in phase undo-cordon: timed out after 60s waiting for cp1 to be uncordoned; last seen: denied; it was being rolled back, because .*Ctrl-C/,
        );
    });
});

describe("a host whose run stalls for minutes between the last gate and the reboot request", () => {
    /**
     * Runs with a stall before the reboot request.
     * @param duringStall is called during the stall
     */
    function pausing(hostRun: HostRun, duringStall: () => void, isMoment: (entry: JournalEntry) => boolean = isNoted) {
        let hasPaused = false;
        const onEntry = (entry: JournalEntry) => {
            if (hasPaused || !isMoment(entry)) return;
            hasPaused = true;
            hostRun.world.now += 300_000;
            duringStall();
        };
        return hostRun.session({ onEntry });
    }

    for (const [name, other] of Object.entries({ cp1: "cp2", lb1: "lb2" })) {
        it(`is not rebooted when ${other} has failed during the stall, but is when the run is resumed`, async () => {
            const hostRun = new HostRun(name);
            const session = await pausing(hostRun, () => (hostRun.world.hosts.get(other)!.upAt = Infinity));
            const stuck = new RegExp(`^HostRunFailed: ${name} failed in phase gate: ${other}: .*it stays out`);
            await assert.rejects(session.run(hostRun.plan), stuck);
            assert.equal(hostRun.host.boots, 0);
            repairHosts(hostRun.world);
            await (await hostRun.session()).run(hostRun.plan);
            assertNothingBroken(hostRun.world);
            assertAllBooted(hostRun.world, hostRun.plan);
            assertNothingLeft(hostRun.world);
        });
    }

    for (const [name, other, phase] of [
        ["cp1", "cp2", "gate-again"],
        ["lb1", "lb2", "hand-over-address"],
    ] as const) {
        it(`is not rebooted either when ${other} has failed at the end of its ${phase}`, async () => {
            const hostRun = new HostRun(name);
            const fail = () => (hostRun.world.hosts.get(other)!.upAt = Infinity);
            const session = await pausing(hostRun, fail, (entry) => isFinished(entry, phase));
            await session.run(hostRun.plan).catch((error: unknown) => assert.ok(error instanceof HostRunFailed));
            assert.equal(hostRun.host.boots, 0);
        });
    }

    it("gets the advice to resume, not to reboot it by hand, if it is unreachable afterwards", async () => {
        const hostRun = new HostRun("w1");
        const session = await pausing(hostRun, () => (hostRun.host.upAt = hostRun.world.now + 12_000));
        await assert.rejects(session.run(hostRun.plan), /no reboot of w1 was requested: .*; run `quorate resume`$/);
        await (await hostRun.session()).run(hostRun.plan);
        assertAllBooted(hostRun.world, hostRun.plan);
    });

    it("is not rebooted twice if an unacknowledged request takes effect during the last gate", async () => {
        const hostRun = new HostRun("w1");
        let late: (() => void) | undefined;
        const onEntry = (entry: JournalEntry) => {
            if (entry.kind === "phase" && entry.phase === "gate-again" && entry.state === "started") late?.();
        };
        const session = await hostRun.session({ onEntry });
        const { hosts } = session.ports;
        const { reboot } = hosts;
        hosts.reboot = () => {
            hosts.reboot = reboot;
            hostRun.world.now += 300_000;
            late = () => hostRun.host.boots++;
            return Promise.resolve(false);
        };
        assert.equal((await session.run(hostRun.plan)).kind, "finished");
        assert.equal(hostRun.host.boots, 1);
    });

    it("releases the VIP again if it has regained it, and is rebooted", async () => {
        const hostRun = new HostRun("lb1");
        const session = await pausing(hostRun, () => (hostRun.world.addressOwner = "lb1"));
        assert.equal((await session.run(hostRun.plan)).kind, "finished");
        assertNothingBroken(hostRun.world);
        assertAllBooted(hostRun.world, hostRun.plan);
    });
});
