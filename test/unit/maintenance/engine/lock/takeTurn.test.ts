import assert from "node:assert/strict";
import { LockHeldError } from "../../../../../maintenance/base/lockErrors";
import { StopRequest } from "../../../../../maintenance/base/stopRequest";
import { departureRun } from "../../../../../maintenance/cluster/upRun";
import { lockForPulumiStep } from "../../../../../maintenance/engine/lock/lease";
import { fakeIo } from "../../../../fakes/fakeIo";
import { leaseHeldBy } from "../../../../fakes/heldLease";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { random } from "../simulation/random";
import { simPorts } from "../simulation/simPorts";
import { quietWorld } from "../simulation/world";

const ALIVE = process.ppid;
/** Above the greatest process id that Linux gives. */
const DEAD = 2 ** 22 + 1;

/** A host begins to leave while a process of this machine holds the lock. */
function whileHeld(holder: { readonly runId: string; readonly pid: number }) {
    const world = quietWorld(sampleInventory());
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

describe("the turn of a host that leaves", () => {
    it("does not come while a run of other maintenance renews the lock", async () => {
        const { world, turn } = whileHeld({ runId: "20261121-220000-9f3a", pid: ALIVE });
        world.lease = { ...world.lease!, resourceVersion: "2" };
        await assert.rejects(turn, LockHeldError);
    });

    it("comes when such a run has stopped half-way, which has the lock again afterwards", async () => {
        const { world, turn } = whileHeld({ runId: "20261121-220000-9f3a", pid: DEAD });
        const { holder } = world.lease!;
        const lock = await turn;
        assert.match(world.lease!.holder, /run leave-w3 planning$/);
        await lock.release();
        assert.equal(world.lease!.holder, holder);
    });

    it("comes when the host before it has left", async () => {
        const { world, turn } = whileHeld({ runId: departureRun("w2"), pid: ALIVE });
        world.lease = { ...world.lease!, holder: "", resourceVersion: "2" };
        await turn;
        assert.match(world.lease.holder, /run leave-w3 planning$/);
    });

    it("comes at once when the departure before it was killed", async () => {
        const { world, turn } = whileHeld({ runId: departureRun("w2"), pid: DEAD });
        await turn;
        assert.match(world.lease!.holder, /run leave-w3 planning$/);
    });

    it("is given up by a signal", async () => {
        const { turn, stop } = whileHeld({ runId: departureRun("w2"), pid: ALIVE });
        stop.ask("a signal");
        await assert.rejects(turn, /interrupted|signal/);
    });
});
