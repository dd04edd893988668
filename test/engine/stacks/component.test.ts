import assert from "node:assert/strict";
import { join } from "node:path";
import { testKey } from "../../fakes/sshServer";
import { hostInput, sampleInput } from "../../unit/model/sampleConfig";
import { JAVASCRIPT, pulumiProject } from "../support/pulumiProject";

const COMPONENTS = join(__dirname, "../../../dist/stacks/components");

describe("a program with HaCluster that exports nothing", function () {
    this.timeout(0);
    const project = pulumiProject(JAVASCRIPT, {}, true);
    const sshPrivateKey = testKey().privateKey;

    const write = (changes = {}, args = "{ ...settings, sshPrivateKey }") =>
        project().write({
            "index.js": `const pulumi = require("@pulumi/pulumi");
                const { HaCluster, clusterArgs } = require(${JSON.stringify(COMPONENTS)});
                const settings = ${JSON.stringify({ ...sampleInput(), ...changes })};
                const sshPrivateKey = new pulumi.Config("quorate").requireSecret("sshPrivateKey");
                module.exports = async () => void new HaCluster("sample", ${args});`,
        });

    async function assertNotTakenForNew(args?: string) {
        await write({ network: { ...sampleInput().network, pods: "10.200.0.0/16" } }, args);
        const { code, output } = await project().run("up", "--yes", "--skip-preview");
        assert.notEqual(code, 0);
        assert.equal(output.match(/network\.pods: .* cannot be changed/g)?.length, 1, output);
        assert.doesNotMatch(output, /^\s+at /m, "a stack trace");
    }

    before(async () => {
        await project().succeed("config", "set", "--secret", "quorate:sshPrivateKey", "--", sshPrivateKey);
        await write();
        await project().succeed("up", "--yes", "--skip-preview");
    });

    it("changes no resource when it moves to clusterArgs", async () => {
        await write({}, "await clusterArgs(settings)");
        await project().succeed("preview", "--expect-no-changes");
    });

    it("refuses another pod network, once and without a stack trace", () => assertNotTakenForNew());

    it("still refuses it after that refusal, and after an update that skipped steps", async () => {
        await write({ hosts: [...sampleInput().hosts, hostInput("worker", "failing", 34)] });
        const { output } = await project().run("up", "--yes", "--skip-preview", "--continue-on-error");
        assert.match(output, /failing-accept.*failed/);
        await assertNotTakenForNew("await clusterArgs(settings)");
    });
});
