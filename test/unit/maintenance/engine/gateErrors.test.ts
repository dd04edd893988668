import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { serverReaders } from "../../../../maintenance/adapters/gates/alertServer";
import { ApiError } from "../../../../maintenance/ports/apiErrors";
import { gates as gateCheck } from "../../../../maintenance/rolling/preflight/gates";
import { refuseProblems } from "../../../../maintenance/rolling/preflight/preflight";
import { Duration } from "../../../../model/duration";

const TIMEOUT = Duration.seconds(20);
const NEEDS_TLS = "Client sent an HTTP request to an HTTPS server.";

const readServer = async (api, server, path) => (await serverReaders(api, server, TIMEOUT))[0](path);

describe("a gate that cannot be evaluated", () => {
    const server = createServer(({ url, socket }, response) =>
        url === "/reset" ? socket.destroy() : response.writeHead(Number(url.slice(1))).end(NEEDS_TLS),
    );
    before(() => once(server.listen(0, "127.0.0.1"), "listening"));
    after(() => void server.close());
    const read = (scheme, path, keys = {}) =>
        readServer(undefined, { url: `${scheme}://127.0.0.1:${server.address().port}`, ...keys }, path);

    for (const [scheme, path, hint] of [
        ["http", "/401", /HTTP 401; set `bearerTokenFile` or `basicAuthFile`/],
        ["http", "/404", /HTTP 404; .*`url`/],
        ["http", "/302", /HTTP 302; .*redirect/],
        ["http", "/400", /start `url` with https:/],
        ["http", "/reset", /start `url` with https:/],
        ["https", "/200", /^Error: the TLS handshake failed: [a-z ]+; .*start `url` with http:/],
    ])
        it(`has a hint for ${path} over ${scheme}`, () => assert.rejects(read(scheme, path), hint));

    it("names the key whose credentials are rejected", () =>
        assert.rejects(
            read("http", "/403", { basicAuthFile: __filename }),
            /check the credentials in `basicAuthFile`/,
        ));

    for (const [code, reason, hint] of [
        [400, NEEDS_TLS, /NAMESPACE\/https:NAME:PORT/],
        [401, "Unauthorized", /use `url` with/],
        [403, "forbidden", /services\/proxy/],
        [404, "not found", /prefix in `service`/],
        [503, "http: server gave HTTP response to HTTPS client", /remove https: from `service`/],
    ])
        it(`has a hint for ${code} from a Service`, () => {
            const api = new Proxy({}, { get: () => () => Promise.reject(new ApiError(code, reason, [])) });
            return assert.rejects(readServer(api, { service: "monitoring/prometheus:9090" }, "/"), hint);
        });

    const pod = (name) => ({ targetRef: { kind: "Pod", name } });
    const OBJECTS = [
        [/services\/prometheus:9090\/proxy/, "through the Service"],
        [/services\/prometheus$/, { spec: { ports: [{ port: 9090 }] } }],
        [/endpointslices$/, { metadata: {}, items: [{ ports: [{ port: 9090 }], endpoints: [pod("a"), pod("b")] }] }],
    ];
    for (const [lacking, allowed] of Object.entries({ "pods/proxy": 3, endpointslices: 2, services: 1 }))
        it(`is evaluated through the Service, with a warning, without the permission for ${lacking}`, async () => {
            const read = async ({ path }) => {
                const found = OBJECTS.slice(0, allowed).find(([pattern]) => pattern.test(path));
                if (found === undefined) throw new ApiError(403, "forbidden", []);
                return Buffer.from(JSON.stringify(found[1]));
            };
            const [api, warnings] = [{ call: read }, []];
            const server = { service: "monitoring/prometheus:9090" };
            const [first] = await serverReaders(api, server, TIMEOUT, (line) => warnings.push(line));
            assert.equal(await first("/"), '"through the Service"');
            assert.match(warnings.join(), /only one replica of monitoring\/prometheus:9090; allow/);
        });

    it("gets its own line among several", async () => {
        const gates = () =>
            ["a", "b"].map((name) => ({ name, isPerNode: false, blockers: () => read("http", "/500") }));
        const plan = { steps: [{ role: "worker", hosts: ["w1"] }] };
        const findings = await gateCheck.evaluate({ action: { gates }, plan });
        assert.throws(() => refuseProblems("reboot", findings), {
            message: /^reboot refused:\n {2}gate a .*\n {2}gate b .*--ignore-gate a,b`\nnothing was changed; /,
        });
    });
});
