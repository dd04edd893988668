import assert from "node:assert/strict";
import type { V1Ingress } from "@kubernetes/client-node";
import { whyIngressInconclusive, ingressCheck } from "../../../../../maintenance/adapters/proofs/ingressCheck";
import { drainSettings } from "../../../../../maintenance/rolling/draining";
import { FakeRemote } from "../../../../fakes/fakeRemote";
import { inventoryWithHook, sampleInventory } from "../../../../fakes/sampleCluster";
import { testCa } from "../../../../fakes/testCertificates";
import { apiWith, LOCAL_SHELL, Proxies, NO_RESPONSE, probedAt, type Routes } from "./ingressProxies";

/** An ingress controller that has loaded no routes yet (TRAPS 63). */
const EMPTY: Routes = () => 404;

const LOADED: Routes = (_, path) => (path === "/api" ? 200 : 404);

const ingress = (host: string | undefined, ...paths: string[]): V1Ingress => ({
    spec: {
        rules: [
            {
                ...(host === undefined ? {} : { host }),
                http: {
                    paths: paths.map((path) => ({
                        path,
                        pathType: "Prefix",
                        backend: { service: { name: probedAt(path) } },
                    })),
                },
            },
        ],
    },
});

describe("the ingress check of a host, without a given route @slow", () => {
    const proxies: Proxies[] = [];
    const startProxies = (...given: ConstructorParameters<typeof Proxies>) => {
        const started = new Proxies(...given);
        proxies.push(started);
        return started;
    };
    afterEach(() => proxies.splice(0).forEach((started) => started.stop()));

    const WEB = [ingress("web.test", "/", "/api")];

    it("does not pass for a controller without routes just because both hosts return 404 (TRAPS 63)", async () => {
        const { passed, seen } = await startProxies({ cp1: LOADED, cp2: EMPTY }).verify(WEB);
        assert.equal(passed, false);
        assert.match(
            seen,
            /^http:\/\/web\.test\/api through 127\.0\.0\.1:\d+ returns 404, through 127\.0\.0\.1:\d+ 200$/,
        );
    });

    it("takes a 429 of either host as the route's rate limit", async () => {
        const limited: Routes = (_, path) => (path === "/api" ? 429 : 404);
        assert.ok((await startProxies({ cp1: LOADED, cp2: limited }).verify(WEB)).passed);
        assert.ok((await startProxies({ cp1: limited, cp2: LOADED }).verify(WEB)).passed);
        assert.ok(!(await startProxies({ cp1: limited, cp2: EMPTY }).verify(WEB)).passed);
    });

    it("reports each port that fails, so that a dead one does not hide another", async () => {
        const backendOf = async (cp1: Routes, cp2: Routes) =>
            (await startProxies({ cp1, cp2 }).inventory()).loadBalancers[0].backends[0];
        const unresponsive = () => NO_RESPONSE;
        const backends = [
            await backendOf(unresponsive, unresponsive),
            await backendOf(LOADED, LOADED),
            await backendOf(LOADED, EMPTY),
        ];
        const inventory = {
            ...sampleInventory(),
            loadBalancers: [{ ...sampleInventory().loadBalancers[0], backends }],
        };
        const { passed, failures } = await ingressCheck(LOCAL_SHELL, { inventory, api: apiWith(WEB) }, "cp2");
        const [dead, , unloaded] = backends.map(({ servers }) => `127.0.0.1:${servers[1].port}`);
        assert.deepEqual([passed, Object.keys(failures)], [false, [dead, unloaded]]);
        assert.match(failures[unloaded], /returns 404/);
    });

    it("passes for a controller with the same routes that responds 20 times in a row", async () => {
        const pair = startProxies({ cp1: LOADED, cp2: LOADED });
        const result = await pair.verify(WEB);
        assert.deepEqual(result, { passed: true, seen: "http://web.test/api responded 20 times in a row" });
        assert.deepEqual(
            pair.requests.filter((line) => line.startsWith("cp2")),
            Array<string>(20).fill("cp2 /api"),
        );
    });

    describe("with --probe-ingress", () => {
        const { route } = drainSettings({ probeIngress: "http://127.0.0.1/api?token=x", probeIngressHost: "web.test" });

        it("compares that route, too", async () => {
            const { seen } = await startProxies({ cp1: LOADED, cp2: EMPTY }).verify([], route);
            assert.match(seen, /^http:\/\/web\.test\/api through .* returns 404/);
        });

        it("verifies an application that serves every host name, as behind a NodePort", async () => {
            const pair = startProxies({ cp1: () => 200, cp2: () => 200 });
            assert.deepEqual(
                [await pair.whyInconclusive([], route), (await pair.verify([], route)).whyInconclusive],
                [undefined, undefined],
            );
        });

        it("only warns if these ports do not serve that URL", async () => {
            const pair = startProxies({ cp1: EMPTY, cp2: EMPTY });
            assert.match(await pair.whyInconclusive([], route), /cannot verify/);
            assert.equal((await pair.verify([], route)).passed, true);
        });
    });

    it("requests no path but / and a readiness probe's, because any other may start work", async () => {
        const paths = [
            { path: "/jobs/send-invoices", backend: { service: { name: probedAt("/healthz") } } },
            { path: "/ap", backend: { service: { name: probedAt("/api") } } },
            { path: "/bucket", backend: { resource: { name: "files" } } },
            { path: "/shop(/|$)(.*)", backend: { service: { name: probedAt("/shop/ready") } } },
        ];
        const pair = startProxies({ cp1: EMPTY, cp2: EMPTY });
        await pair.verify([{ spec: { rules: [{ host: "web.test", http: { paths } }] } }]);
        assert.deepEqual(new Set(pair.requests.map((line) => line.slice(4))), new Set(["/", "/shop/ready"]));
    });

    it("fails if one response of twenty differs", async () => {
        let responseCount = 0;
        const failsAtTwentieth: Routes = (_, path) => ((responseCount += 1) === 20 ? 404 : LOADED("", path));
        assert.equal((await startProxies({ cp1: LOADED, cp2: failsAtTwentieth }).verify(WEB)).passed, false);
    });

    it("tries other Ingresses, by their hosts, if the first ones belong to another controller", async () => {
        const routes: Routes = (host) => (host === "second.test" || host === "any.wild.test" ? 302 : 404);
        const others = [ingress("first.test", "/api(/|$)(.*)", "/users/[0-9]{2}"), ingress("second.test", "/")];
        const { passed, seen } = await startProxies({ cp1: routes, cp2: EMPTY }).verify(others);
        assert.equal(passed, false);
        assert.match(seen, /^http:\/\/second\.test\/ through/);
        const wild = await startProxies({ cp1: routes, cp2: EMPTY }).verify([ingress("*.wild.test", "/")]);
        assert.match(wild.seen, /^http:\/\/any\.wild\.test\/ through/);
    });

    it("tries the first path of each Ingress before further ones, at most 20, each once", async () => {
        const pair = startProxies({ cp1: EMPTY, cp2: EMPTY });
        const many = Array.from({ length: 15 }, (_, index) => ingress("same.test", `/a${index}`, `/b${index}`));
        await pair.verify([...many, ...many]);
        const requested = pair.requests
            .filter((line) => line.startsWith("cp1"))
            .map((line) => line.slice("cp1 ".length));
        const expectedPaths = [
            ...Array.from({ length: 15 }, (_, index) => `/a${index}`),
            "/b0",
            "/b1",
            "/b2",
            "/b3",
            "/b4",
        ];
        assert.deepEqual(requested, ["/", ...expectedPaths]);
    });

    it("distinguishes routes without a host from the default 404", async () => {
        const { passed, seen } = await startProxies({ cp1: LOADED, cp2: EMPTY }).verify([ingress(undefined, "/api")]);
        assert.equal(passed, false);
        assert.match(seen, /\/api through .* returns 404/);
    });

    it("does not mistake a catch-all redirect for a route", async () => {
        const redirected: Routes = () => 308;
        const { passed, seen } = await startProxies({ cp1: redirected, cp2: redirected }).verify(WEB);
        assert.ok(passed);
        assert.match(seen, /but no route/);
    });

    it("checks the default response if it is not 404, and does not mistake an application's 404 for a route", async () => {
        const catchAll: Routes = (host) => (host === "web.test" ? 404 : 200);
        const { passed, seen } = await startProxies({ cp1: catchAll, cp2: EMPTY }).verify(WEB);
        assert.equal(passed, false);
        assert.match(seen, /^http:\/\/nobody\.quorate\.invalid\/ through .* returns 404, through .* 200$/);
        const same = await startProxies({ cp1: catchAll, cp2: catchAll }).verify(WEB);
        assert.ok(same.passed);
        assert.notEqual(same.whyInconclusive, undefined);
    });

    it("does not mistake the rejection of an invalid path for a route", async () => {
        const strict: Routes = (_, path) => (path.includes("|") ? 400 : LOADED("", path));
        const { seen } = await startProxies({ cp1: strict, cp2: strict }).verify([
            ingress("web.test", "/api(/|$)", "/api"),
        ]);
        assert.match(seen, /^http:\/\/web\.test\/api responded/);
    });

    it("requires a status below 400 while the other host is unreachable", async () => {
        const unresponsive: Routes = () => NO_RESPONSE;
        const booted = await startProxies({ cp1: unresponsive, cp2: EMPTY }).verify(WEB);
        assert.deepEqual([booted.passed, /returns 404$/.test(booted.seen)], [false, true]);
        assert.equal((await startProxies({ cp1: unresponsive, cp2: () => 200 }).verify(WEB)).passed, true);
    });

    it("is inconclusive if the only route is too slow through the other host", async () => {
        const slow: Routes = (host) => (host === "web.test" ? NO_RESPONSE : 404);
        const { passed, whyInconclusive } = await startProxies({ cp1: slow, cp2: slow }).verify([
            ingress("web.test", "/events"),
        ]);
        assert.ok(passed && whyInconclusive);
    }).timeout(30_000);

    it("is inconclusive if no route differs from the default response", async () => {
        for (const ingresses of [[], [ingress("other-class.test", "/")]]) {
            const { passed, seen, whyInconclusive } = await startProxies({ cp1: EMPTY, cp2: EMPTY }).verify(ingresses);
            assert.ok(passed);
            assert.match(seen, /^http:\/\/.*\/ responded 20 times in a row, but no route was verified: /);
            assert.match(whyInconclusive ?? "", /has loaded its routes.*set --ingress-path/);
        }
        const broken = await startProxies({ cp1: EMPTY, cp2: () => 502 }).verify([]);
        assert.equal(broken.passed, false);
    });

    it("says what the routes return only if there are any", async () => {
        const pair = startProxies({ cp1: EMPTY, cp2: EMPTY });
        for (const [ingresses, reason] of [
            [[], /its routes: found no Ingress or HTTPRoute that covers .*; set --ingress-path/],
            [WEB, /its routes: through \S+, every Ingress and HTTPRoute returns 400, 404 or /],
        ] as const) {
            assert.match(await pair.whyInconclusive(ingresses), reason);
            assert.match((await pair.verify(ingresses)).whyInconclusive ?? "", reason);
        }
    });

    it("requires a status below 400 for a given route, whatever other hosts return", async () => {
        const route = { hostHeader: "web.test", path: "/health" };
        const { passed, seen } = await startProxies({ cp1: EMPTY, cp2: EMPTY }).verify(WEB, route);
        assert.equal(passed, false);
        assert.match(seen, /^http:\/\/web\.test\/health through 127\.0\.0\.1:\d+ returns 404$/);
        const good = await startProxies({ cp1: EMPTY, cp2: () => 302 }).verify(WEB, route);
        assert.deepEqual(good, { passed: true, seen: "http://web.test/health responded 20 times in a row" });
    });

    it("sends the host name (SNI) if the controller terminates TLS", async () => {
        const tls = testCa().issue("127.0.0.1", new Date(Date.now() + 86_400_000));
        const routes: Routes = (host) => (host === "second.test" ? 200 : 404);
        const pair = startProxies({ cp1: routes, cp2: routes }, tls);
        const { seen } = await pair.verify([ingress("first.test", "/"), ingress("second.test", "/")]);
        assert.equal(seen, "https://second.test/ responded 20 times in a row");
    });

    it("fails on unexpected output", async () => {
        const options = { inventory: sampleInventory(), route: undefined, api: apiWith(WEB) };
        for (const stdout of ["", "Welcome to lb1\n"]) {
            const remote = new FakeRemote({ curl: { stdout } });
            assert.equal((await ingressCheck(remote, options, "cp2")).passed, false);
        }
    });

    it("is known to be inconclusive before any change, if no route differs from the default response", async () => {
        const same = { cp1: LOADED, cp2: LOADED };
        const none = [ingress("web.test", "/")];
        assert.match(await startProxies(same).whyInconclusive(none), /has loaded its routes.*set --ingress-path/);
        assert.equal(await startProxies(same).whyInconclusive(WEB), undefined);
        assert.equal(
            await startProxies(same).whyInconclusive(none, { hostHeader: undefined, path: "/api" }),
            undefined,
        );
        assert.equal(await startProxies(same).whyInconclusive(none, undefined, ["cp1"]), undefined);
    });

    it("is sent by another control plane if the load balancer is external", async () => {
        const options = { inventory: inventoryWithHook("/own-balancer"), route: undefined, api: apiWith(WEB) };
        const remote = new FakeRemote({ curl: { stdout: "proven http://web.test/api\n" } }, ["cp1"]);
        assert.equal((await ingressCheck(remote, options, "cp2")).passed, true);
        assert.deepEqual(
            remote.requests.map(({ host }) => host),
            ["cp1", "cp3"],
        );
        await assert.rejects(
            ingressCheck(new FakeRemote({}, ["cp1", "cp2", "cp3"]), options, "cp2"),
            /no control plane can probe the ingress of cp2: cp1: .*; cp3: .*; cp2: /,
        );
    });

    it("is sent by a control plane if the load balancers lack curl", async () => {
        const proxies = startProxies({ cp1: LOADED, cp2: LOADED });
        const options = { inventory: await proxies.inventory(), api: apiWith(WEB) };
        const exec = (host, script) => LOCAL_SHELL.exec(host, host.name.startsWith("lb") ? `PATH=\n${script}` : script);
        const { passed, seen } = await ingressCheck({ exec }, options, "cp2");
        assert.ok(passed && proxies.requests.includes("cp2 /api"), seen);
    });

    it("compares with the other host even when slow routes of another port have used up the search time", async () => {
        const inventory = await startProxies({ cp1: EMPTY, cp2: EMPTY }).inventory();
        const exec = (host, script) => LOCAL_SHELL.exec(host, script.replace(/search_seconds=\d+/, "search_seconds=0"));
        const { passed, seen } = await ingressCheck({ exec }, { inventory, api: apiWith(WEB) }, "cp2");
        assert.ok(passed, seen);
    });

    describe("with HTTPRoutes", () => {
        const match = (value, more = {}) => ({ path: { type: "PathPrefix", value }, ...more });
        const httpRoute = (hostnames, matches, parentRefs = []) => ({
            metadata: { namespace: "shop" },
            spec: { hostnames, parentRefs, rules: [{ matches, backendRefs: [{ name: probedAt("/api") }] }] },
        });
        const SHOP = { httproutes: [httpRoute(["shop.test"], [match("/api")])] };
        const FOREIGN = {
            httproutes: Array.from({ length: 25 }, (_, index) => httpRoute([`${index}.foreign.test`], [match("/")])),
        };
        const verify = async (pair: Proxies, api, hosts?) =>
            ingressCheck(LOCAL_SHELL, { inventory: await pair.inventory(hosts), api }, "cp2");

        it("passes only once the controller has loaded them", async () => {
            assert.equal((await verify(startProxies({ cp1: LOADED, cp2: EMPTY }), apiWith([], SHOP))).passed, false);
            assert.deepEqual(await verify(startProxies({ cp1: LOADED, cp2: LOADED }), apiWith([], SHOP)), {
                passed: true,
                seen: "http://shop.test/api responded 20 times in a row",
            });
        });

        it("takes the host name from the Gateway's listener if the route has none", async () => {
            const listeners = ["other", "web"].map((name) => ({ name, hostname: `*.${name}.test` }));
            const api = apiWith([], {
                gateways: [{ metadata: { namespace: "edge", name: "public" }, spec: { listeners } }],
                httproutes: [
                    httpRoute(undefined, [match("/api")], [{ namespace: "edge", name: "public", sectionName: "web" }]),
                ],
            });
            assert.match(
                (await verify(startProxies({ cp1: LOADED, cp2: LOADED }), api)).seen,
                /^http:..any.web.test.api /,
            );
        });

        it("requests only what a plain GET matches", async () => {
            const matches = [
                match("/post", { method: "POST" }),
                match("/header", { headers: [{ name: "a", value: "b" }] }),
                match("/query", { queryParams: [{ name: "a", value: "b" }] }),
                { path: { type: "RegularExpression", value: "/a.*" } },
                match("/api", { method: "GET" }),
            ];
            const pair = startProxies({ cp1: LOADED, cp2: LOADED });
            await verify(pair, apiWith([], { httproutes: [httpRoute(["shop.test"], matches)] }));
            assert.deepEqual(new Set(pair.requests), new Set(["cp1 /", "cp1 /api", "cp2 /api"]));
        });

        it("is not failed or weakened by the routes of a Gateway that is not behind the load balancers", async () => {
            const own: Routes = (host) => (host.endsWith("foreign.test") ? 404 : 200);
            const api = apiWith([], FOREIGN);
            assert.ok((await verify(startProxies({ cp1: EMPTY, cp2: EMPTY }), api)).passed);
            assert.ok((await verify(startProxies({ cp1: () => NO_RESPONSE, cp2: own }), api)).passed);
            assert.ok((await verify(startProxies({ cp1: own, cp2: own }), api, ["cp2"])).passed);
            assert.ok(!(await verify(startProxies({ cp1: LOADED, cp2: EMPTY }), apiWith(WEB, FOREIGN))).passed);
        });

        it("ignores HTTPRoutes if it may not list them, but not if the API fails", async () => {
            const pair = startProxies({ cp1: LOADED, cp2: LOADED });
            assert.ok((await verify(pair, apiWith(WEB, 403))).passed);
            await assert.rejects(verify(pair, apiWith([], 503)), /503/);
        });
    });

    it("is skipped if no ingress is behind the load balancers", async () => {
        const inventory = { ...sampleInventory(), loadBalancers: [] };
        assert.equal(
            await whyIngressInconclusive(LOCAL_SHELL, { inventory, route: undefined, api: apiWith([]) }),
            undefined,
        );
    });
});
