import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { run } from "../../../maintenance/cli/main";
import { kubeconfigOf, startApiServer } from "../../fakes/apiServer";
import { fakeIo } from "../../fakes/fakeIo";
import { sampleInventory } from "../../fakes/sampleCluster";
import { testCa } from "../../fakes/testCertificates";
import { freePort } from "../steps/freePort";

describe("--selector of a command that otherwise needs only SSH", () => {
    const nodes = { items: [] };
    let directory, api;
    const file = (name) => join(directory, name);

    before(async () => {
        directory = mkdtempSync(join(tmpdir(), "quorate-selector-"));
        execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", file("key")]);
        const ca = testCa();
        api = await startApiServer(ca, { "/api/v1/nodes": { body: nodes } });
        const inventory = JSON.parse(JSON.stringify(sampleInventory()).replaceAll("10.89.0.", "127.0.61."));
        const hostKey = readFileSync(file("key.pub"), "utf8").split(" ").slice(0, 2).join(" ");
        const ssh = { address: "127.0.0.1", user: "root", port: await freePort(), hostKey };
        for (const host of inventory.hosts) host.ssh = ssh;
        const kubeconfig = kubeconfigOf(api.url, ca.pem);
        writeFileSync(file("outputs"), JSON.stringify({ inventory: { ...inventory, caHash: "" }, kubeconfig }));
    });
    after(() => api.close().then(() => rmSync(directory, { recursive: true })));

    async function quorate(command, matching) {
        nodes.items = matching.map((name) => ({ metadata: { name } }));
        const { io, printed } = fakeIo({ environment: { XDG_STATE_HOME: file("state") } });
        const access = ["--outputs", file("outputs"), "--identity", file("key")];
        return `${await run([...command.split(" "), "-l", "rack=c", ...access], io)} ${printed().err}`;
    }

    for (const command of ["etcd move-leader", "etcd promote", "etcd remove", "etcd replace", "snapshot create"])
        it(`needs exactly one node, and works on that: ${command}`, async () => {
            assert.match(await quorate(command, []), /^2 .*matches no node/s);
            assert.match(await quorate(command, ["cp1", "cp2"]), /^2 .*matches 2 nodes/s);
            assert.match(await quorate(command, ["w3"]), /^[24] .*\bw3\b/s);
        });
});
