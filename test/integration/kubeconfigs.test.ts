import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import * as http from "node:http";
import * as https from "node:https";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { pipeline } from "node:stream";
import { stringify } from "yaml";
import { ensureArtifact } from "../../lab/artifacts/artifact";
import { clusterArtifacts } from "../../lab/artifacts/catalogue";
import { Progress } from "../../lab/progress";
import { run } from "../../maintenance/cli/main";
import { fakeIo } from "../fakes/fakeIo";
import { testCa } from "../fakes/testCertificates";

const REFUSED = "no request";
const jwt = (exp) => `e30.${Buffer.from(JSON.stringify({ exp })).toString("base64url")}.c2ln`;

describe("a kubeconfig, compared with the real kubectl", function () {
    this.timeout(10 * 60_000);
    let kubectl, directory, ca, other, client, servers, secure, plain, seen;

    /** Records what each request presents, and refuses it. */
    function record({ socket, url, headersDistinct }, response) {
        seen.push({
            prefix: url.replace(/\/(version|apis?)\b.*/, ""),
            serverName: socket.servername || undefined,
            certificate: socket.getPeerCertificate?.().serialNumber,
            headers: Object.entries(headersDistinct)
                .filter(([name]) => /^(authorization|impersonate-)/.test(name))
                .sort(),
        });
        response.writeHead(400).end("recorded");
    }

    before(async () => {
        const release = clusterArtifacts.find(({ name }) => name === "kubernetes");
        kubectl = join(await ensureArtifact(release, new Progress()), "kubectl");
        const tomorrow = new Date(Date.now() + 86_400_000);
        other = testCa();
        ca = testCa(other);
        client = ca.issue("client", tomorrow);
        const identity = ca.issue("127.0.0.1,IP:10.96.0.1,DNS:kubernetes,DNS:api.invalid", tomorrow);
        servers = [
            https.createServer({ ...identity, requestCert: true, rejectUnauthorized: false }, record),
            http.createServer(record).on("connect", (_, socket) => {
                socket.write("HTTP/1.1 200 OK\r\n\r\n");
                pipeline(socket, connect(servers[0].address().port, "127.0.0.1"), socket, () => undefined);
            }),
        ];
        await Promise.all(servers.map((server) => once(server.listen(0, "127.0.0.1"), "listening")));
        [secure, plain] = servers.map((server) => `127.0.0.1:${server.address().port}`);
    });
    after(() => servers.forEach((server) => server.close().closeAllConnections()));
    beforeEach(() => void (directory = mkdtempSync(join(tmpdir(), "quorate-kubeconfigs-"))));
    afterEach(() => rmSync(directory, { recursive: true }));

    function write(name, content) {
        const path = join(directory, name);
        mkdirSync(dirname(path), { recursive: true });
        writeFileSync(path, typeof content === "string" ? content : stringify(content), { mode: 0o700 });
        return path;
    }
    const cluster = (settings = {}, name = "c") => ({
        name,
        cluster: { server: `https://${secure}`, "certificate-authority-data": btoa(ca.pem), ...settings },
    });
    const user = (settings, name = "u") => ({ name, user: settings });
    const context = { name: "x", context: { cluster: "c", user: "u" } };
    const config = (change = {}) => ({
        apiVersion: "v1",
        kind: "Config",
        "current-context": "x",
        clusters: [cluster()],
        users: [user({ token: "t" })],
        contexts: [context],
        ...change,
    });
    const as = (settings) => config({ users: [user(settings)] });
    const at = (settings) => config({ clusters: [cluster(settings)] });
    const NO_CA = { "certificate-authority-data": undefined };
    const pair = () => ({ "client-certificate-data": btoa(client.cert), "client-key-data": btoa(client.key) });
    function exec(status, name = "plugin") {
        write(name, `#!/bin/sh\ncat <<'END'\n${JSON.stringify({ ...EXEC, kind: "ExecCredential", status })}\nEND\n`);
        return { ...EXEC, command: "./plugin", interactiveMode: "Never", args: null, env: null };
    }
    const EXEC = { apiVersion: "client.authentication.k8s.io/v1" };
    const oidc = (token) => ({
        "auth-provider": {
            name: "oidc",
            config: { "id-token": token, "client-id": "k", "idp-issuer-url": "https://i.invalid" },
        },
    });

    /** Each returns a kubeconfig, or the files of `KUBECONFIG` as a list, and may add to the environment. */
    const WORKING = {
        "a token": () => config(),
        "an unused context without a cluster": () => config({ contexts: [{ name: "typo", context: {} }, context] }),
        "an unused context that is null": () => config({ contexts: [{ name: "typo", context: null }, null, context] }),
        "an unused cluster without a server": () => config({ clusters: [{ name: "old", cluster: {} }, cluster()] }),
        "an unused user whose files are gone": () =>
            config({
                users: [user({ "client-certificate": "gone", "token-file": "gone" }, "old"), user({ token: "t" })],
            }),
        "an entry without a name": () => config({ users: [{ user: { token: "other" } }, user({ token: "t" })] }),
        "a last ---": () => `${stringify(config())}---\n`,
        "a second document": () => `---\n${stringify(config())}---\n${stringify(as({ token: "second" }))}`,
        "a key twice": () => stringify(config()).replace(/( +)token: t/, "$1token: first\n$1token: last"),
        "JSON with tabs": () => JSON.stringify(config(), null, "\t"),
        "a byte order mark and CRLF": () => `\uFEFF${stringify(config()).replaceAll("\n", "\r\n")}`,
        "an anchor": () => `base: &base { token: shared }\n${stringify(config()).replace("token: t", "<<: *base")}`,
        "empty settings": () => as({ token: "t", tokenFile: "", "client-key": null, exec: null, "as-groups": [] }),
        "a client certificate and a token": () => as({ ...pair(), token: "t" }),
        "relative files": () => {
            write("keys/ca", ca.pem);
            write("keys/both", client.cert + client.key);
            const clusters = [cluster({ ...NO_CA, "certificate-authority": "keys/ca" })];
            return config({
                clusters,
                users: [user({ "client-certificate": "keys/both", "client-key": "keys/both" })],
            });
        },
        "a CA in a bundle": () => at({ "certificate-authority-data": btoa(testCa().pem + ca.pem) }),
        "base64 over several lines": () => at({ "certificate-authority-data": btoa(ca.pem).replace(/.{76}/g, "$&\n") }),
        tokenFile: () => (write("token", "filed\n"), as({ tokenFile: "token" })),
        "token with tokenFile": () => (write("token", "filed\n"), as({ token: "stale", tokenFile: "token" })),
        "token with a missing tokenFile": () => as({ token: "t", tokenFile: "gone" }),
        "token-file, which is no setting": () => (write("token", "filed"), as({ ...pair(), "token-file": "token" })),
        "a password": () => as({ username: "ann", password: "pä:ss" }),
        "as-groups": () => as({ token: "t", as: "zoë", "as-groups": ["view", "a, b"] }),
        "as-uid and as-user-extra": () =>
            as({ ...pair(), as: "ann", "as-uid": "7", "as-user-extra": { "acme.com/Project (x)": ["a", "b"] } }),
        "a plugin's token": () => as({ exec: exec({ token: "fresh" }) }),
        "a plugin's certificate": () =>
            as({ exec: exec({ clientCertificateData: client.cert, clientKeyData: client.key }) }),
        "a plugin and a token": () => as({ token: "t", exec: exec({ token: "fresh" }) }),
        "a plugin and a certificate": () => as({ ...pair(), exec: exec({ token: "fresh" }) }),
        "an OIDC token": () => as(oidc(jwt(4_000_000_000))),
        "tls-server-name": () => at({ "tls-server-name": "kubernetes" }),
        "an address as tls-server-name": () => at({ "tls-server-name": "10.96.0.1" }),
        "a path prefix": () => at({ server: `https://${secure}/k8s/clusters/c-1/` }),
        "insecure-skip-tls-verify: yes": () => at({ ...NO_CA, "insecure-skip-tls-verify": "yes" }),
        "a CA in SSL_CERT_FILE": (environment) => ((environment.SSL_CERT_FILE = write("system", ca.pem)), at(NO_CA)),
        "a CA in SSL_CERT_DIR": (environment) => {
            environment.SSL_CERT_DIR = dirname(write("certificates/company.pem", ca.pem));
            return at(NO_CA);
        },
        "plain HTTP, which gets no token": () => at({ ...NO_CA, server: `http://${plain}` }),
        "a server without a scheme": () => at({ ...NO_CA, server: plain }),
        "proxy-url": () => at({ server: "https://api.invalid", "proxy-url": `http://${plain}` }),
        HTTPS_PROXY: (environment) => ((environment.HTTPS_PROXY = plain), at({ server: "https://api.invalid" })),
        "a context, its cluster and its user in three files": () => [
            write("contexts", { contexts: [context], "current-context": "x" }),
            join(directory, "missing"),
            write("empty", ""),
            write("clusters", { clusters: [cluster()] }),
            write("login/users", { users: [user({ exec: exec({ token: "fresh" }, "login/plugin") })] }),
        ],
        "a user in two files": () => [
            write("first", { users: [user({ token: "first" })] }),
            write("second", as({ ...pair(), token: "second" })),
        ],
        "one file twice": () => [write("config", config()), join(directory, "config")],
    };

    const BROKEN = {
        "an unknown CA": () => at(NO_CA),
        "another CA": () => at({ "certificate-authority-data": btoa(testCa(other).pem) }),
        "another tls-server-name": () => at({ "tls-server-name": "other" }),
        "insecure-skip-tls-verify: no": () => at({ ...NO_CA, "insecure-skip-tls-verify": "no" }),
        "insecure-skip-tls-verify with a CA": () => at({ "insecure-skip-tls-verify": true }),
        "a CA both as a file and as data": () => at({ "certificate-authority": write("ca", ca.pem) }),
        "as-groups without as": () => as({ token: "t", "as-groups": ["view"] }),
        "a token and a password": () => as({ token: "t", username: "ann", password: "p" }),
        "a missing tokenFile": () => as({ tokenFile: "gone" }),
        "an empty tokenFile": () => (write("token", "\n"), as({ tokenFile: "token" })),
        "a certificate without its key": () => as({ "client-certificate-data": btoa(client.cert) }),
        "a plugin without a result": () => as({ exec: exec({}) }),
        "an OIDC token that has expired": () => as(oidc(jwt(1))),
        "a removed auth-provider": () => as({ "auth-provider": { name: "gcp", config: { "access-token": "t" } } }),
        "two users of one name": () => config({ users: [user({ token: "first" }), user({ token: "second" })] }),
    };

    async function firstRequest(command) {
        seen = [];
        const output = await command();
        return { request: seen[0] ?? REFUSED, output };
    }

    for (const [name, create] of Object.entries({ ...WORKING, ...BROKEN })) {
        it(`${name in WORKING ? "sends the same" : "sends nothing"} for ${name}`, async () => {
            const env = { HOME: directory, PATH: process.env.PATH };
            const created = create(env);
            env.KUBECONFIG = Array.isArray(created) ? created.join(":") : write("config", created);
            const expected = await firstRequest(
                () => new Promise((resolve) => execFile(kubectl, ["version"], { env }, resolve).stdin.end()),
            );
            assert.equal(expected.request !== REFUSED, name in WORKING, `kubectl: ${expected.output}`);
            for (const command of [
                ["doctor", "--namespace", "shop"],
                ["export", join(directory, "objects")],
            ]) {
                const { io, printed } = fakeIo({ environment: env });
                const { request } = await firstRequest(() => run([...command, "--context", "x"], io));
                assert.deepEqual(
                    request,
                    expected.request,
                    `${command[0]}: ${JSON.stringify(request)} ${printed().err}`,
                );
            }
        });
    }
});
