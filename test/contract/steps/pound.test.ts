import assert from "node:assert/strict";
import { type IncomingHttpHeaders, request as dial } from "node:http";
import { Agent } from "node:https";
import { connect } from "node:tls";
import { SOCKETS } from "../../../steps/loadBalancer/behindPound";
import { balancerPrograms } from "./balancerPrograms";
import { BALANCER, INGRESS_PORT, PoundBalancer } from "./poundBalancer";
import type { Certificate } from "./userCertificates";
import { until } from "../../../lab/wait";
import { skipWithoutRoot } from "./startedForEachTest";

describe("Pound in front of the API", function () {
    this.timeout(60_000);
    let balancer: PoundBalancer;
    let admin: Certificate, node: Certificate, other: Certificate, strangers: Certificate, server: Certificate;
    before(async function () {
        skipWithoutRoot(this);
        const programs = await balancerPrograms();
        balancer = await PoundBalancer.start(programs, (certificates) => {
            const subject = '/O=system:masters/O=a, b "c" = d\\\\e/O=Büro/OU=none/CN=kubernetes-admin';
            admin = certificates.sign("admin", "ca", subject, "clientAuth");
            node = certificates.sign("node", "ca", "/O=system:nodes/CN=system:node:w1", "clientAuth");
            other = certificates.sign("other", "ca", "/O=system:masters/CN=admin", "clientAuth");
            certificates.authority("stranger", "kubernetes");
            strangers = certificates.sign("x", "stranger", "/O=system:masters/CN=x", "clientAuth");
            server = certificates.sign("y", "ca", "/CN=y", "serverAuth");
        });
    });
    after(() => (balancer as PoundBalancer | undefined)?.stop());

    /** Sends a request as raw bytes, for malformed requests that no HTTP client would send. */
    function raw(header: string, client?: Certificate): Promise<string> {
        return new Promise((resolve) => {
            let text = "";
            const where = { host: BALANCER, port: 6443, servername: "localhost", ca: balancer.authority, ...client };
            const socket = connect(where, () =>
                socket.write(`GET /api HTTP/1.1\r\nHost: a\r\n${header}\r\nConnection: close\r\n\r\n`, "latin1"),
            );
            socket.on("data", (part) => (text += part.toString())).on("error", () => undefined);
            socket.on("close", () => resolve(text));
        });
    }

    it("passes a certificate's user and all its groups to the API server, unchanged", async () => {
        const seen = await balancer.ask({}, admin);
        assert.equal(seen.user, "kubernetes-admin");
        assert.deepEqual(seen.groups, ["system:masters", 'a, b "c" = d\\e', "Büro"]);
        assert.equal(seen.certificate, "front-proxy-client");
        const id = seen.headers["x-remote-extra-authentication.kubernetes.io%2fcredential-id"];
        assert.match(String(id), /^X509SHA256=[0-9a-f]{64}$/);
    });

    it("responds to a keep-alive client's next write after a reload, and then closes the connection", async () => {
        const agent = new Agent({ keepAlive: true });
        const write = () => balancer.request({ method: "POST", agent, ...node });
        try {
            assert.notEqual((await write()).connection, "close");
            await balancer.reloadHaproxy();
            const { status, connection } = await write();
            assert.deepEqual([status, connection], [200, "close"]);
        } finally {
            agent.destroy();
        }
    });

    it("forwards tokens and anonymous requests on connections without the front-proxy certificate", async () => {
        const seen = await balancer.ask({ Authorization: "Bearer abc" });
        assert.deepEqual([seen.certificate, seen.user, seen.groups], [undefined, undefined, []]);
        assert.equal(seen.headers.authorization, "Bearer abc");
        assert.equal((await balancer.ask()).certificate, undefined);
    });

    it("removes clients' own identity headers", async () => {
        const forged = {
            "X-Remote-User": "admin",
            "x-remote-group": ["system:masters", "b"],
            "X-Remote-Extra-Scopes": "all",
            "X-Remote-Uid": "1",
        };
        for (const client of [undefined, node]) {
            const seen = await balancer.ask(forged, client);
            assert.equal(seen.user, client && "system:node:w1");
            assert.deepEqual(seen.groups, client ? ["system:nodes"] : []);
            const names = Object.keys(seen.headers).filter((name) =>
                /^x-(remote-(uid|extra-scopes)|ssl|quorate)/.test(name),
            );
            assert.deepEqual(names, []);
        }
    });

    it("accepts no certificate from a header, however it is written", async () => {
        const text = other.cert;
        const value = text.replaceAll("\n", "");
        const names = ["X-SSL-Certificate:", "x-ssl-certificate :", "X-SSL-Certificate\t:", " X-SSL-Certificate:"];
        const folded = ["X-A: b\r\n X-SSL-Certificate:", "X-A: b\nX-SSL-Certificate:", "X-A: b\rX-SSL-Certificate:"];
        for (const name of [...names, ...folded, "X-SSL-Certificate\u00a0:", "X\0-SSL-Certificate:"]) {
            for (const client of [undefined, node]) {
                const answer = await raw(`${name} ${value}`, client);
                assert.doesNotMatch(answer, /"admin"|masters/, JSON.stringify(name));
                if (/^HTTP\S+ 200/.test(answer) && client === undefined) assert.doesNotMatch(answer, /"user"/);
            }
        }
    });

    it("refuses certificates of another CA, and server certificates", async () => {
        for (const client of [strangers, server]) await assert.rejects(balancer.ask({}, client));
    });

    it("cannot be bypassed by another process on the host", async () => {
        const status = await new Promise((resolve, reject) => {
            const socketPath = balancer.at(SOCKETS.api);
            const headers = { "X-SSL-Certificate": node.cert.replaceAll("\n", ""), "X-Quorate-Seal": "guessed" };
            dial({ socketPath, path: "/api", headers }, ({ statusCode }) => resolve(statusCode))
                .on("error", reject)
                .end();
        });
        assert.equal(status, 400);
    });

    it("responds to SPDY clients with instructions", async () => {
        const { status, text } = await balancer.request({ headers: { Connection: "Upgrade", Upgrade: "SPDY/3.1" } });
        assert.equal(status, 400);
        assert.match(text, /use kubectl 1\.31 or newer/);
    });

    /** The servers that respond to requests with this certificate, or without one. */
    async function respondingServers(client?: Certificate) {
        const answers = await Promise.all(Array.from({ length: 12 }, () => balancer.ask({}, client)));
        for (const { user, certificate } of answers)
            assert.deepEqual(
                [user, certificate],
                client ? ["system:node:w1", "front-proxy-client"] : [undefined, undefined],
            );
        return [...new Set(answers.map(({ server }) => server))].sort();
    }

    /**
     * Waits until exactly these servers respond. Health checks take a moment, and on a busy machine a healthy server
     * fails some, because the servers run in this process.
     */
    async function untilServedBy(...servers: readonly string[]) {
        for (const client of [node, undefined]) {
            await until({
                what: `requests to be answered by ${servers.join(" and ")} alone`,
                deadlineMs: 20_000,
                intervalMs: 250,
                observe: () => respondingServers(client),
                satisfied: (found) => found.join() === servers.join(),
                describe: (found) => found.join(" and "),
            });
        }
    }

    it("sends nothing to an API server that is shutting down or drained", async () => {
        await untilServedBy("cp1", "cp2", "cp3");
        const control = balancer.control();
        await control.setApi("cp2", "drain");
        balancer.leaving.add("cp1");
        await untilServedBy("cp3");
        balancer.leaving.clear();
        await control.setApi("cp2", "ready");
    });

    it("sends requests to all API servers while none passes its health checks", async () => {
        balancer.leaving.add("cp1").add("cp2");
        await untilServedBy("cp3");
        balancer.leaving.add("cp3");
        await untilServedBy("cp1", "cp2", "cp3");
        balancer.leaving.clear();
    });

    it("sends none to a lost control plane even then, until it is returned to rotation", async () => {
        const control = balancer.control();
        await control.setApi("cp1", "drain", { isLost: true });
        balancer.leaving.add("cp2").add("cp3");
        try {
            await until({
                what: "no API server to be in rotation",
                deadlineMs: 20_000,
                intervalMs: 250,
                observe: async () => (await control.observe()).flatMap(({ servers }) => servers),
                satisfied: (servers) =>
                    !servers.some(({ purpose, host, up }) => purpose === "api" && host !== "cp1" && up),
                describe: (servers) => JSON.stringify(servers),
            });
            await untilServedBy("cp2", "cp3");
            balancer.leaving.add("cp1");
            await control.setApi("cp1", "ready");
            await untilServedBy("cp1", "cp2", "cp3");
        } finally {
            balancer.leaving.clear();
        }
    });

    it("keeps no ingress connection open, except WebSockets", async () => {
        const where = { host: BALANCER, port: INGRESS_PORT, agent: false as const };
        const headers = await new Promise<IncomingHttpHeaders>((resolve, reject) => {
            dial({ ...where, headers: { Connection: "keep-alive" } }, (response) => resolve(response.resume().headers))
                .on("error", reject)
                .end();
        });
        assert.equal(headers.connection, "close");
        const echo = await new Promise<string>((resolve, reject) => {
            dial({ ...where, headers: { Connection: "Upgrade", Upgrade: "websocket" } })
                .on("upgrade", (_, socket) => {
                    socket.once("data", (data) => {
                        resolve(data.toString());
                        socket.destroy();
                    });
                    socket.write("hello");
                })
                .on("error", reject)
                .end();
        });
        assert.equal(echo, "hello");
    });

    it("replaces a client's own X-Forwarded-For", async () => {
        const forged = [[], [""], ["192.0.2.1"], ["192.0.2.1, 192.0.2.2"], ["192.0.2.1", "192.0.2.2, 192.0.2.3"]];
        for (const values of forged) {
            const request = { host: BALANCER, port: INGRESS_PORT, headers: { "x-forwarded-for": values } };
            const headers = await new Promise<IncomingHttpHeaders>((resolve, reject) => {
                dial(request, (response) => resolve(response.resume().headers))
                    .on("error", reject)
                    .end();
            });
            assert.match(String(headers["forwarded-for"]), /^127\.[\d.]+$/, JSON.stringify(values));
        }
    });

    it("takes a host out of rotation and back, and finds it by name", async () => {
        const control = balancer.control();
        const web = () =>
            new Promise<string>((resolve, reject) => {
                dial({ host: BALANCER, port: INGRESS_PORT, agent: false }, (response) => {
                    response.on("data", (name) => resolve(String(name)));
                })
                    .on("error", reject)
                    .end();
            });
        const hosts = async () => [...new Set(await Promise.all(Array.from({ length: 60 }, web)))].sort();
        await control.setIngress("cp2", "maint");
        const states = (await control.ingressServers("cp2")).map(({ backend, administrative }) => [
            backend,
            administrative,
        ]);
        assert.deepEqual(states.sort(), [
            ["secure", "maint"],
            ["web", "maint"],
        ]);
        assert.deepEqual(await hosts(), ["cp1", "cp3"]);
        await control.setIngress("cp2", "ready");
        assert.deepEqual(await hosts(), ["cp1", "cp2", "cp3"]);
        const [view] = await control.observe();
        assert.deepEqual([view?.unreachable, view?.servers.length], [undefined, 9]);
    });
});
