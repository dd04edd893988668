import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { kubeconfigOf } from "../../fakes/apiServer";
import { sampleInventory } from "../../fakes/sampleCluster";
import { testCa } from "../../fakes/testCertificates";
import { TYPESCRIPT } from "../../runner/typescript";

const MAIN = require.resolve("../../../maintenance/cli/main");

describe("SIGTERM while a credential plugin waits for a login", () => {
    let directory;
    beforeEach(() => void (directory = mkdtempSync(join(tmpdir(), "quorate-plugin-"))));
    afterEach(() => rmSync(directory, { recursive: true }));

    // export has a handler of its own by then, to remove its files.
    for (const command of [["doctor"], ["export", "objects"], ["status", "--outputs", "outputs"]]) {
        it(`stops quorate ${command[0]}, and the plugin`, async () => {
            const exec = { command: "sh", args: ["-c", "echo Log in >&2; exec sleep 200"] };
            writeFileSync(join(directory, "config"), kubeconfigOf("https://127.0.0.1:1", testCa().pem, {}, { exec }));
            const onLoopback = (key, value) => ({ address: "127.0.0.1", port: 1, caHash: "" })[key] ?? value;
            writeFileSync(join(directory, "outputs"), JSON.stringify({ inventory: sampleInventory() }, onLoopback));
            const args = [...TYPESCRIPT, MAIN, ...command, "--kubeconfig", "config"];
            const child = spawn(process.execPath, args, { cwd: directory, stdio: ["ignore", "ignore", "pipe"] });
            const exited = once(child, "exit");
            assert.match(String(await once(child.stderr, "data")), /Log in/);
            child.kill("SIGTERM");
            // The plugin has the same standard error, which therefore ends only with both.
            const rest = await text(child.stderr);
            assert.deepEqual(await exited, [130, null], rest);
            assert.deepEqual(readdirSync(directory), ["config", "outputs"]);
        });
    }
});
