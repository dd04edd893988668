import assert from "node:assert/strict";
import { agreedPlan, hasQuorum, isLed } from "../../../../../maintenance/actions/recover/recoverLook";
import { RefusedError } from "../../../../../maintenance/base/refusedError";
import { fakeClock } from "../../../../fakes/fakeClock";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { sampleStatus } from "../../../../fakes/sampleFacts";

describe("a recovery that a person has agreed to", () => {
    const clock = fakeClock();
    /** @param later what is planned after the answer, which took so many seconds */
    const agree = (seconds: number, later: () => Promise<object>) => {
        const plans = [() => Promise.resolve({ gone: ["cp2", "cp3"] }), later];
        const make = () => (plans.shift() ?? assert.fail("planned once more"))();
        const ask = async () => {
            await clock.pause(seconds * 1000);
            return true;
        };
        return agreedPlan(make, ask, clock);
    };

    it("is refused when lost hosts have come back before the answer: what they have written since would be lost", async () => {
        const quorum = new RefusedError("recovery of etcd", ["it has quorum"], "nothing was changed");
        await assert.rejects(
            agree(600, () => Promise.reject(quorum)),
            quorum,
        );
        await assert.rejects(
            agree(600, () => Promise.resolve({ gone: ["cp3"] })),
            /the hosts are not as they were when you were asked; nothing was changed; run again/,
        );
    });

    it("begins when nothing has changed, and at once after an answer at once", async () => {
        assert.deepEqual(await agree(600, () => Promise.resolve({ gone: ["cp2", "cp3"] })), { gone: ["cp2", "cp3"] });
        assert.deepEqual(await agree(0, () => assert.fail("planned again")), { gone: ["cp2", "cp3"] });
    });
});

describe("a cluster whose members answer nothing through consensus", () => {
    const tooSlow = { view: () => Promise.reject(new Error("context deadline exceeded")) };
    /** @param seen what members that answer say of themselves */
    const quorumOf = (seen: Readonly<Record<string, { leaderId: string | undefined; learner?: boolean }>>) => {
        const status = ({ name }: { readonly name: string }) =>
            seen[name] ? Promise.resolve(sampleStatus(name, seen[name])) : Promise.reject(new Error("no SSH"));
        return hasQuorum(tooSlow, () => isLed({ status }, sampleInventory()), fakeClock());
    };

    it("has quorum while one of them follows a leader: disks are slow, and nobody may be given up", async () => {
        assert.equal(await quorumOf({ cp1: { leaderId: "b2" } }), true);
    });

    it("has none when nobody leads, whatever a learner remembers", async () => {
        assert.equal(await quorumOf({ cp1: { leaderId: undefined }, cp2: { leaderId: "b2", learner: true } }), false);
    });
});
