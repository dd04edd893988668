import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { createServer } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { QUORATE_VERSION } from "../../model/quorateVersion";
import { loadScript } from "../../steps/hostScript";
import { sharedScriptsDigest } from "../../steps/shared/sharedScripts";
import { buildExecutable } from "../../tools/singleFile/executable";
import { buildScript } from "../../tools/singleFile/script";
import { loopbackKubeconfig } from "../contract/maintenance/probeCluster";
import { ProbedCluster } from "../contract/maintenance/probedCluster";
import { sampleInventory } from "../fakes/sampleCluster";
import { finish, startSshServer, testKey } from "../fakes/sshServer";
import { testCa } from "../fakes/testCertificates";

const ROOT = join(__dirname, "../..");
const execute = promisify(execFile);

/** The CLI, plus two test commands for code that only a run on real hosts would reach. */
const WITH_TEST_COMMANDS = `
import { run } from "./maintenance/cli/main";
import { runProcess } from "./maintenance/cli/processIo";
import { startProber } from "./maintenance/cli/proberProcess";
import { sharedScriptsDigest } from "./steps/shared/sharedScripts";
const [command, directory, outputs] = process.argv.slice(2);
if (command === "scripts") console.log(sharedScriptsDigest());
else if (command === "prober")
    startProber(directory, { outputs }, console.error).then((prober) => prober.stop()).then(({ report }) => console.log(report));
else runProcess((io) => run(process.argv.slice(2), io));
`;

describe("the CLI as one file", function () {
    this.timeout(20 * 60_000);
    let directory, cluster, ssh, api;
    const clientKey = testKey();
    const commands: string[] = [];
    const pathOf = (name) => join(directory, name);

    /** Outside the checkout, with nothing on the PATH but Node.js for a script. */
    function quorate(file, ...args) {
        const env = { HOME: directory, PATH: pathOf(file === "executable" ? "nothing" : "node") };
        return execute(pathOf(file), args, { cwd: directory, env });
    }

    before(async () => {
        directory = mkdtempSync(join(tmpdir(), "quorate-single-"));
        mkdirSync(pathOf("node"));
        symlinkSync(process.execPath, pathOf("node/node"));
        const script = await buildScript(WITH_TEST_COMMANDS);
        writeFileSync(pathOf("script"), script, { mode: 0o755 });
        writeFileSync(pathOf("executable"), buildExecutable(script), { mode: 0o755 });
        const ca = testCa();
        cluster = await ProbedCluster.start(ca);
        api = createServer(ca.issue("127.0.0.1", new Date(Date.now() + 3_600_000)), (_, response) =>
            response.setHeader("content-type", "application/json").end('{"gitVersion":"v1.36.99","items":[]}'),
        );
        await once(api.listen(0, "127.0.0.1"), "listening");
        const { port } = api.address();
        ssh = await startSshServer({
            clientKey,
            async onCommand(command, channel) {
                commands.push(command);
                finish(channel, {});
            },
        });
        const onLoopback = (key, value) =>
            ({ address: "127.0.0.1", port, ssh: ssh.asHost("").ssh, caHash: "" })[key] ?? value;
        const inventory = JSON.parse(JSON.stringify(sampleInventory({ isAlone: true })), onLoopback);
        const kubeconfig = loopbackKubeconfig(`https://127.0.0.1:${port}`, ca);
        writeFileSync(pathOf("outputs.json"), JSON.stringify({ inventory, kubeconfig }));
        writeFileSync(pathOf("key"), clientKey.privateKey, { mode: 0o600 });
    });
    after(async () => {
        rmSync(directory, { recursive: true });
        api?.close();
        await Promise.all([cluster?.stop(), ssh?.close()]);
    });

    it("is installed by one command, with its libraries' licenses, in place of a link", async () => {
        mkdirSync(pathOf("bin"));
        writeFileSync(pathOf("linked"), "kept");
        symlinkSync(pathOf("linked"), pathOf("bin/quorate"));
        const install = ["run", "--ignore-scripts", "install:cli", "--", pathOf("bin")];
        assert.match((await execute("npm", install, { cwd: ROOT })).stdout, /is not on the PATH/);
        assert.deepEqual(await quorate("bin/quorate", "version"), { stdout: `${QUORATE_VERSION}\n`, stderr: "" });
        assert.equal(readFileSync(pathOf("linked"), "utf8"), "kept");
        assert.ok(/^\/\/ ssh2 .*\n\/\/ \n\/\/ Copyright/m.test(readFileSync(pathOf("bin/quorate"), "utf8")));
        assert.ok(/^\/\/ Copyright 2008 Google Inc/m.test(readFileSync(pathOf("bin/quorate"), "utf8")));
        assert.ok(statSync(pathOf("bin/quorate")).size < 12e6);
    });

    for (const file of ["script", "executable"]) {
        it(`has every host script: ${file}`, async () => {
            assert.equal((await quorate(file, "scripts")).stdout.trim(), sharedScriptsDigest());
        });

        it(`checks a cluster over SSH and the API: ${file}`, async () => {
            commands.length = 0;
            const args = ["status", "--outputs", "outputs.json", "--identity", "key", "--timeout", "60s", "--json"];
            const { code, stdout, stderr } = await quorate(file, ...args).catch((error) => error);
            // The hosts print nothing, so the cluster is not healthy.
            assert.equal(code, 4, stderr);
            assert.match(stdout, /v1\.36\.99/);
            const script = loadScript(join(ROOT, "steps/host"), "showServices.sh").trim();
            assert.ok(commands.some((command) => command.includes(script)));
        });

        it(`starts its own prober: ${file}`, async () => {
            const { stdout } = await quorate(file, "prober", directory, cluster.outputs);
            assert.match(readFileSync(stdout.trim(), "utf8"), /<html/);
        });

        it(`creates a project from the package that is installed there: ${file}`, async () => {
            const project = pathOf(`${file}-project`);
            cpSync(join(ROOT, "Pulumi.yaml"), join(project, "node_modules/quorate/Pulumi.yaml"));
            const hosts = `--control-planes 192.0.2.21@127.0.0.1 --ssh-port ${ssh.port} --endpoint 192.0.2.20`;
            await quorate(file, "init", "--yes", "--cwd", project, ...hosts.split(" "));
            assert.match(readFileSync(join(project, "Pulumi.prod.yaml"), "utf8"), /schema=node_modules\/quorate\/docs/);
        });

        it(`names the schema of a checkout, which has no installed package: ${file}`, async () => {
            const checkout = pathOf(`${file}-checkout`);
            for (const name of ["Pulumi.yaml", "docs/reference/stack.schema.json"])
                cpSync(join(ROOT, name), join(checkout, name));
            const hosts = `--control-planes 192.0.2.21@127.0.0.1 --ssh-port ${ssh.port} --endpoint 192.0.2.20`;
            await quorate(file, "init", "--yes", "--cwd", checkout, ...hosts.split(" "));
            assert.match(readFileSync(join(checkout, "Pulumi.prod.yaml"), "utf8"), /schema=docs\/reference/);
        });
    }
});
