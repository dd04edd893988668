import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { promisify } from "node:util";
import { sampleInventory } from "../../fakes/sampleCluster";
import { finish, startSshServer, testKey, type TestSshServer } from "../../fakes/sshServer";
import { testCa } from "../../fakes/testCertificates";
import { TYPESCRIPT } from "../../runner/typescript";

const ROOT = join(__dirname, "../../..");

/** Modules that are slow to load and that status does not need. */
const HEAVY = ["@kubernetes/client-node/", "@pulumi/", "age-encryption/"];

/** Runs the CLI, and prints its report and the modules that were loaded when Pulumi started and at the end. */
const PROGRAM = `
    const { prototype } = require("node:child_process").ChildProcess;
    const loaded = () => Object.keys(require.cache).map((file) => file.split("/node_modules/").at(-1));
    const seen = { report: "" };
    const { spawn } = prototype;
    prototype.spawn = function (options) {
        if (options.file === "pulumi") seen.beforePulumi = loaded();
        return spawn.call(this, options);
    };
    const io = { environment: {}, stdout: { write: (text) => (seen.report += text) }, stderr: process.stderr };
    require("./maintenance/cli/main.ts").run(process.argv.slice(1), io)
        .then(() => process.stdout.write(JSON.stringify({ ...seen, atEnd: loaded() }), () => process.exit()));`;

describe("the modules that quorate status loads", () => {
    let directory: string;
    let api: Server;
    let ssh: TestSshServer;
    let seen: { report: string; beforePulumi: string[]; atEnd: string[] };

    before(async () => {
        directory = mkdtempSync(join(tmpdir(), "quorate-status-"));
        const ca = testCa();
        const identity = ca.issue("127.0.0.1", new Date(Date.now() + 3_600_000));
        api = createServer({ ...identity, ca: ca.pem, requestCert: true }, (_, response) =>
            response
                .setHeader("content-type", "application/json")
                .end(JSON.stringify({ gitVersion: "v1.36.99", items: [] })),
        );
        await new Promise<void>((resolve) => api.listen(0, "127.0.0.1", resolve));
        const { port } = api.address() as AddressInfo;
        const clientKey = testKey();
        ssh = await startSshServer({ clientKey, onCommand: async (_, channel) => finish(channel, {}) });

        const onLoopback = (key: string, value: unknown) =>
            ({ address: "127.0.0.1", port, ssh: ssh.asHost("").ssh, caHash: "" })[key] ?? value;
        const inventory = JSON.parse(JSON.stringify(sampleInventory({ isAlone: true })), onLoopback);
        const base64 = (text: string) => Buffer.from(text).toString("base64");
        const cluster = { server: `https://127.0.0.1:${port}`, "certificate-authority-data": base64(ca.pem) };
        const user = { "client-certificate-data": base64(identity.cert), "client-key-data": base64(identity.key) };
        const kubeconfig = JSON.stringify({
            clusters: [{ name: "c", cluster }],
            users: [{ name: "u", user }],
            contexts: [{ name: "x", context: { cluster: "c", user: "u" } }],
            "current-context": "x",
        });
        writeFileSync(join(directory, "outputs.json"), JSON.stringify({ inventory, kubeconfig }));
        writeFileSync(join(directory, "key"), clientKey.privateKey);
        writeFileSync(join(directory, "pulumi"), '#!/bin/sh\nexec cat "${0%/*}/outputs.json"\n', { mode: 0o755 });

        const status = [
            "status",
            "--stack",
            "test",
            "--identity",
            join(directory, "key"),
            "--timeout",
            "60s",
            "--json",
        ];
        const { stdout, stderr } = await promisify(execFile)(
            process.execPath,
            [...TYPESCRIPT, "--eval", PROGRAM, ...status],
            { cwd: ROOT, env: { ...process.env, PATH: `${directory}${delimiter}${process.env.PATH}` } },
        );
        seen = JSON.parse(stdout);
        assert.match(seen.report, /v1\.36\.99/, stderr);
    });

    after(async () => {
        api.close();
        await ssh.close();
        rmSync(directory, { recursive: true });
    });

    it("include no heavy package", () => {
        assert.ok(seen.atEnd.includes("ssh2/lib/index.js"), "the test sees what is loaded");
        assert.deepEqual(
            seen.atEnd.filter((file) => HEAVY.some((name) => file.startsWith(name))),
            [],
        );
    });

    it("load while Pulumi runs", () => {
        const isCheck = (file: string) => file.includes("/maintenance/checks/");
        assert.ok(seen.atEnd.some(isCheck));
        assert.deepEqual(seen.beforePulumi.filter(isCheck), []);
    });
});
