import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { openApiCaller } from "../../../../../maintenance/adapters/kubernetes/client/apiCaller";
import { readBody } from "../../../../../maintenance/adapters/kubernetes/client/apiRequests";
import { readReadiness } from "../../../../../maintenance/adapters/kubernetes/apiServer";
import { dialDirectly } from "../../../../../maintenance/adapters/kubernetes/client/dial";
import { readKubeconfig } from "../../../../../maintenance/adapters/kubernetes/client/kubeconfig";
import { Duration } from "../../../../../model/duration";
import { startApiServer, type TestApiServer } from "../../../../fakes/apiServer";
import { testCa, type TestCa } from "../../../../fakes/testCertificates";

const TIMEOUT = Duration.seconds(20);
const SHORT = Duration.milliseconds(400);
const IN_AN_HOUR = new Date(Math.floor(Date.now() / 1000) * 1000 + 3600_000);

describe("checking an API server's /readyz", () => {
    let ca: TestCa;
    const servers: TestApiServer[] = [];

    const start = async (...args: Parameters<typeof startApiServer>) => {
        const server = await startApiServer(...args);
        servers.push(server);
        return { address: "127.0.0.1", port: server.port, identity: "127.0.0.1" };
    };

    before(() => {
        ca = testCa();
    });

    afterEach(() => Promise.all(servers.splice(0).map((server) => server.close())));

    it("returns status, body, latency and the certificate's expiry", async () => {
        const path = await start(ca, { "/readyz": { body: "ok" } }, IN_AN_HOUR);
        const readiness = await readReadiness({ certificateAuthority: ca.pem, dial: dialDirectly }, TIMEOUT, path);
        assert.equal(readiness.status, 200);
        assert.equal(readiness.answer, "ok");
        assert.equal(readiness.certificateProblem, undefined);
        assert.deepEqual(readiness.certificateNotAfter, IN_AN_HOUR);
        assert.ok(readiness.milliseconds >= 0);
    });

    it("accepts a control plane whose certificate lacks its IPv4 address, as with IPv6 first, but no such endpoint", async () => {
        const responses = { "/readyz": { body: "ok" } };
        for (const name of ["kubernetes", "w1"]) {
            const path = await start({ issue: (_, notAfter) => ca.issue(name, notAfter) }, responses);
            const url = `https://127.0.0.1:${path.port}`;
            const accessTo = (server) => {
                const cluster = { server, "certificate-authority-data": btoa(ca.pem) };
                const contexts = [{ name: "c", context: { cluster: "c" } }];
                const text = JSON.stringify({ clusters: [{ name: "c", cluster }], contexts });
                return readKubeconfig({ subject: "test", text, context: "c" });
            };
            const isTrusted = async (more) =>
                !(await readReadiness(accessTo(url), TIMEOUT, { ...path, ...more })).certificateProblem;
            const isCalled = (server) =>
                readBody(openApiCaller(accessTo(server), [url], TIMEOUT, "brief"), { path: "/readyz" }).then(
                    Boolean,
                    () => false,
                );
            const direct = [await isTrusted({ isDirect: true }), await isCalled("https://api.invalid")];
            assert.deepEqual(direct, Array(2).fill(name === "kubernetes"), name);
            assert.deepEqual([await isTrusted({}), await isCalled(url)], [false, false], name);
        }
    });

    it("sends credentials only after a refusal, and only to a server with the right certificate", async () => {
        const path = await start(ca, { "/readyz": { status: 401, body: "Unauthorized" } });
        const text = JSON.stringify({
            "current-context": "a",
            contexts: [{ name: "a", context: { cluster: "a", user: "a" } }],
            clusters: [
                {
                    name: "a",
                    cluster: { server: "https://127.0.0.1:1", "certificate-authority-data": btoa(ca.pem) },
                },
            ],
            users: [{ name: "a", user: { token: "secret" } }],
        });
        const access = readKubeconfig({ subject: "test", text });
        await readReadiness(access, TIMEOUT, { ...path, identity: "10.0.0.1" });
        assert.deepEqual(servers[0].authorizations, [undefined]);
        assert.equal((await readReadiness(access, TIMEOUT, path)).status, 401);
        assert.deepEqual(servers[0].authorizations, [undefined, undefined, "Bearer secret"]);
    });

    it("reports the failing checks", async () => {
        const body = "[+]ping ok\n[-]etcd failed\n[+]log ok\nreadyz check failed\n";
        const path = await start(ca, { "/readyz": { status: 500, body } });
        const readiness = await readReadiness({ certificateAuthority: ca.pem, dial: dialDirectly }, TIMEOUT, path);
        assert.deepEqual([readiness.status, readiness.answer], [500, "[-]etcd failed"]);
    });

    it("names a certificate from another CA", async () => {
        const path = await start(ca, { "/readyz": { body: "ok" } });
        const other = testCa();
        const { certificateProblem } = await readReadiness(
            { certificateAuthority: other.pem, dial: dialDirectly },
            TIMEOUT,
            path,
        );
        assert.match(certificateProblem, /not trusted by the cluster's CA/);
    });

    it("names an expired certificate, and still returns its expiry", async () => {
        const path = await start(ca, { "/readyz": { body: "ok" } }, new Date("2020-01-01T00:00:00Z"));
        const readiness = await readReadiness({ certificateAuthority: ca.pem, dial: dialDirectly }, TIMEOUT, path);
        assert.match(readiness.certificateProblem, /CERT_HAS_EXPIRED/);
        assert.deepEqual(readiness.certificateNotAfter, new Date("2020-01-01T00:00:00Z"));
    });

    it("names a certificate that lacks the endpoint's address", async () => {
        const path = await start(ca, { "/readyz": { body: "ok" } });
        const { certificateProblem } = await readReadiness(
            { certificateAuthority: ca.pem, dial: dialDirectly },
            TIMEOUT,
            {
                ...path,
                identity: "10.89.0.10",
            },
        );
        assert.match(certificateProblem, /10\.89\.0\.10 is not in the cert's list/);
    });

    it("accepts a certificate for the endpoint through an address that it lacks, such as a load balancer's", async () => {
        const path = await start(
            { ...ca, issue: (_, end) => ca.issue("192.0.2.10", end) },
            { "/readyz": { body: "ok" } },
        );
        const readiness = await readReadiness({ certificateAuthority: ca.pem, dial: dialDirectly }, TIMEOUT, {
            ...path,
            identity: "192.0.2.10",
        });
        assert.equal(readiness.certificateProblem, undefined);
    });

    it("gives up on a server that hangs", async () => {
        const path = await start(ca, {});
        await assert.rejects(
            readReadiness({ certificateAuthority: ca.pem, dial: dialDirectly }, SHORT, path),
            /no response within 400ms/,
        );
    });

    it("fails if the connection closes in the middle of the response", async () => {
        await using server = createServer(ca.issue("127.0.0.1", IN_AN_HOUR), ({ socket }) => {
            socket.end("HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\no");
        });
        await once(server.listen(0, "127.0.0.1"), "listening");
        const path = { address: "127.0.0.1", port: (server.address() as AddressInfo).port, identity: "127.0.0.1" };
        await assert.rejects(
            readReadiness({ certificateAuthority: ca.pem, dial: dialDirectly }, TIMEOUT, path),
            /aborted/,
        );
    });

    it("fails immediately on a closed port", async () => {
        const path = { address: "127.0.0.1", port: 1, identity: "127.0.0.1" };
        await assert.rejects(
            readReadiness({ certificateAuthority: ca.pem, dial: dialDirectly }, TIMEOUT, path),
            /ECONNREFUSED/,
        );
    });
});
