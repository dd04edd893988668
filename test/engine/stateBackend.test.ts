import assert from "node:assert/strict";
import { execSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { EMPTY_SIDECAR, REMOVE_EMPTY_SIDECARS, folderBackend } from "../../model/stateBackend";
import { pulumiProject } from "./support/pulumiProject";

describe("a local state backend when pulumi may be killed", function () {
    this.timeout(300_000);
    const project = pulumiProject({ "index.ts": "export const out = 1;\n" });
    const manual = (page: string) => readFileSync(join(__dirname, "../../docs", page), "utf8");

    it("has no sidecar files, which a kill can leave empty, if its URL is written as in the guide", async () => {
        await project().succeed("up", "--yes", "--skip-preview");
        const files = project().stateFiles();
        assert.ok(files.includes(join(project().backend, ".pulumi/stacks/contract/dev.json")), files.join(", "));
        assert.deepEqual(
            files.filter((file) => file.endsWith(".attrs")),
            [],
        );
        assert.ok(manual("guide/own-hosts.md").includes(`pulumi login "${folderBackend("$HOME/pulumi-state")}"`));
    });

    it("is fully readable again after the manual's remedy for an empty sidecar file", async () => {
        writeFileSync(join(project().backend, ".pulumi/stacks/contract/dev.json.attrs"), "");
        await assert.rejects(project().succeed("stack", "output", "out"), EMPTY_SIDECAR);
        assert.ok(manual("operations/troubleshooting.md").includes(REMOVE_EMPTY_SIDECARS));
        execSync(REMOVE_EMPTY_SIDECARS, { cwd: project().backend });
        assert.equal(await project().succeed("stack", "output", "out"), "1\n");
    });
});
