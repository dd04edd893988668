import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { run } from "../../../maintenance/cli/main";
import { kubeconfigOf } from "../../fakes/apiServer";
import { fakeIo } from "../../fakes/fakeIo";
import { testCa } from "../../fakes/testCertificates";

const TOKEN = "eyJnew";

describe("users add tries a token before it prints the kubeconfig", function () {
    this.timeout(60_000);
    let directory, server, statusOfToken, hasAccount, isBound, trials;

    /** Like a management proxy, it knows the administrator, and responds to any other token with `statusOfToken`. */
    function respond({ method, url, headers, socket }) {
        if (!socket.authorized) {
            trials.push([headers.authorization, headers["impersonate-user"]]);
            return [statusOfToken, { message: `you sent ${headers.authorization}` }];
        }
        if (url.endsWith("/token")) return [201, { status: { token: TOKEN, expirationTimestamp: "2100-01-01" } }];
        if (url.endsWith("/serviceaccounts") && method === "POST") hasAccount = true;
        if (url.endsWith("/clusterrolebindings") && method === "POST") isBound = true;
        if (url.endsWith("/serviceaccounts/ann")) {
            if (!hasAccount) return [404, {}];
            hasAccount = method !== "DELETE";
        }
        const metadata = { name: "ann", labels: { "quorate.dev/users": "true" } };
        return [200, { apiVersion: "v1", kind: "List", metadata, items: [] }];
    }

    before(async () => {
        const ca = testCa();
        const { cert, key } = ca.issue("127.0.0.1", new Date(Date.now() + 3_600_000));
        const tls = { cert, key, ca: ca.pem, requestCert: true, rejectUnauthorized: false };
        server = createServer(tls, (request, response) => {
            const [status, body] = respond(request);
            response.writeHead(status).end(JSON.stringify(body));
        });
        await once(server.listen(0, "127.0.0.1"), "listening");
        directory = mkdtempSync(join(tmpdir(), "quorate-token-"));
        const admin = { "client-certificate-data": btoa(cert), "client-key-data": btoa(key), as: "root" };
        const url = `https://127.0.0.1:${server.address().port}`;
        writeFileSync(join(directory, "config"), kubeconfigOf(url, ca.pem, {}, admin));
    });
    after(() => {
        server.close();
        server.closeAllConnections();
        rmSync(directory, { recursive: true });
    });

    async function add(status, exists) {
        [statusOfToken, hasAccount, isBound, trials] = [status, exists, false, []];
        const { io, printed } = fakeIo();
        const code = await run(["users", "add", "ann", "--role", "view", "--kubeconfig", `${directory}/config`], io);
        return { code, ...printed() };
    }

    for (const exists of [false, true]) {
        const user = exists ? "an existing user" : "a new user";

        it(`once, without the administrator's credentials, for ${user}`, async () => {
            const { code, out, err } = await add(200, exists);
            assert.deepEqual([code, hasAccount, isBound], [0, true, true], err);
            assert.deepEqual(trials, [[`Bearer ${TOKEN}`, undefined]]);
            assert.ok(out.includes(TOKEN));
        });

        for (const status of [401, 403, 500])
            it(`and leaves ${user} as before if it gets ${status}`, async () => {
                const { code, out, err } = await add(status, exists);
                assert.deepEqual([code, out, hasAccount, isBound], [4, "", exists, false], err);
                assert.match(err, new RegExp(`status ${status}[^]*Rancher`));
                assert.ok(!err.includes(TOKEN));
            });
    }
});
