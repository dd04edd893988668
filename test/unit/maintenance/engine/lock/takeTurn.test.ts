import assert from "node:assert/strict";
import { LockHeldError } from "../../../../../maintenance/base/errors";
import { StopRequest } from "../../../../../maintenance/base/stopRequest";
import { departureRun } from "../../../../../maintenance/ports/runStore";
import { lockForPulumiStep } from "../../../../../maintenance/engine/lock/lease";
import { fakeIo } from "../../../../fakes/fakeIo";
import { leaseHeldBy } from "../../../../fakes/heldLease";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { random } from "../simulation/random";
import { simPorts } from "../simulation/simPorts";
import { idleWorld } from "../simulation/world";

const ALIVE = process.ppid;
/** Above the highest PID that Linux assigns. */
const DEAD = 2 ** 22 + 1;

/** Starts a host removal while a process of this machine holds the lock. */
function whileHeld(holder: { readonly runId: string; readonly pid: number }) {
    const world = idleWorld(sampleInventory());
    world.lease = leaseHeldBy(holder);
    const { lease } = simPorts(world, random(1), () => undefined);
    const stop = new StopRequest();
    const turn = lockForPulumiStep(
        lease,
        { runId: departureRun("w3"), runs: () => "/nowhere", isNew: true, stop },
        fakeIo().io,
    );
    return { world, turn, stop };
}

describe("the lock for a host removal", () => {
    it("is refused while another maintenance run renews it", async () => {
        const { world, turn } = whileHeld({ runId: "20261121-220000-9f3a", pid: ALIVE });
        world.lease = { ...world.lease!, resourceVersion: "2" };
        await assert.rejects(turn, LockHeldError);
    });

    it("is borrowed from a stopped run, and returned afterwards", async () => {
        const { world, turn } = whileHeld({ runId: "20261121-220000-9f3a", pid: DEAD });
        const { holder } = world.lease!;
        const lock = await turn;
        assert.match(world.lease!.holder, /run leave-w3 planning$/);
        await lock.release();
        assert.equal(world.lease!.holder, holder);
    });

    it("is taken when the previous removal has finished", async () => {
        const { world, turn } = whileHeld({ runId: departureRun("w2"), pid: ALIVE });
        world.lease = { ...world.lease!, holder: "", resourceVersion: "2" };
        await turn;
        assert.match(world.lease.holder, /run leave-w3 planning$/);
    });

    it("is taken immediately if the previous removal was killed", async () => {
        const { world, turn } = whileHeld({ runId: departureRun("w2"), pid: DEAD });
        await turn;
        assert.match(world.lease!.holder, /run leave-w3 planning$/);
    });

    it("stops waiting on a signal", async () => {
        const { turn, stop } = whileHeld({ runId: departureRun("w2"), pid: ALIVE });
        stop.request("a signal");
        await assert.rejects(turn, /interrupted|signal/);
    });
});
