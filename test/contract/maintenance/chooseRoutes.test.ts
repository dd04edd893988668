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

    it("takes the routes that respond steadily, with their normal status, and says why it leaves out the others", async () => {
        let count = 0;
        applications.add("shop", 200, { path: "/cart(/|$)(.*)", probe: "/cart/ready" });
        applications.add("login", 401);
        applications.add("sso", redirectTo("https://id.example.org/"));
        applications.add("api", ({ response }) => void response.writeHead(404).end("{}"));
        applications.add("alias", 200, { namespace: "shop", workload: "shop" });
        applications.add("broken", 503);
        applications.add("flaky", ({ response }) => void response.writeHead(++count === 4 ? 502 : 200).end());
        applications.add("secure", redirectTo("https://secure.example.org/"));
        applications.add("unserved", 404);
        applications.add("external", 200, { type: "ExternalName" });
        const choice = await applications.choose();
        assert.deepEqual(statuses(choice), {
            "StatefulSet shop/shop": 200,
            "StatefulSet login/login": 401,
            "StatefulSet sso/sso": 302,
            "StatefulSet api/api": 404,
        });
        assert.equal(choice.routes[0].path, "/cart/ready");
        assert.match(
            choice.unmeasured.join(),
            /broken \(HTTP 503\).*flaky \(HTTP 200, then HTTP 502\).*secure \(only a redirect to HTTPS\).*unserved \(HTTP 404, /,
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

    it("takes ten of thousands, from different namespaces, with few requests", async () => {
        for (let index = 0; index < 3000; index++)
            applications.add(`app${index}`, index % 3 ? 200 : 503, { namespace: `team${Math.floor(index / 100)}` });
        const { routes, unmeasured } = await applications.choose();
        assert.equal(new Set(routes.map(({ namespaces }) => namespaces[0])).size, 10);
        assert.match(unmeasured.at(-1), /^29\d\d more Services with a route$/);
        assert.ok(applications.requests.length < 300, `${applications.requests.length} requests`);
    });

    it("gives up on thousands of broken routes", async () => {
        for (let index = 0; index < 3000; index++) applications.add(`app${index}`, 503);
        assert.deepEqual((await applications.choose()).routes, []);
        assert.ok(applications.requests.length <= 1002, `${applications.requests.length} requests`);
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

    it("is replaced by the operator's URLs, whose namespaces it finds without a request", async () => {
        applications.add("shop", 200);
        const named = [{ url: "http://127.0.0.1/cart", host: "shop.example.org" }, { url: "http://other.test/" }];
        const { routes, namespacesOfUrls } = await applications.choose({ named });
        assert.deepEqual([routes, namespacesOfUrls, applications.requests], [[], [["shop"], []], []]);
    });

    it("takes a NodePort in a cluster without an Ingress, and measures it at any node that is up", async () => {
        const addresses = ["127.0.0.2", "127.0.0.3"];
        const servers = addresses.map(() => createServer((_, response) => response.end()));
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
            const caller = openCaller(target, false, unwatched);
            const get = async () => (await caller.call({ method: "GET", ...target.endpoint }, 0, 5000)).status;
            servers[0].close();
            assert.equal(await get(), 200);
            servers[1].close();
            assert.equal(await get(), null);
        } finally {
            servers.forEach((server) => server.close());
        }
    });

    it("is also made by `quorate probe`", async () => {
        applications.add("login", 401);
        const { code, stdout } = await cluster.probe("--duration", "2s");
        assert.equal(code, 0, stdout);
        assert.match(
            stdout,
            /StatefulSet login\/login at http:\/\/login.example.org\/: 0 of 2 failed\n.*: within budget/,
        );
    });
});
