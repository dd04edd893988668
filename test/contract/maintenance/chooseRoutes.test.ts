import assert from "node:assert/strict";
import { createServer } from "node:http";
import { openCaller } from "../../../maintenance/probe/caller";
import { routeTarget } from "../../../maintenance/probe/routes/routeChoice";
import { unwatched } from "../../../maintenance/probe/stallWatch";
import { testCa } from "../../fakes/testCertificates";
import { ProbedCluster } from "./probedCluster";
import { RoutedApplications } from "./routedApplications";

describe("the choice of routes", () => {
    let ca, cluster, applications;
    before(() => void (ca = testCa()));
    beforeEach(async () => {
        cluster = await ProbedCluster.start(ca);
        applications = new RoutedApplications(cluster);
    });
    afterEach(() => cluster.stop());

    const statuses = ({ routes }) => Object.fromEntries(routes.map(({ workload, status }) => [workload, status]));
    const redirectTo =
        (location) =>
        ({ response }) =>
            void response.writeHead(302, { location }).end();

    it("takes the routes at which the application itself responds steadily, and says why it leaves out the others", async () => {
        let count = 0;
        applications.add("shop", 200, { path: "/cart(/|$)(.*)", probe: "/cart/ready" });
        applications.add("login", 401);
        applications.add("sso", redirectTo("https://id.example.org/"));
        const login = ({ request, response }) => void response.writeHead(request.url === "/" ? 302 : 204).end();
        applications.add("wiki", login, { probe: "/ready" });
        applications.add("alias", 200, { namespace: "shop", workload: "shop" });
        applications.add("broken", 503);
        applications.add("flaky", ({ response }) => void response.writeHead(++count === 4 ? 502 : 200).end());
        applications.add("unserved", 404);
        applications.add("external", 200, { type: "ExternalName" });
        const choice = await applications.choose();
        assert.deepEqual(statuses(choice), { "StatefulSet shop/shop": 200, "StatefulSet wiki/wiki": 204 });
        assert.deepEqual(
            choice.routes.map(({ path }) => path),
            ["/cart/ready", "/ready"],
        );
        assert.match(
            choice.unmeasured.join(),
            /login \(HTTP 401, .*sso \(HTTP 302, .*broken \(HTTP 503\).*flaky \(HTTP 200, then HTTP 502\).*unserved \(HTTP 404, /,
        );
        for (const { method, headers } of applications.requests) {
            assert.match(`${method} ${headers["user-agent"]}`, /^GET quorate\/\d/);
            assert.notEqual(headers.host, "external.example.org");
        }
    });

    it("counts an application as not measured if none of its routes can be tried", async () => {
        applications.add("shop", 200);
        applications.add("api", 200, { path: "/v[0-9]+/orders" });
        applications.add("external", 200, { type: "ExternalName" });
        assert.deepEqual((await applications.choose()).unmeasured, ["1 more Service with a route"]);
    });

    it("requests no path that may start work", async () => {
        applications.add("billing", 200, { path: "/jobs/send-invoices", probe: "/healthz" });
        applications.add("secret", 200, { path: "/api", probe: "/api/ready?token=x" });
        const { routes, unmeasured } = await applications.choose();
        assert.deepEqual([routes, applications.requests], [[], []]);
        assert.match(unmeasured[0], /billing \(its route covers neither \/ nor the path of its readiness probe\)/);
    });

    it("sends no request to an application that is scaled to zero", async () => {
        applications.add("idle", 200);
        applications.lists.pods.pop();
        assert.deepEqual((await applications.choose()).unmeasured, ["Service idle/idle (no ready pod)"]);
        assert.deepEqual(applications.requests, []);
    });

    it("keeps an earlier attempt's route to a readiness probe", async () => {
        applications.add("shop", 200, { path: "/cart", probe: "/cart/ready" });
        const earlier = await applications.choose();
        applications.responses["shop.example.org"] = 502;
        assert.equal((await applications.choose({ named: [], earlier })).routes[0].path, "/cart/ready");
    });

    it("takes the route of an HTTPRoute", async () => {
        applications.service("shop");
        const spec = { hostnames: ["*.example.org"], rules: [{ backendRefs: [{ name: "shop" }] }] };
        applications.lists.httproutes.push({ metadata: { namespace: "shop" }, spec });
        applications.responses["any.example.org"] = 200;
        assert.deepEqual(statuses(await applications.choose()), { "StatefulSet shop/shop": 200 });
    });

    it("does not mistake a load balancer's default backend for an application", async () => {
        applications.add("shop", 200);
        cluster.web.handler = ({ response }) => void response.end(`${Math.random()}`);
        assert.deepEqual((await applications.choose()).routes, []);
    });

    for (const status of [200, 404])
        it(`does not mistake the /healthz of a default backend with HTTP ${status} for an application's`, async () => {
            applications.add("shop", 200, { probe: "/healthz" });
            const paths = new Set();
            cluster.web.handler = ({ request: { url }, response }) => {
                paths.add(url);
                response.writeHead(url === "/" ? status : 200).end(url);
            };
            assert.deepEqual([(await applications.choose()).routes, paths.has("/healthz")], [[], status === 404]);
        });

    for (const body of [() => "welcome", () => `${Math.random()}`])
        it(`does not mistake a catch-all route for an Ingress of another class: ${body}`, async () => {
            applications.add("other", 200);
            applications.add("shop", 200);
            applications.service("all");
            const defaultBackend = { service: { name: "all" } };
            applications.lists.ingresses.push({ metadata: { namespace: "all" }, spec: { defaultBackend } });
            cluster.web.handler = ({ request, response }) => {
                if (request.headers.host === "shop.example.org") response.setHeader("set-cookie", "cart=1");
                response.end(body());
            };
            const measured = Object.keys(statuses(await applications.choose()));
            assert.deepEqual(measured.sort(), ["StatefulSet all/all", "StatefulSet shop/shop"]);
        });

    it("takes ten of thousands, from different namespaces, with few requests", async () => {
        for (let index = 0; index < 3000; index++)
            applications.add(`app${index}`, index % 3 ? 200 : 503, { namespace: `team${Math.floor(index / 100)}` });
        const { routes, unmeasured } = await applications.choose();
        assert.equal(new Set(routes.map(({ service }) => service.split("/")[0])).size, 10);
        assert.match(unmeasured.at(-1), /^29\d\d more Services with a route$/);
        assert.ok(applications.requests.length < 300, `${applications.requests.length} requests`);
    });

    it("gives up on thousands of broken routes", async () => {
        for (let index = 0; index < 3000; index++) applications.add(`app${index}`, 503);
        assert.deepEqual((await applications.choose()).routes, []);
        assert.ok(applications.requests.length <= 1004, `${applications.requests.length} requests`);
    });

    it("reports what it may not list", async () => {
        delete applications.lists.ingresses;
        assert.match((await applications.choose()).unmeasured[0], /^Ingresses, which cannot be listed/);
    });

    it("keeps an earlier attempt's route that has broken, but not one that was deleted", async () => {
        ["shop", "blog"].forEach((name) => applications.add(name, 200));
        const earlier = await applications.choose();
        applications.responses["shop.example.org"] = 502;
        applications.lists.ingresses.pop();
        assert.deepEqual(statuses(await applications.choose({ named: [], earlier })), { "StatefulSet shop/shop": 200 });
    });

    it("is replaced by the operator's URLs, whose Services it finds without a request", async () => {
        applications.add("shop", 200);
        const named = [{ url: "http://127.0.0.1/cart", host: "shop.example.org" }, { url: "http://other.test/" }];
        const { routes, behindUrls } = await applications.choose({ named });
        assert.deepEqual(
            [routes, behindUrls.map((each) => each?.service), applications.requests],
            [[], ["shop/shop", undefined], []],
        );
    });

    it("takes a NodePort in a cluster without an Ingress, and repeats a request only for a node that the run has taken", async () => {
        const addresses = ["127.0.0.2", "127.0.0.3"];
        const resetting = new Set();
        const servers = addresses.map((address) =>
            createServer((_, response) => (resetting.has(address) ? response.destroy() : response.end())),
        );
        const listen = (index, port) =>
            new Promise((resolve) => servers[index].listen(port, addresses[index], resolve));
        await listen(0, 0);
        const nodePort = servers[0].address().port;
        await listen(1, nodePort);
        try {
            applications.service("web", { type: "NodePort", ports: [{ port: 80, nodePort }] });
            applications.service("db", { type: "NodePort", ports: [{ port: 5432, nodePort }] });
            const hosts = addresses.map((address) => ({ role: "worker", address }));
            const choice = await applications.choose(undefined, (inventory) => ({ ...inventory, hosts }));
            assert.deepEqual(statuses(choice), { "StatefulSet web/web": 200 });
            const target = routeTarget(choice.routes[0], 0);
            const caller = openCaller(target, false, unwatched, (address) => address === addresses[1]);
            const get = async () => (await caller.call({ method: "GET", ...target.endpoint }, 0, 5000)).status;
            assert.equal(await get(), 200);
            resetting.add(addresses[0]);
            assert.deepEqual([await get(), await get()], [null, 200]);
            resetting.clear();
            servers[1].close();
            assert.equal(await get(), 200);
            servers[0].close();
            assert.equal(await get(), null);
        } finally {
            servers.forEach((server) => server.close());
        }
    });

    it("takes NodePorts through a frontend that chooses its backend by the host name", async () => {
        const hostHeaders = { web: "*", shop: "shop.example.org", other: undefined };
        const backends = Object.entries(hostHeaders).map(([name, hostHeader], index) => {
            const nodePort = 30080 + index;
            applications.service(name, { type: "NodePort", ports: [{ port: 80, nodePort }] });
            return { name, purpose: "ingress", protocol: "http", hostHeader, servers: [{ port: nodePort }] };
        });
        cluster.web.handler = ({ response }) => void response.end();
        const shared = (inventory) => {
            const { port } = inventory.loadBalancers[0].frontends.find(({ name }) => !name.includes("api"));
            const frontends = backends.map(({ name }) => ({ name, port, backend: name }));
            return { ...inventory, hosts: [], loadBalancers: [{ frontends, backends }] };
        };
        const earlier = await applications.choose(undefined, shared);
        assert.deepEqual(
            earlier.routes.map(({ service, hostHeader }) => [service, hostHeader]),
            [
                ["web/web", undefined],
                ["shop/shop", "shop.example.org"],
            ],
        );
        cluster.web.handler = ({ response }) => void response.writeHead(503).end();
        assert.deepEqual((await applications.choose({ named: [], earlier }, shared)).routes, earlier.routes);
    });

    it("is also made by `quorate probe`", async () => {
        applications.add("login", 200);
        const { code, stdout } = await cluster.probe("--duration", "2s");
        assert.equal(code, 0, stdout);
        assert.match(
            stdout,
            /StatefulSet login\/login at http:\/\/login.example.org\/: 0 of 2 failed\n[^]*: within budget/,
        );
    });
});
