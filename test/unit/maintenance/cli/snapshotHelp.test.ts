import assert from "node:assert/strict";
import { snapshotCommand } from "../../../../maintenance/cli/commands/snapshot/snapshotCommand";
import { fakeIo } from "../../../fakes/fakeIo";

describe("the help of quorate snapshot", () => {
    it("uses standard terms", () => {
        const command = snapshotCommand(fakeIo().io);
        for (const each of [command, ...command.commands])
            assert.doesNotMatch(
                each.helpInformation().replaceAll(/\s+/g, " "),
                /\b(anew|mend|in vain|br(oke|eaks) off|whoever|lies|does not say)\b/i,
            );
    });
});
