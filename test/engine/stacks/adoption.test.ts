import assert from "node:assert/strict";
import { join } from "node:path";
import { framed } from "../../fakes/remoteHost";
import { startSshServer, testKey } from "../../fakes/sshServer";
import { sampleInput } from "../../unit/model/sampleConfig";
import { JAVASCRIPT, pulumiProject } from "../support/pulumiProject";

const COMPONENTS = join(__dirname, "../../../dist/stacks/components");

describe("a stack without state that is told to adopt a cluster", function () {
    this.timeout(0);
    const project = pulumiProject(JAVASCRIPT, { QUORATE_ADOPT: "sample" }, true);
    const clientKey = testKey();
    const servers = [];

    after(() => Promise.all(servers.map((server) => server.close())));

    /** Its hosts have nothing installed. */
    async function refusedUp(name: string) {
        const onCommand = async (_, channel) => void (channel.write(framed("")), channel.exit(0), channel.end());
        const onLoopback = async (host) => {
            const server = await startSshServer({ clientKey, onCommand });
            servers.push(server);
            return { ...host, sshAddress: "127.0.0.1", sshPort: server.port, hostKey: server.hostKey };
        };
        const hosts = await Promise.all(sampleInput().hosts.map(onLoopback));
        const settings = { ...sampleInput(), name, hosts, sshPrivateKey: clientKey.privateKey };
        await project().write({
            "index.js": `new (require(${JSON.stringify(COMPONENTS)}).HaCluster)("sample", ${JSON.stringify(settings)});`,
        });
        const { code, output } = await project().run("up", "--yes", "--skip-preview");
        assert.notEqual(code, 0);
        assert.doesNotMatch(output, /command:(local|remote)|^\s+at /m);
        assert.ok(!output.includes(clientKey.privateKey.split("\n")[2]));
        return output;
    }

    it("runs no step for a cluster of another name", async () =>
        assert.match(await refusedUp("other"), /QUORATE_ADOPT: is sample, but this stack's cluster is named other/));

    it("creates no new cluster if the hosts have none", async () =>
        assert.match(await refusedUp("sample"), /QUORATE_ADOPT: adopting the cluster refused: .*cp1/));
});
