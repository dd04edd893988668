import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import path from "node:path";
import { text } from "node:stream/consumers";
import { utils, type ParsedKey } from "ssh2";
import { stepLibrary } from "../../../steps/hostScript";
import { readInput } from "../../../steps/remoteCommand";
import { DetachedHost } from "../../fakes/detachedHost";
import { finish, startSshServer } from "../../fakes/sshServer";
import { leaveCommands, releasedStack, releasedText } from "../../unit/compatibility/released";
import { bashHost } from "../../unit/steps/bashHost";
import { MARK } from "../../unit/steps/host/resettableHost";
import { remoteTo } from "../maintenance/remoteTo";

const CHECKOUT = path.resolve(__dirname, "../../..");
const RESET = "/usr/local/lib/quorate/reset";

describe("a delete command that the released version stored", function () {
    this.timeout(120_000);
    const host = bashHost();

    /**
     * Runs the stored command with its stored request, as the provider does. The request is reduced to cp1, at a
     * loopback address.
     */
    async function run(purpose: string, change = {}, environment = {}) {
        assert.ok(existsSync(path.join(CHECKOUT, "dist")), "the stored command runs dist/; run npm run build");
        const { inputs } = leaveCommands("default").find(({ inputs }) => {
            const { purpose: found, host: leaving = { name: "cp1" } } = JSON.parse(inputs!.stdin);
            return found === purpose && leaving.name === "cp1";
        })!;
        const request = JSON.parse(inputs!.stdin);
        const { privateKey } = request;
        const publicLine = `ssh-ed25519 ${(utils.parseKey(privateKey) as ParsedKey).getPublicSSH().toString("base64")}`;
        const remote = new DetachedHost(remoteTo("cp1", host()));
        const server = await startSshServer({
            clientKey: { privateKey, publicLine },
            async onCommand(command, channel, stdin) {
                finish(channel, await remote.exec(server.asHost("cp1"), command, { stdin }));
            },
        });
        try {
            const localized = (stored) => ({
                ...stored,
                address: "127.0.0.1",
                ssh: { ...stored.ssh, port: server.port, hostKey: server.hostKey },
            });
            for (const key of ["hosts", "controlPlanes"])
                request[key] &&= request[key].filter(({ name }) => name === "cp1").map(localized);
            request.host &&= localized(request.host);
            const child = spawn("/bin/sh", ["-c", inputs!.delete], {
                cwd: CHECKOUT,
                env: { ...process.env, XDG_STATE_HOME: host().at("/state"), ...environment },
            });
            child.stdin.end(JSON.stringify({ ...request, ...change }));
            const [stderr, [code]] = await Promise.all([text(child.stderr), once(child, "close")]);
            return { code, stderr, foundingId: request.cluster.foundingId };
        } finally {
            await server.close();
        }
    }

    beforeEach(() => {
        host().write(MARK, releasedText("host/owner"));
        host().write(RESET, `#!/bin/bash\necho "reset $*" >>${host().at("/calls")}\n`, 0o755);
    });

    it("resets the host that has the stored owner file, when the whole cluster is destroyed", async () => {
        const { code, stderr, foundingId } = await run("destroy");
        assert.equal(code, 0, stderr);
        assert.deepEqual(host().calls(), [`reset lab ${foundingId}`]);
    });

    it("fails while it cannot reset a host, until that host is given up", async () => {
        const refused = await run("destroy", { outOfService: ["w3"] });
        assert.deepEqual([refused.code, host().calls()], [4, []], refused.stderr);
        const [, name, value] = /`(\w+)=(\S+)` before it/.exec(refused.stderr)!;
        const { code, stderr } = await run("destroy", { outOfService: ["w3"] }, { [name]: value });
        assert.deepEqual([code, host().calls().length], [0, 1], stderr);
    });

    it("recognizes a host as part of the cluster, and refuses to remove the last control plane", async () => {
        const { code, stderr } = await run("leave");
        assert.match(stderr, /removal of cp1 refused: no other control plane would be left/);
        assert.deepEqual([code, host().calls()], [4, []]);
    });

    it("leaves a host alone whose owner file is newer, and names the file", async () => {
        host().write(MARK, `${releasedText("host/owner")}format=2\n`);
        const { code, stderr } = await run("destroy");
        assert.match(stderr, /\/var\/lib\/quorate\/owner on cp1: .*\n.*format: is 2; this quorate reads 1/);
        assert.deepEqual([code, host().calls()], [4, []]);
    });

    it("runs with the current step library, when a node-local load balancer is removed", () => {
        const scripts = releasedStack("local-balancer")
            .resources.filter(({ type, inputs }) => type === "command:remote:Command" && inputs?.delete)
            .map(({ inputs }) => readInput(inputs!.stdin)!.script)
            .filter((script) => /^begin \S+ lab cp1$/m.test(script));
        assert.equal(scripts.length, 2);
        host().run(
            `mkdir -p /usr/local/lib/quorate; cat >/usr/local/lib/quorate/steps.sh <<'END_OF_LIBRARY'\n${stepLibrary()}END_OF_LIBRARY`,
        );
        for (const name of ["systemctl", "kubectl", "ss"]) host().fake(name);
        const unit = /^unit_file=(\S+)$/m.exec(scripts.join("\n"))![1]!;
        host().write(unit, "");
        for (const script of scripts) {
            const { code, stderr } = host().run(script);
            assert.equal(code, 0, stderr);
        }
        assert.ok(!host().exists(unit));
        assert.match(host().calls().join("\n"), /^kubectl apply /m);
    });
});
