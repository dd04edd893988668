import assert from "node:assert/strict";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer as createHttpServer } from "node:http";
import { connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { execFileSync } from "node:child_process";
import { openApiCaller } from "../../../maintenance/adapters/kubernetes/client/apiCaller";
import { readJson } from "../../../maintenance/adapters/kubernetes/client/apiRequests";
import { readReadiness } from "../../../maintenance/adapters/kubernetes/apiServer";
import { readKubeconfig } from "../../../maintenance/adapters/kubernetes/client/kubeconfig";
import { Duration } from "../../../model/duration";
import { shellQuote } from "../../../steps/shellQuote";
import { kubeconfigOf, startApiServer } from "../../fakes/apiServer";
import { testCa } from "../../fakes/testCertificates";
import { TYPESCRIPT } from "../../runner/typescript";
import { freePort } from "../steps/freePort";

const timeout = Duration.seconds(60);

describe("a kubeconfig that works with kubectl", function () {
    this.timeout(300_000);
    let api, ca, directory;

    before(async () => {
        ca = testCa();
        api = await startApiServer(ca, {
            "/readyz": { body: "ok" },
            "/version": { body: { gitVersion: "v1.36.3" } },
            get "/revoked"() {
                return { status: api.authorizations.at(-1) === "Bearer t1" ? 401 : 200, body: { kind: "Pod" } };
            },
        });
    });
    after(() => api.close());
    beforeEach(() => void (directory = mkdtempSync(join(tmpdir(), "quorate-plugin-"))));
    afterEach(() => rmSync(directory, { recursive: true }));

    const open = (cluster, user?) =>
        readKubeconfig({ subject: "test", directory, text: kubeconfigOf(api.url, ca.pem, cluster, user) });
    const relay = (socket) => pipeline(socket, connect(api.port, "127.0.0.1"), socket, () => undefined);
    const proxies = {
        "http://ann:p%40ss@": () =>
            createHttpServer().on("connect", ({ headers }, socket) => {
                if (headers["proxy-authorization"] !== `Basic ${btoa("ann:p@ss")}`)
                    return void socket.end("HTTP/1.1 407 No\r\n\r\n");
                socket.write("HTTP/1.1 200 OK\r\n\r\n");
                relay(socket);
            }),
        "socks5://": () =>
            createServer((socket) =>
                socket.once("data", () => {
                    socket.write(Buffer.from([5, 0]));
                    socket.once("data", () => {
                        socket.write(Buffer.from([5, 0, 0, 1, 0, 0, 0, 0, 0, 0]));
                        relay(socket);
                    });
                }),
            ),
    };
    for (const [scheme, create] of Object.entries(proxies)) {
        it(`reaches a server only through its proxy-url ${scheme}`, async () => {
            const proxy = create().listen(0, "127.0.0.1");
            await once(proxy, "listening");
            try {
                const access = open({ "proxy-url": `${scheme}127.0.0.1:${proxy.address().port}` });
                const path = { address: "127.0.0.1", port: await freePort(), identity: "127.0.0.1" };
                assert.equal((await readReadiness(access, timeout, path)).status, 200);
                assert.deepEqual(
                    await readJson(openApiCaller(access, [`https://127.0.0.1:${path.port}`], timeout), "/version"),
                    { gitVersion: "v1.36.3" },
                );
            } finally {
                proxy.close();
            }
        });
    }

    /** Its tokens are t1, t2 and so on. */
    function plugin(settings = {}, status = "") {
        const script = `#!/bin/sh\necho "$KUBERNETES_EXEC_INFO" >>"$0.log"\nprintf '{"status":{${status}"token":"t%d"}}' $(wc -l <"$0.log")`;
        writeFileSync(join(directory, "plugin"), script, { mode: 0o755 });
        const exec = {
            apiVersion: "client.authentication.k8s.io/v1",
            command: join(directory, "plugin"),
            interactiveMode: "Never",
            ...settings,
        };
        return (path = "/version") => readJson(openApiCaller(open({}, { exec }), [api.url], timeout), path);
    }
    const calls = () => readFileSync(join(directory, "plugin.log"), "utf8").split("\n").slice(0, -1);

    it("gives its plugin KUBERNETES_EXEC_INFO, and finds it next to the kubeconfig", async () => {
        await plugin({ provideClusterInfo: true, command: "./plugin" })();
        const { kind, spec } = JSON.parse(calls()[0]);
        assert.deepEqual([kind, spec.interactive, spec.cluster.server], ["ExecCredential", false, api.url]);
    });

    it("runs its plugin once for all requests", async () => {
        const read = plugin();
        await Promise.all([read(), read(), read()]);
        assert.equal(calls().length, 1);
    });

    it("runs its plugin again when the token is rejected", async () => {
        const read = plugin();
        await Promise.all([read("/revoked"), read("/revoked")]);
        assert.equal(calls().length, 2);
    });

    it("rereads a tokenFile when its token is rejected, and keeps the token while the file is missing", async () => {
        writeFileSync(join(directory, "token"), "t1");
        const caller = openApiCaller(open({}, { tokenFile: "token" }), [api.url], timeout);
        rmSync(join(directory, "token"));
        await assert.rejects(readJson(caller, "/revoked"), /401/);
        writeFileSync(join(directory, "token"), "t2");
        await readJson(caller, "/revoked");
        assert.equal(api.authorizations.at(-1), "Bearer t2");
    });

    it("runs its plugin again when the token has expired", async () => {
        const read = plugin({}, '"expirationTimestamp":"2020-01-01T00:00:00Z",');
        await read();
        await read();
        assert.notEqual(api.authorizations.at(-1), api.authorizations.at(-2));
    });

    it("shows the installHint of a missing plugin", () =>
        assert.rejects(plugin({ command: "./missing", installHint: "install kubelogin" })(), /install kubelogin/));

    it("does not quote a plugin's malformed output", () =>
        assert.rejects(
            plugin({ command: "echo", args: ["s3cret"] })(),
            ({ message }) => /no ExecCredential/.test(message) && !/s3cret/.test(message),
        ));

    it("lets its plugin prompt at a terminal", function () {
        if (process.platform !== "linux") return this.skip();
        const prompt = `echo Code: >&2; read code; printf '{"status":{"token":"%s"}}' "$code"`;
        const exec = { command: "sh", args: ["-c", prompt], interactiveMode: "Always" };
        const source = require.resolve("../../../maintenance/adapters/kubernetes/client/credentialPlugin");
        const program = `const plugin = require(${JSON.stringify(source)}).credentialPlugin(${JSON.stringify(exec)}, {});
            plugin.current().then(({ authorization }) => console.log(authorization));`;
        const command = [process.execPath, ...TYPESCRIPT, "--eval", program].map(shellQuote).join(" ");
        assert.match(
            execFileSync("script", ["-qec", command, "/dev/null"], { input: "1234\n" }).toString(),
            /Code:\s+Bearer 1234/,
        );
    });

    it("reports that a plugin needs a terminal", async function () {
        if (process.stdin.isTTY) return this.skip();
        await assert.rejects(plugin({ interactiveMode: "Always" })(), /needs a terminal/);
        assert.ok(!existsSync(join(directory, "plugin.log")));
    });
});
