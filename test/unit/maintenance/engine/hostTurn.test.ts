import assert from "node:assert/strict";
import type { RunPlan } from "../../../../maintenance/engine/plan";
import { HostRunFailed } from "../../../../maintenance/engine/hostRun";
import type { JournalEntry } from "../../../../maintenance/engine/journal/journal";
import { sampleInventory } from "../../../fakes/sampleCluster";
import { repairHosts } from "./simulation/drive";
import { assertAllBooted, assertNothingBroken, assertNothingLeft } from "./simulation/invariants";
import { random } from "./simulation/random";
import { Killed, openSession, type Fate } from "./simulation/simSession";
import { quietWorld } from "./simulation/world";

/** One host of the sample cluster, rebooted by successive quorate processes. */
class Turn {
    readonly world = quietWorld(sampleInventory());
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

    session(fate: Fate = {}) {
        return openSession(this.world, random(1), this.entries, { pid: this.pid++, fate });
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
        ["before its boot id was noted", isBack],
        ["after its boot id was noted", isNoted],
    ] as const) {
        it(`repeats all its phases before it is rebooted, ${when}`, async () => {
            const turn = new Turn("cp1");
            await turn.killedAfter(killedAfter);
            turn.world.now += 3_600_000;
            turn.world.leader = "cp1";
            const since = turn.entries.length;
            assert.equal((await (await turn.session()).run(turn.plan)).kind, "finished");
            assert.deepEqual(turn.begun(since).slice(0, 2), ["gate", "withdraw-ingress"]);
            assert.equal(turn.begun(since).filter((phase) => phase === "stop-api-server").length, 1);
            assertNothingBroken(turn.world);
            assertAllBooted(turn.world, turn.plan);
            assertNothingLeft(turn.world);
        });
    }

    it("is not rebooted while another member is down, and both resume and abort advise resuming later", async () => {
        const turn = new Turn("cp1");
        await turn.killedAfter(isBack);
        turn.world.hosts.get("cp3")!.upAt = Infinity;
        const stuck = (error: unknown) =>
            error instanceof HostRunFailed &&
            !/was put back/.test(error.message) &&
            /^cp1 failed in phase gate: cp3: no answer: .*; it stays out of service: fix this, then run `quorate resume`$/.test(
                error.message,
            );
        const resumed = await turn.session();
        await assert.rejects(resumed.run(turn.plan), stuck);
        const aborted = await turn.session();
        await assert.rejects(aborted.abort(turn.plan), stuck);
        assert.equal(turn.host.boots, 0);
        repairHosts(turn.world);
        await (await turn.session()).abort(turn.plan);
        assert.equal(turn.host.boots, 1);
        assertNothingBroken(turn.world);
        assertNothingLeft(turn.world);
    });

    it("releases the VIP again if it has regained it", async () => {
        const turn = new Turn("lb1");
        await turn.killedAfter(isBack);
        turn.world.addressOwner = "lb1";
        await (await turn.session()).run(turn.plan);
        assert.equal(turn.world.addressOwner, "lb2");
        assertNothingBroken(turn.world);
        assertAllBooted(turn.world, turn.plan);
    });
});

describe("a host whose run was killed after the reboot request", () => {
    it("is only waited for, and no earlier phase is repeated", async () => {
        const turn = new Turn("cp1");
        const session = await turn.session();
        const orders = turn.world.hosts.get("cp1")!;
        orders.trouble = "never-back";
        await assert.rejects(session.run(turn.plan), HostRunFailed);
        orders.trouble = "none";
        orders.upAt = turn.world.now + 5000;
        orders.readyAt = orders.ingressReadyAt = turn.world.now + 8000;
        const since = turn.entries.length;
        await (await turn.session()).run(turn.plan);
        assert.equal(turn.begun(since)[0], "reboot");
        assertAllBooted(turn.world, turn.plan);
    });

    it("is waited for if it goes down while its phases are repeated", async () => {
        const turn = new Turn("cp1");
        await turn.killedAfter(isNoted);
        // The requested reboot is slow: the host goes down when the gate queries it.
        const goDown = (entry: JournalEntry) => {
            if (entry.kind !== "phase" || entry.phase !== "gate" || entry.state !== "started") return;
            turn.host.boots++;
            turn.host.upAt = turn.world.now + 90_000;
            turn.host.readyAt = turn.host.ingressReadyAt = turn.host.upAt;
            turn.host.apiStoppedAt = undefined;
        };
        const session = await turn.session({ onEntry: goDown });
        assert.equal((await session.run(turn.plan)).kind, "finished");
        assert.equal(turn.host.boots, 1);
        assertNothingLeft(turn.world);
    });
});

describe("a host that is rolled back after its API server was stopped", () => {
    it("gets traffic only once its ingress responds, because its pods were stopped too (TRAPS 63)", async () => {
        const turn = new Turn("cp1");
        const session = await turn.session({
            onEntry(entry, _count, stop) {
                if (isFinished(entry, "stop-api-server")) stop.ask("Ctrl-C");
            },
        });
        assert.equal((await session.run(turn.plan)).kind, "interrupted");
        assertNothingBroken(turn.world);
        assertNothingLeft(turn.world);
    });
});

describe("a host that gets pods again after its drain", () => {
    it("is rolled back, not rebooted, if an operator has uncordoned it", async () => {
        const turn = new Turn("w1");
        const session = await turn.session({
            onEntry(entry) {
                if (!isFinished(entry, "volumes-detached")) return;
                turn.host.cordonedBy = undefined;
                turn.world.pods.set("p", { uid: "p", owner: "app", storage: false, node: "w1", readyAt: 0 });
            },
        });
        const outcome = await session.run(turn.plan);
        assert.ok(outcome.kind === "refused");
        assert.match(outcome.why, /node w1 was uncordoned .*; pod default\/p arrived on w1 after the drain/);
        assert.equal(turn.host.boots, 0);
        assertNothingBroken(turn.world);
        assertNothingLeft(turn.world);
    });
});

describe("a control plane that leads etcd again after its API server has stopped", () => {
    it("transfers leadership again before the reboot request (TRAPS 3)", async () => {
        const turn = new Turn("cp1");
        const session = await turn.session({
            onEntry(entry) {
                if (isFinished(entry, "gate-again")) turn.world.leader = "cp1";
            },
        });
        assert.equal((await session.run(turn.plan)).kind, "finished");
        assertNothingBroken(turn.world);
        assertAllBooted(turn.world, turn.plan);
    });
});

describe("a host whose rollback fails", () => {
    it("reports what failed, and why it was being rolled back", async () => {
        const turn = new Turn("cp1");
        const fate: Fate = {
            onEntry(entry, _count, stop) {
                if (isFinished(entry, "cordon")) stop.ask("Ctrl-C");
            },
        };
        const session = await turn.session(fate);
        session.ports.nodes.uncordon = () => Promise.reject(new Error("denied"));
        await assert.rejects(
            session.run(turn.plan),
            /^HostRunFailed: cp1 failed in phase undo-cordon: timed out after 60s waiting for cp1 to be uncordoned; last seen: denied; it was being rolled back, because .*Ctrl-C/,
        );
    });
});

describe("a host whose run stalls for minutes between the last gate and the reboot request", () => {
    /**
     * Runs with a stall before the reboot request.
     * @param meanwhile is called during the stall
     */
    function pausing(turn: Turn, meanwhile: () => void, isMoment: (entry: JournalEntry) => boolean = isNoted) {
        let hasPaused = false;
        const onEntry = (entry: JournalEntry) => {
            if (hasPaused || !isMoment(entry)) return;
            hasPaused = true;
            turn.world.now += 300_000;
            meanwhile();
        };
        return turn.session({ onEntry });
    }

    for (const [name, other] of Object.entries({ cp1: "cp2", lb1: "lb2" })) {
        it(`is not rebooted when ${other} has failed during the stall, but is when the run is resumed`, async () => {
            const turn = new Turn(name);
            const session = await pausing(turn, () => (turn.world.hosts.get(other)!.upAt = Infinity));
            const stuck = new RegExp(`^HostRunFailed: ${name} failed in phase gate: ${other}: .*it stays out`);
            await assert.rejects(session.run(turn.plan), stuck);
            assert.equal(turn.host.boots, 0);
            repairHosts(turn.world);
            await (await turn.session()).run(turn.plan);
            assertNothingBroken(turn.world);
            assertAllBooted(turn.world, turn.plan);
            assertNothingLeft(turn.world);
        });
    }

    for (const [name, other, phase] of [
        ["cp1", "cp2", "gate-again"],
        ["lb1", "lb2", "hand-over-address"],
    ] as const) {
        it(`is not rebooted either when ${other} has failed at the end of its ${phase}`, async () => {
            const turn = new Turn(name);
            const fail = () => (turn.world.hosts.get(other)!.upAt = Infinity);
            const session = await pausing(turn, fail, (entry) => isFinished(entry, phase));
            await session.run(turn.plan).catch((error: unknown) => assert.ok(error instanceof HostRunFailed));
            assert.equal(turn.host.boots, 0);
        });
    }

    it("gets the advice to resume, not to reboot it by hand, if it is unreachable afterwards", async () => {
        const turn = new Turn("w1");
        const session = await pausing(turn, () => (turn.host.upAt = turn.world.now + 12_000));
        await assert.rejects(session.run(turn.plan), /no reboot of w1 was requested: .*; run `quorate resume`$/);
        await (await turn.session()).run(turn.plan);
        assertAllBooted(turn.world, turn.plan);
    });

    it("is not rebooted twice if an unacknowledged request takes effect during the last gate", async () => {
        const turn = new Turn("w1");
        let late: (() => void) | undefined;
        const onEntry = (entry: JournalEntry) => {
            if (entry.kind === "phase" && entry.phase === "gate-again" && entry.state === "started") late?.();
        };
        const session = await turn.session({ onEntry });
        const { hosts } = session.ports;
        const { reboot } = hosts;
        hosts.reboot = () => {
            hosts.reboot = reboot;
            turn.world.now += 300_000;
            late = () => turn.host.boots++;
            return Promise.resolve(false);
        };
        assert.equal((await session.run(turn.plan)).kind, "finished");
        assert.equal(turn.host.boots, 1);
    });

    it("releases the VIP again if it has regained it, and is rebooted", async () => {
        const turn = new Turn("lb1");
        const session = await pausing(turn, () => (turn.world.addressOwner = "lb1"));
        assert.equal((await session.run(turn.plan)).kind, "finished");
        assertNothingBroken(turn.world);
        assertAllBooted(turn.world, turn.plan);
    });
});
