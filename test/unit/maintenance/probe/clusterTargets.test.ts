import assert from "node:assert/strict";
import { answeringPod } from "../../../../maintenance/probe/toSample";
import { applicationsOf, firstRoute } from "../../../../maintenance/probe/applications";
import { apiTargets, ingressTargets, readinessTargets } from "../../../../maintenance/probe/clusterTargets";
import { failureClass } from "../../../../maintenance/probe/failureClass";
import { servedStatuses, SUCCESS } from "../../../../maintenance/probe/servedStatuses";
import { sampleInventory } from "../../../fakes/sampleCluster";

const PLAN = {
    ingressUrl: "http://10.89.0.10/path?a=b",
    ingressHost: undefined,
    ingressServed: SUCCESS,
    ingressRate: 100,
    apiRate: 8,
    backendRate: 2,
};
const INVENTORY = sampleInventory();

describe("the prober's targets", () => {
    it("include the ingress on new and keep-alive connections, at half the rate each", () => {
        const counted = ingressTargets(INVENTORY, PLAN).filter((target) => target.counted);
        assert.deepEqual(
            counted.map(({ name, rate, channels, endpoint }) => [name, rate, channels > 1, endpoint.path]),
            [
                ["ingress/new", 50, false, "/path?a=b"],
                ["ingress/reused", 50, true, "/path?a=b"],
            ],
        );
    });

    it("include each ingress server once, with the same application, uncounted", () => {
        const direct = ingressTargets(INVENTORY, PLAN).filter((target) => !target.counted);
        assert.deepEqual(
            direct.map(({ name, rate, endpoint }) => [name, rate, endpoint.host, endpoint.port, endpoint.headers.host]),
            ["cp1", "cp2", "cp3"].map((name, index) => [
                `backend/${name}`,
                2,
                `10.89.0.2${index + 1}`,
                80,
                "10.89.0.10",
            ]),
        );
    });

    it("use the application's Host header and certificate name", () => {
        const plan = { ...PLAN, ingressUrl: "https://10.89.0.10:8443/", ingressHost: "shop.example:8443" };
        const [first] = ingressTargets(INVENTORY, plan);
        assert.deepEqual(first?.endpoint, {
            secure: true,
            host: "10.89.0.10",
            port: 8443,
            path: "/",
            headers: { host: "shop.example:8443" },
            servername: "shop.example",
        });
    });

    it("exclude servers that expect a PROXY header", () => {
        const inventory = structuredClone(INVENTORY);
        for (const backend of inventory.loadBalancers.flatMap(({ backends }) => backends)) backend.proxyProtocol = true;
        assert.deepEqual(
            ingressTargets(inventory, PLAN).map(({ name }) => name),
            ["ingress/new", "ingress/reused"],
        );
    });

    it("exclude all servers if no frontend listens on the port", () => {
        const targets = ingressTargets(INVENTORY, { ...PLAN, ingressUrl: "http://10.89.0.10:8080/" });
        assert.deepEqual(
            targets.map(({ name }) => name),
            ["ingress/new", "ingress/reused"],
        );
    });

    for (const text of ["10.89.0.10", "ftp://10.89.0.10/", "shop.test/?token=s3cret", ""]) {
        it(`are refused for the URL "${text}", which the error does not quote`, () => {
            assert.throws(
                () => ingressTargets(INVENTORY, { ...PLAN, ingressUrl: text }),
                /--ingress-url: is not a valid URL/,
            );
        });
    }

    it("include API reads, writes and a watch through the endpoint, and each server's /readyz", () => {
        const names = apiTargets(PLAN).map(({ name, rate }) => [name, rate]);
        assert.deepEqual(names, [
            ["api-read/new", 2],
            ["api-read/reused", 2],
            ["api-write/new", 2],
            ["api-write/reused", 2],
            ["api-watch", 0],
        ]);
        assert.ok(apiTargets(PLAN).every(({ counted }) => counted));
        assert.deepEqual(
            readinessTargets(INVENTORY, PLAN).map(({ name, counted, endpoint }) => [name, counted, endpoint.port]),
            ["cp1", "cp2", "cp3"].map((name) => [`readyz/${name}`, false, 6443]),
        );
        assert.deepEqual(readinessTargets(INVENTORY, { ...PLAN, apiRate: 0 }), []);
    });
});

describe("repeated URLs and host names", () => {
    for (const [urls, hosts, pairs] of [
        [["a", "b"], ["x", "y"], "a@x b@y"],
        [["a", "b"], "x", "a@x b@x"],
        ["a", ["x", "y"], "a@x a@y"],
        [["a", "b"], ["", "y"], "a@- b@y"],
        [["a", "a"], undefined, "a@-"],
        [undefined, "x", ""],
    ] as const) {
        it(`are paired as "${pairs}"`, () =>
            assert.equal(
                applicationsOf(urls, hosts)
                    .map(({ url, host = "-" }) => `${url}@${host}`)
                    .join(" "),
                pairs,
            ));
    }

    it("give a run's ingress check the first HTTP route", () => {
        const route = firstRoute(["wss://a/chat", "https://a/cart?token=x"], ["chat.test", "shop.test:8443"]);
        assert.deepEqual(route, { host: "shop.test", path: "/cart" });
    });
});

describe("the responding pod", () => {
    for (const [what, headers, body, pod] of [
        ["in whoami's format", {}, "Hostname: web-7d9f-x2\nIP: 127.0.0.1\n", "web-7d9f-x2"],
        ["in JSON", {}, '{"version":"1","pod":"web-0"}', "web-0"],
        ["in a header", { "x-pod-name": "web-1" }, "hello", "web-1"],
        ["not at all", {}, "hello", null],
    ] as const) {
        it(`is read ${what}`, () => assert.equal(answeringPod(headers, body), pod));
    }
});

describe("the status codes that count as success", () => {
    it("are 2xx by default, and no redirect or authentication challenge", () => {
        const statuses = [199, 200, 204, 299, 301, 308, 401, 404, 503];
        assert.deepEqual(
            statuses.filter((status) => SUCCESS.has(status)),
            [200, 204, 299],
        );
    });

    it("are exactly those that are listed", () => {
        const served = servedStatuses("308, 4xx");
        assert.deepEqual(
            [200, 301, 308, 401, 499].filter((status) => served.has(status)),
            [308, 401, 499],
        );
    });

    for (const text of ["", "2xx,", "600", "20", "ok"]) {
        it(`are refused as "${text}"`, () => assert.throws(() => servedStatuses(text), /is not an HTTP status; use/));
    }
});

describe("the class of a failure", () => {
    for (const [code, expected] of [
        ["ECONNREFUSED", "refused"],
        ["ECONNRESET", "reset"],
        ["EPIPE", "reset"],
        ["EHOSTUNREACH", "unreachable"],
        ["ENOTFOUND", "names"],
        ["EAI_AGAIN", "names"],
        ["EADDRNOTAVAIL", "local"],
        ["HPE_INVALID_CONSTANT", "protocol"],
        ["CERT_HAS_EXPIRED", "tls"],
        ["ERR_TLS_CERT_ALTNAME_INVALID", "tls"],
        ["ENOVEL", "other"],
    ] as const) {
        it(`is ${expected} for ${code}`, () =>
            assert.equal(failureClass(Object.assign(new Error(), { code })), expected));
    }

    it("is other for a value that is not an error", () => assert.equal(failureClass(undefined), "other"));
});
