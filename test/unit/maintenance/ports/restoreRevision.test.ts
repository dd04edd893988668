import assert from "node:assert/strict";
import { restoreId, revisionBump } from "../../../../maintenance/ports/recoveryPorts";

const SNAPSHOT = 5000;
const timeOf = (time: string) => new Date(`2026-11-28T${time}Z`);
const revisionAfterRestore = (id: string) => SNAPSHOT + revisionBump(id, SNAPSHOT);

describe("the revision of a restored cluster", () => {
    const futureId = restoreId(timeOf("12:00:00"));

    it("is above all earlier ones after a restore by a clock that was ahead", () => {
        const written = revisionAfterRestore(futureId) + 70_000;
        const next = restoreId(timeOf("10:30:00"), { ids: [], revision: written });
        assert.ok(revisionAfterRestore(next) > written + 1_000_000);
    });

    it("is above them even while etcd is unreachable, if hosts keep the data from before that restore", () => {
        const next = restoreId(timeOf("10:30:00"), { ids: [futureId, "by-hand"], revision: SNAPSHOT });
        assert.ok(revisionAfterRestore(next) > revisionAfterRestore(futureId) + 1_000_000);
    });

    it("follows the clock otherwise", () => {
        assert.equal(restoreId(timeOf("10:30:00"), { ids: ["0a"], revision: SNAPSHOT }), restoreId(timeOf("10:30:00")));
    });
});
