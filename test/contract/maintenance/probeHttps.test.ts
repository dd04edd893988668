import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { createPrivateKey, X509Certificate } from "node:crypto";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { constants } from "node:http2";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { rootCertificates, type TLSSocket } from "node:tls";
import { runVerdict } from "../../../maintenance/report/runVerdict";
import { type TestCa, testCa } from "../../fakes/testCertificates";
import { TYPESCRIPT } from "../../runner/typescript";
import { Operator } from "../../unit/maintenance/rolling/preflight/operator";
import { loopbackInventory } from "./probeCluster";
import { GENEROUS_LIMITS, ProbedCluster } from "./probedCluster";
import { startTlsServer, type TlsServer, TOMORROW } from "./probeTlsServer";

describe("quorate probe over TLS", function () {
    this.timeout(180_000);
    let ca: TestCa;
    let cluster: ProbedCluster;
    let web: TlsServer;

    before(() => void (ca = testCa()));
    beforeEach(async () => {
        cluster = await ProbedCluster.start(ca);
        web = await startTlsServer(ca.issue("shop.test", TOMORROW));
    });
    afterEach(() => Promise.all([cluster.stop(), web.close()]));

    function file(content: string | Buffer): string {
        writeFileSync(join(cluster.folder, "ca"), content);
        return join(cluster.folder, "ca");
    }
    const caFileOptions = () => ["--ca-file", file(ca.pem)];
    const shop = (url = web.url) => ["--ingress-url", url, "--ingress-host-header", "shop.test"];
    const brief = () => ["--no-api", "--rate", "16", "--duration", "1s", "--timeout", "20s", "--out", cluster.folder];
    const probe = (...args: string[]) => cluster.probe(...brief(), ...args);
    const countedTargets = () => cluster.report().targets.filter((target) => target.counted);
    async function serve(...args: Parameters<typeof startTlsServer>): Promise<void> {
        await web.close();
        web = await startTlsServer(...args);
    }

    it("shares the rate between HTTP/1.1 and HTTP/2, and names them in every result", async () => {
        const inventory = loopbackInventory({ web: web.port, api: cluster.api.port });
        writeFileSync(cluster.outputs, JSON.stringify({ inventory }));
        const seen = new Set<string>();
        web.handle = async (request, response) => {
            const { httpVersion, method, headers, socket } = request;
            const names = `${headers.host ?? headers[":authority"]} ${(socket as TLSSocket).servername}`;
            seen.add(`${httpVersion} ${method} ${names} ${await text(request)}`.trim());
            response.end();
        };
        const body = join(cluster.folder, "body");
        writeFileSync(body, "order");
        const posts = ["--method", "GET,POST", "--body-file", body];
        const { code, stdout, stderr } = await probe(...shop(`${web.url}?token=hunter2`), ...caFileOptions(), ...posts);
        assert.equal(code, 0, stdout + stderr);
        const names = ["new", "reused", "post-new", "post-reused"];
        assert.deepEqual(
            cluster.report().targets.map(({ name, protocol, ok }) => `${name} ${protocol} ${ok}`),
            [
                ...names.map((name) => `ingress/${name} HTTP/1.1 2`),
                ...names.map((name) => `ingress/h2-${name} HTTP/2 2`),
                "backend/cp1 HTTP/1.1 1",
            ],
        );
        assert.deepEqual(
            [...seen].sort(),
            ["1.1", "2.0"].flatMap((at) => [`${at} GET shop.test shop.test`, `${at} POST shop.test shop.test order`]),
        );
        const page = readFileSync(join(cluster.folder, "report.html"), "utf8");
        assert.match(stdout, /ingress\/h2-post-reused +HTTP\/2 /);
        assert.match(page, /ingress\/h2-new<\/th><td>HTTP\/2</);
        assert.match(
            runVerdict(cluster.report()),
            /0 of 16 requests failed \(GET, POST over HTTP\/1.1 and HTTP\/2\)\n/,
        );
        assert.doesNotMatch(stdout + page + JSON.stringify(cluster.report()), /hunter2/);
    });

    it("gives HTTP/1.1 the whole rate where HTTP/2 is not offered", async () => {
        await serve(ca.issue("shop.test", TOMORROW), { http2: false });
        assert.equal((await probe(...shop(), ...caFileOptions())).code, 0);
        assert.deepEqual(
            countedTargets().map(({ name, ok }) => `${name} ${ok}`),
            ["ingress/new 8", "ingress/reused 8"],
        );
    });

    it("counts resent streams apart from failures, and failures by protocol", async () => {
        const codes = [0, constants.NGHTTP2_REFUSED_STREAM, constants.NGHTTP2_INTERNAL_ERROR];
        web.handle = ({ stream }, response) => {
            // The first stream is the check before the measurement.
            const code = stream?.on("error", () => undefined) && codes.shift();
            if (code) stream.close(code);
            else response.end();
        };
        assert.equal((await probe(...shop(), ...caFileOptions())).code, 1);
        assert.match(
            runVerdict(cluster.report()),
            /; 0 over HTTP\/1.1, 1 over HTTP\/2; 1 refused HTTP\/2 stream resent\n/,
        );
    });

    it("measures several applications and WebSockets in one run", async () => {
        const others = ["--ingress-url", web.url.replace("https", "wss"), "--ingress-url", cluster.web.url];
        const { code, stdout } = await probe(...shop(), ...others, ...caFileOptions());
        assert.equal(code, 0, stdout);
        assert.deepEqual(
            countedTargets().map(({ name, ok }) => `${name} ${ok}`),
            [
                ...["new", "reused", "h2-new", "h2-reused"].map((name) => `ingress/${name} 2`),
                ...["ingress-2/websocket 20", "ingress-3/new 4", "ingress-3/reused 4"],
            ],
        );
        assert.match(stdout, /\ningress-2 is wss:\/\/shop.test\/\n/);
        assert.match(
            stdout,
            /\n20 WebSocket sessions: 0 closed cleanly, 0 reset, 0 went silent, 0 failed to reconnect\n/,
        );
    });

    it("refuses a ws URL that opens no WebSocket", async () => {
        const { code, stderr } = await probe("--ingress-url", cluster.web.url.replace("http", "ws"));
        assert.equal(code, 2);
        assert.match(stderr, /responds with HTTP 200, which does not open a WebSocket/);
    });

    it("only warns when the server is down", async () => {
        await web.close();
        const { code, stderr } = await probe(...shop(), ...caFileOptions());
        assert.equal(code, 1);
        assert.match(stderr, /ingress\/h2-new fails before the measurement starts: refused/);
    });

    it("verifies an address in the host option, without sending it as SNI", async () => {
        await serve(ca.issue("192.0.2.7", TOMORROW));
        const names = new Set();
        web.server.on("secureConnection", ({ servername }) => names.add(servername));
        const { code, stderr } = await probe(
            "--ingress-url",
            web.url,
            "--ingress-host-header",
            "192.0.2.7",
            ...caFileOptions(),
        );
        assert.deepEqual([code, [...names]], [0, [false]], stderr);
    });

    for (const variable of ["NODE_EXTRA_CA_CERTS", "NODE_TLS_REJECT_UNAUTHORIZED"]) {
        it(`obeys ${variable}, and exits without being killed`, async () => {
            const env = { ...process.env, [variable]: variable.endsWith("CERTS") ? file(ca.pem) : "0" };
            const main = [...TYPESCRIPT, join(__dirname, "../../../maintenance/cli/main.ts")];
            const urls = [...shop(), "--ingress-url", web.url.replace("https", "wss")];
            const args = ["probe", "--outputs", cluster.outputs, ...GENEROUS_LIMITS, ...brief(), ...urls];
            const child = spawn(process.execPath, [...main, ...args], { env, stdio: ["ignore", "ignore", "pipe"] });
            const [stderr, [code]] = await Promise.all([text(child.stderr), once(child, "exit")]);
            assert.equal(code, 0, stderr);
            assert.equal(countedTargets().length, 5);
        });
    }

    describe("with a bad certificate", () => {
        function selfSigned() {
            const make = "req -x509 -newkey ed25519 -nodes -keyout - -subj /CN=shop.test".split(" ");
            const pem = execFileSync("openssl", make, { encoding: "utf8", stdio: "pipe" });
            return { cert: pem, key: pem };
        }

        for (const [certificate, message] of [
            [() => testCa().issue("shop.test", TOMORROW), /is signed by an unknown CA .*--probe-ca-file/],
            [() => ca.issue("blog.test", TOMORROW), /is for another name .*DNS:blog.test.*--probe-ingress-host/],
            [() => ca.issue("shop.test", new Date("2020-01-01")), /has expired.*renew it/],
            [selfSigned, /is self-signed .*--probe-ca-file/],
        ] as const) {
            it(`stops before the first request: ${message.source}`, async () => {
                await serve(certificate());
                for (const scheme of ["https", "wss"]) {
                    const { code, stderr } = await probe(...shop(web.url.replace("https", scheme)), ...caFileOptions());
                    assert.equal(code, 2);
                    assert.match(stderr, message);
                    assert.doesNotMatch(stderr, /probing /);
                }
            });
        }

        it("warns in a dry run, and stops a run before its plan, under the run's own option", async () => {
            const operator = new Operator(undefined, {}, { probe: true });
            const reboot = `reboot w1 --yes --probe-ingress ${web.url} --probe-ingress-host shop.test`;
            const cause = /--probe-ingress: the certificate .* is signed by an unknown CA/;
            try {
                const dryRun = await operator.quorate(`${reboot} --dry-run`);
                assert.equal(dryRun.code, 0, dryRun.text);
                assert.match(dryRun.text, cause);
                const run = await operator.quorate(reboot);
                assert.deepEqual([run.code, run.text], [2, run.error]);
                assert.match(run.error, cause);
                const withCa = await operator.quorate(`${reboot} --dry-run --probe-ca-file ${file(ca.pem)}`);
                assert.doesNotMatch(withCa.text, /certificate/);
            } finally {
                operator.close();
            }
        });

        it("keeps measuring if only some handshakes get that certificate", async () => {
            web.server.setSecureContext(selfSigned());
            const good = ca.issue("shop.test", TOMORROW);
            web.server.once("connection", () => setImmediate(() => web.server.setSecureContext(good)));
            assert.equal((await probe(...shop(), ...caFileOptions())).code, 0);
        });

        it("trusts the server's own certificate as the CA file", async () => {
            for (const certificate of [selfSigned(), ca.issue("shop.test", TOMORROW)]) {
                await serve(certificate);
                const { code, stderr } = await probe(...shop(), "--ca-file", file(certificate.cert));
                assert.equal(code, 0, stderr);
            }
        });
    });

    describe("with a CA file", () => {
        for (const [what, content] of Object.entries({
            "CRLF and a byte order mark": () => `\uFEFF${ca.pem.replaceAll("\n", "\r\n")}`,
            "UTF-16": () => Buffer.from(`\uFEFF${ca.pem}`, "utf16le"),
            "an indented bundle with comments": () =>
                `# public\n${rootCertificates[0]}\n# ours\n${ca.pem}`.replace(/^/gm, "  "),
            DER: () => new X509Certificate(ca.pem).raw,
            "the key before the certificate": () => ca.key + ca.pem,
        })) {
            it(`reads ${what}`, async () => {
                const { code, stderr } = await probe(...shop(), "--ca-file", file(content()));
                assert.equal(code, 0, stderr);
            });
        }

        for (const [what, content, message] of [
            ["a key", () => ca.key, /contains a private key, not a certificate/],
            ["a DER key", () => createPrivateKey(ca.key).export({ format: "der", type: "pkcs8" }), /a private key/],
            ["half a certificate", () => ca.pem.slice(0, 200), /certificate 1 is truncated or damaged/],
            ["half a DER file", () => new X509Certificate(ca.pem).raw.subarray(0, 99), /no PEM or DER cert/],
            ["nothing", () => "", /contains no PEM or DER certificate/],
        ] as const) {
            it(`refuses ${what}, and quotes none of it`, async () => {
                const { code, stderr } = await probe(...shop(), "--ca-file", file(content()));
                assert.equal(code, 2);
                assert.match(stderr, message);
                assert.doesNotMatch(stderr, /[\w+]{40}/);
            });
        }
    });
});
