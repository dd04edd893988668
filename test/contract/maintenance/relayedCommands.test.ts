import assert from "node:assert/strict";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { run } from "../../../maintenance/cli/main";
import { kubeconfigOf, startApiServer } from "../../fakes/apiServer";
import { fakeIo } from "../../fakes/fakeIo";
import { sampleInventory } from "../../fakes/sampleCluster";
import { testCa } from "../../fakes/testCertificates";
import { missingForLab } from "../../runner/steps";
import { freePort } from "../steps/freePort";
import { LoginServer } from "./loginServer";

describe("commands on a machine without a route to the API", function () {
    this.timeout(240_000);
    let sshd, api, ca, proxy;

    before(async function () {
        if (missingForLab() !== undefined) return this.skip();
        sshd = await LoginServer.start({});
        ca = testCa();
        api = await startApiServer(
            ca,
            new Proxy({}, { get: () => ({ status: 403, body: { message: "reached the API" } }) }),
        );
        proxy = createServer().on("connect", (_, socket) =>
            socket.on("error", () => undefined).end("HTTP/1.1 200 OK\r\n\r\n"),
        );
        await once(proxy.listen(0, "127.0.0.1"), "listening");
        writeFileSync(sshd.file("object.yaml"), "{ apiVersion: v1, kind: Namespace, metadata: { name: shop } }");
    });
    after(() => Promise.all([sshd?.stop(), api?.close(), proxy?.close()]));

    async function quorate(words, server, proxyPort) {
        const inventory = JSON.parse(JSON.stringify(sampleInventory()).replaceAll("10.89.0.", "127.0.61."));
        for (const host of inventory.hosts)
            host.ssh = { address: "127.0.0.1", user: "root", port: sshd.port, hostKey: sshd.read("host.pub") };
        const kubeconfig = kubeconfigOf(server, ca.pem, { "proxy-url": `http://127.0.0.1:${proxyPort}` });
        writeFileSync(
            sshd.file("outputs"),
            JSON.stringify({ inventory: { ...inventory, caHash: "", allowDrills: true }, kubeconfig }),
        );
        const { io, printed } = fakeIo({ environment: { XDG_STATE_HOME: sshd.file("state") } });
        const code = await run([...words, "--outputs", sshd.file("outputs"), "--identity", sshd.file("client")], io);
        return `${code} ${printed().err}`;
    }

    for (const [command, file] of [
        ["export", "objects"],
        ["import", "object.yaml"],
    ])
        it(`${command} tunnels through SSH`, async () =>
            assert.match(
                await quorate([command, sshd.file(file)], api.url, await freePort()),
                /tunneling through SSH.*reached the API/s,
            ));

    for (const [words, code] of [
        [["probe"], 2],
        [["drill", "--yes"], 4],
    ])
        it(`${words[0]} reports that it needs a direct route`, async () =>
            assert.match(
                await quorate(words, `https://127.0.0.1:${await freePort()}`, proxy.address().port),
                new RegExp(`^${code} .*direct route`, "s"),
            ));
});
