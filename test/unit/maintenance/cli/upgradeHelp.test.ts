import assert from "node:assert/strict";
import { upgradeCommand } from "../../../../maintenance/cli/commands/upgradeCommand";
import { fakeIo } from "../../../fakes/fakeIo";

describe("the help of quorate upgrade", () => {
    it("describes existing clusters before it mentions Pulumi", () =>
        assert.match(upgradeCommand(fakeIo().io).description().split("pulumi")[0], /--cluster.*--kubernetes/));
});
