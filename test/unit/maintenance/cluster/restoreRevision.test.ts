import assert from "node:assert/strict";
import { restoreId, revisionBump } from "../../../../maintenance/cluster/restoreRevision";

const SNAPSHOT = 5000;
const at = (time: string) => new Date(`2026-11-28T${time}Z`);
const restored = (id: string) => SNAPSHOT + revisionBump(id, SNAPSHOT);

describe("the revision of a restored cluster", () => {
    const wrong = restoreId(at("12:00:00"));

    it("is above all earlier ones after a restore by a clock that was ahead", () => {
        const written = restored(wrong) + 70_000;
        const next = restoreId(at("10:30:00"), { ids: [], revision: written });
        assert.ok(restored(next) > written + 1_000_000);
    });

    it("is above them even while etcd is unreachable, if hosts keep the data from before that restore", () => {
        const next = restoreId(at("10:30:00"), { ids: [wrong, "by-hand"], revision: SNAPSHOT });
        assert.ok(restored(next) > restored(wrong) + 1_000_000);
    });

    it("follows the clock otherwise", () => {
        assert.equal(restoreId(at("10:30:00"), { ids: ["0a"], revision: SNAPSHOT }), restoreId(at("10:30:00")));
    });
});
