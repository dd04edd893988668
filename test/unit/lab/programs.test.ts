import assert from "node:assert/strict";
import type { LabError } from "../../../lab/errors";
import { ensurePrograms, hostPrograms } from "../../../lab/programs";
import { Progress } from "../../../lab/progress";

describe("lab programs", () => {
    const silent = new Progress({ write: () => assert.fail("nothing is to be said"), now: () => 0 });
    const searchPath = process.env["PATH"];
    afterEach(() => {
        process.env["PATH"] = searchPath;
    });

    it("are not installed again if they exist", async () => {
        await ensurePrograms(["sh"], silent);
    });

    it("do not include QEMU for a lab of containers", () => {
        assert.ok(!hostPrograms.some((program) => program.startsWith("qemu")));
    });

    it("are listed with their packages if they cannot be installed", async () => {
        process.env["PATH"] = "/nowhere";
        await assert.rejects(ensurePrograms(["unshare", "mmdebstrap"], silent), (error: LabError) =>
            /not installed: unshare, mmdebstrap; .*util-linux, mmdebstrap, debian-archive-keyring/.test(error.message),
        );
    });
});
