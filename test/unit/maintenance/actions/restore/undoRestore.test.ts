import assert from "node:assert/strict";
import { UNDO } from "../../../../../maintenance/actions/restore/restoring";
import { refuseWhileServing } from "../../../../../maintenance/actions/restore/undoRestore";

const ID = "0a";
const OWN = { claim: undefined, made: [ID], kept: [] };
const RESTORED = { claim: undefined, made: [], kept: [ID] };
const serving = () => Promise.resolve(["cp1"]);
const silent = () => Promise.resolve([]);
const claim = (snapshot: string) => ({ id: ID, snapshot, holder: "me", since: "2026-11-28T10:00:00Z" });

describe("the undoing of a restore that broke off", () => {
    it("is refused once the restored cluster serves, for watchers would hear of nothing", () =>
        assert.rejects(
            refuseWhileServing(claim("x"), [RESTORED, RESTORED, OWN], serving),
            /finish the restore with `quorate restore x`, then undo it/,
        ));

    it("begins while most have their own data, and where no API server gets ready on the restored data", async () => {
        await refuseWhileServing(claim("x"), [RESTORED, OWN, OWN], serving);
        await refuseWhileServing(claim("x"), [RESTORED, RESTORED, RESTORED], silent);
    });

    it("goes on after it broke off itself", () =>
        refuseWhileServing(claim(UNDO), [RESTORED, RESTORED, RESTORED], serving));
});
