import assert from "node:assert/strict";
import { join } from "node:path";
import { framed } from "../../fakes/remoteHost";
import { startSshServer, testKey } from "../../fakes/sshServer";
import { JAVASCRIPT, pulumiProject } from "../support/pulumiProject";

const LEAVE = `node ${join(__dirname, "../../../dist/maintenance/cli/leave.js")}`;

describe("a host removal that Pulumi has stored with a key that is revoked", function () {
    this.timeout(0);
    const project = pulumiProject(JAVASCRIPT);
    const [revoked, current] = [testKey(), testKey()];
    let server;

    // A host on which nothing is installed.
    before(async () => {
        const onCommand = async (_, channel) => {
            channel.write(framed(""));
            channel.exit(0);
            channel.end();
        };
        server = await startSshServer({ clientKey: current, onCommand });
    });
    after(() => server?.close());

    async function up({ privateKey }, hasWorker: boolean) {
        const host = (name, role) => ({ ...server.asHost(name), role });
        const [controlPlanes, cluster] = [[host("cp1", "control-plane")], { name: "sample", foundingId: "0f1e2d3c" }];
        const requests = {
            "sample-departure": { purpose: "destroy", hosts: controlPlanes },
            ...(hasWorker && { "w3-departure": { purpose: "leave", host: host("w3", "worker"), controlPlanes } }),
        };
        await project().write({
            "index.js": `const { secret } = require("@pulumi/pulumi");
                const { Command } = require("@pulumi/command").local;
                exports.foundingId = "${cluster.foundingId}";
                for (const [name, request] of Object.entries(${JSON.stringify(requests)})) {
                    const stdin = secret(JSON.stringify({ ...request, ...${JSON.stringify({ cluster, privateKey })} }));
                    new Command(name, { delete: ${JSON.stringify(LEAVE)}, stdin, logging: "stderr" });
                }`,
        });
        return project().run("up", "--yes", "--skip-preview");
    }

    it("logs in with the stack's key if it was stored without one, and no agent is running", async () => {
        assert.equal((await up({}, true)).code, 0);
        const { code, output } = await up(current, false);
        assert.equal(code, 0, output);
    });

    it("says which key to set while the stack has no other, and then logs in with the stack's new key", async () => {
        assert.equal((await up(revoked, true)).code, 0);
        const refused = await up(revoked, false);
        assert.match(refused.output, /login as .* refused: .*set quorate:sshPrivateKey/);
        assert.doesNotMatch(refused.output, /--identity/);
        const { code, output } = await up(current, false);
        assert.equal(code, 0, output);
        assert.match(output, /w3: nothing left to remove/);
        for (const { privateKey } of [revoked, current])
            assert.ok(!(refused.output + output).includes(privateKey.split("\n")[2]));
    });
});
