import assert from "node:assert/strict";
import { openPackageControl } from "../../../../../maintenance/adapters/host/packageControl";
import { SOURCE_REFUSED } from "../../../../../steps/packages/packageScript";
import { sampleInventory } from "../../../../fakes/sampleCluster";

describe("the list of a host's package updates", () => {
    const updates = (result) => {
        const exec = async (_, script) => ({
            ...{ code: 0, stdout: "", stderr: "" },
            ...(script.startsWith("# quorate: packages\n") && result),
        });
        return openPackageControl({ exec }, sampleInventory()).updates("w1", "all", () => undefined);
    };

    it("has a warning for a repository that is skipped, and a problem for each that is needed", async () => {
        assert.deepEqual(await updates({ stdout: "openssl\nwarning a is skipped\n" }), {
            names: ["openssl"],
            problems: [],
            warnings: ["a is skipped"],
        });
        const { problems } = await updates({ code: SOURCE_REFUSED, stderr: "a is down\nb is down\n" });
        assert.deepEqual(problems, ["a is down", "b is down"]);
    });

    it("fails for any other error", () => assert.rejects(updates({ code: 100, stderr: "E: Malformed" }), /Malformed/));
});
