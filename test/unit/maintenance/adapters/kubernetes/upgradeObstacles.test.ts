import assert from "node:assert/strict";
import { openApiCaller } from "../../../../../maintenance/adapters/kubernetes/client/apiCaller";
import { readKubeconfig } from "../../../../../maintenance/adapters/kubernetes/client/kubeconfig";
import { removedApisInUse } from "../../../../../maintenance/adapters/kubernetes/upgradeObstacles";
import { webhooksWithoutBackend } from "../../../../../maintenance/adapters/kubernetes/webhookBackends";
import { Duration } from "../../../../../model/duration";
import { Version } from "../../../../../model/version";
import { startApiServer, type Responses, type TestApiServer } from "../../../../fakes/apiServer";
import { testCa, type TestCa } from "../../../../fakes/testCertificates";

const MISSING = { status: 404, body: { message: "not found" } };
const FORBIDDEN = { status: 403, body: { message: "forbidden" } };
const list = (...items: object[]) => ({ body: { items } });

describe("preflight findings for an upgrade", () => {
    let ca: TestCa;
    const servers: TestApiServer[] = [];

    /** An API client for a new fake server, which returns 404 for all other paths. */
    async function open(answers: Responses) {
        const orMissing = new Proxy(answers, { get: (known, path: string) => known[path] ?? MISSING });
        const server = await startApiServer(ca, orMissing);
        servers.push(server);
        const cluster = { server: server.url, "certificate-authority-data": btoa(ca.pem) };
        const text = JSON.stringify({
            clusters: [{ name: "c", cluster }],
            users: [{ name: "u", user: { token: "t0ken" } }],
            contexts: [{ name: "x", context: { cluster: "c", user: "u" } }],
            "current-context": "x",
        });
        return openApiCaller(readKubeconfig({ subject: "test", text }), [server.url], Duration.seconds(60));
    }

    before(() => void (ca = testCa()));
    afterEach(() => Promise.all(servers.splice(0).map((server) => server.close())));

    describe("removed APIs", () => {
        const TARGET = Version.parse("1.37.1");
        const TABLE = [{ apiVersion: "shop.test/v1beta1", resource: "carts", removedIn: "1.37" }];
        const sample = (resource: string, release: string, subresource = "") =>
            `apiserver_requested_deprecated_apis{group="shop.test",removed_release="${release}",resource="${resource}",subresource="${subresource}",version="v1beta1"} 1\n`;
        const metrics = (...samples: string[]) =>
            `# TYPE apiserver_requested_deprecated_apis gauge\n${samples.join("")}up 1\n`;
        const cart = (name: string, version = "v1beta1") => ({
            metadata: {
                namespace: "shop",
                name,
                managedFields: [
                    { manager: "operator", apiVersion: "shop.test/v1" },
                    { manager: "helm", apiVersion: `shop.test/${version}` },
                ],
            },
        });
        const responsesWith = (...carts: object[]) => ({
            "/apis/shop.test": {
                body: { versions: [{ groupVersion: "shop.test/v1beta1" }, { groupVersion: "shop.test/v1" }] },
            },
            "/apis/shop.test/v1beta1": { body: { resources: [{ name: "carts" }] } },
            "/apis/shop.test/v1beta1/carts": FORBIDDEN,
            "/apis/shop.test/v1": { body: { resources: [{ name: "carts" }] } },
            "/apis/shop.test/v1/carts": list(...carts),
        });

        it("reports each API once that the target version lacks and that any API server has seen requested", async () => {
            const first = metrics(sample("a", "1.37"), sample("later", "1.38"), sample("never", ""));
            const second = metrics(sample("a", "1.37", "status"), sample("b", "1.9"));
            const blockers = await removedApisInUse(await open({}), [first, second], TARGET);
            assert.deepEqual(
                blockers.map((finding) => finding.split(",")[0]),
                ["Kubernetes 1.37 removes shop.test/v1beta1 a", "Kubernetes 1.9 removes shop.test/v1beta1 b"],
            );
            assert.match(
                blockers[0]!,
                /annotation k8s.io\/deprecated .*--audit-log-path.* restarting every API server/,
            );
        });

        it("names five objects and their managers, without a request in the removed version", async () => {
            const api = await open(responsesWith(cart("new", "v1"), ...[..."abcdefg"].map((name) => cart(name))));
            const names = [..."abcde"].map((name) => `shop/${name} (field manager helm)`).join(", ");
            const [finding, ...others] = await removedApisInUse(api, [], TARGET, TABLE);
            assert.ok(finding!.includes(`carts, but it was used to write ${names} and 2 more: migrate`), finding);
            assert.deepEqual(others, []);
        });

        it("lists in the removed version if no other serves the resource", async () => {
            const api = await open({
                ...responsesWith(),
                "/apis/shop.test/v1": { body: { resources: [{ name: "orders" }] } },
                "/apis/shop.test/v1beta1/carts": list(cart("a")),
            });
            assert.match((await removedApisInUse(api, [], TARGET, TABLE)).join(), /shop\/a/);
        });

        it("joins clients and objects, and takes the release from the table if the metric has none", async () => {
            const api = await open(responsesWith(cart("a")));
            const blockers = await removedApisInUse(
                api,
                [metrics(sample("carts", ""))],
                Version.parse("1.37.0-rc.1"),
                TABLE,
            );
            assert.equal(blockers.length, 1);
            assert.match(blockers[0]!, /^Kubernetes 1.37 .* clients have requested it .* write shop\/a/);
        });

        it("accepts an API that the target still serves, that is unused, or that is not served today", async () => {
            const used = await open(responsesWith(cart("a")));
            assert.deepEqual(
                await removedApisInUse(used, [metrics(sample("carts", "1.37"))], Version.parse("1.36.9"), TABLE),
                [],
            );
            const unused = await open(responsesWith(cart("a", "v1")));
            assert.deepEqual(await removedApisInUse(unused, [], TARGET, TABLE), []);
            const disabled = await open({ ...responsesWith(cart("a")), "/apis/shop.test/v1beta1": MISSING });
            assert.deepEqual(await removedApisInUse(disabled, [], TARGET, TABLE), []);
        });

        for (const path of ["/apis/shop.test/v1beta1", "/apis/shop.test/v1/carts"]) {
            it(`fails if ${path} cannot be read`, async () => {
                const api = await open({ ...responsesWith(), [path]: FORBIDDEN });
                await assert.rejects(removedApisInUse(api, [], TARGET, TABLE), /403/);
            });
        }
    });

    describe("webhooks", () => {
        const clientConfig = (namespace: string) => ({ service: { namespace, name: "hook" } });
        const hook = (name: string, failurePolicy = "Fail") => ({
            name,
            failurePolicy,
            clientConfig: clientConfig(name),
        });
        const configuration = (...webhooks: object[]) => list({ metadata: { name: "policy" }, webhooks }, {});
        const cluster = (validating: object[], mutating: object[] = [], crds: object[] = []) => ({
            "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations": configuration(...validating),
            "/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations": configuration(...mutating),
            "/apis/apiextensions.k8s.io/v1/customresourcedefinitions": list(...crds),
        });
        const service = (namespace: string, type: string, ...slices: (object[] | null)[]) => ({
            [`/api/v1/namespaces/${namespace}/services/hook`]: { body: { spec: { type } } },
            [`/apis/discovery.k8s.io/v1/namespaces/${namespace}/endpointslices`]: list(
                ...slices.map((endpoints) => ({ endpoints })),
            ),
        });

        it("reports those whose Service is missing or has no ready endpoint", async () => {
            const conversion = { strategy: "Webhook", webhook: { clientConfig: clientConfig("gone") } };
            const crds = [{ metadata: { name: "carts.shop.test" }, spec: { conversion } }, { spec: {} }];
            const api = await open({
                ...cluster([hook("gone")], [hook("down")], crds),
                ...service("down", "ClusterIP", null, [{ conditions: { ready: false } }]),
            });
            const [validating, mutating, converting, ...others] = await webhooksWithoutBackend(api);
            assert.match(validating!, /^webhook gone of Validating\w+ policy .* gone\/hook does not exist: restore/);
            assert.match(mutating!, /^webhook down of Mutating\w+ policy .* down\/hook has no ready endpoint: restore/);
            assert.match(converting!, /^the conversion webhook of \w+ carts.shop.test .* gone\/hook does not exist/);
            assert.deepEqual(others, []);
        });

        it("accepts ready endpoints, failurePolicy Ignore, URLs and ExternalName Services", async () => {
            const url = { ...hook("url"), clientConfig: { url: "https://hook.test" } };
            const api = await open({
                ...cluster([hook("up"), hook("unset"), hook("gone", "Ignore"), url, hook("external")]),
                ...service("up", "ClusterIP", null, [
                    { conditions: { ready: false } },
                    { conditions: { ready: true } },
                ]),
                ...service("unset", "ClusterIP", [{ conditions: {} }]),
                ...service("external", "ExternalName"),
            });
            assert.deepEqual(await webhooksWithoutBackend(api), []);
        });

        it("fails if a Service cannot be read", async () => {
            const api = await open({ ...cluster([hook("a")]), "/api/v1/namespaces/a/services/hook": FORBIDDEN });
            await assert.rejects(webhooksWithoutBackend(api), /403/);
        });
    });
});
