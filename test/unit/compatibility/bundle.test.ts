import assert from "node:assert/strict";
import { cpSync } from "node:fs";
import path from "node:path";
import { runVerify } from "../../../maintenance/cli/commands/runBundle";
import { renderInstall } from "../../../steps/release/installScript";
import { fakeIo } from "../../fakes/fakeIo";
import { configWith } from "../model/sampleConfig";
import { bashHost } from "../steps/bashHost";
import { withoutSync } from "../steps/release/releaseHost";
import { RELEASED, releasedText } from "./released";

const BUNDLE = path.join(RELEASED, "bundle");
/** What `quorate bundle create` printed. */
const SHA256SUMS = "c56bf0f4a09feb7b8357422a16505b0e5a3f65ea4130d2edb0f2a144804d3700";

describe("a bundle of the released version", () => {
    const host = bashHost();

    it("is complete, and has the checksum that stacks have pinned", async () => {
        const { io, printed } = fakeIo();
        await runVerify(BUNDLE, io);
        assert.equal(printed().out, `${BUNDLE} is intact.\nartifacts.sha256sums: ${SHA256SUMS}\n`, printed().err);
    });

    it("is installed on a host", () => {
        cpSync(BUNDLE, host().at("/opt/bundle"), { recursive: true });
        withoutSync(host());
        const config = configWith((input) => {
            input.artifacts = { source: "bundle", directory: "/opt/bundle", sha256sums: SHA256SUMS };
        });
        host().changes(renderInstall("control-plane", config));
        assert.equal(host().read("/usr/local/bin/kubelet"), releasedText("bundle/bin/kubelet"));
    });
});
