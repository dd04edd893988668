import assert from "node:assert/strict";
import { openPodControl } from "../../../maintenance/adapters/kubernetes/podControl";
import { list, refusal, startRebootApi } from "./rebootApi";
import { servingPods } from "../../../maintenance/drain/servingPods";

const POD = { namespace: "shop", name: "web-a", uid: "a" };

describe("the pods that serve on a node", () => {
    let server;
    afterEach(() => server.close());

    async function listServingPods({ port = {}, spec = {}, own = {}, other = {} }) {
        const ownerReferences = [{ kind: "DaemonSet", name: "web", controller: true }];
        const endpoints = [
            { targetRef: { uid: "a" }, nodeName: "w1", conditions: { ready: true, serving: true }, ...own },
            { targetRef: { uid: "b" }, nodeName: "w2", conditions: { ready: true, serving: true }, ...other },
        ];
        const labels = { "kubernetes.io/service-name": "web" };
        const objects = {
            pods: { metadata: { ...POD, ownerReferences }, spec: { nodeName: "w1" } },
            endpointslices: { metadata: { namespace: "shop", labels }, ports: [{ name: "http", ...port }], endpoints },
            services: { metadata: { namespace: "shop", name: "web" }, spec },
        };
        server = await startRebootApi(({ path }) => list(objects[path.split("/").at(-1)]));
        return servingPods(server.reads, ["w1"]);
    }

    const usual = { isReplaceable: true, servesUdp: false, hasLocalNodePort: false };
    const terminating = { conditions: { ready: false, serving: true, terminating: true } };
    for (const [title, cluster, expected] of [
        ["a DaemonSet's", {}, {}],
        ["a terminating pod", { own: terminating }, {}],
        ["a pod with a UDP port", { port: { protocol: "UDP" } }, { servesUdp: true }],
        [
            "a pod with a health check port",
            { port: { protocol: "UDP" }, spec: { externalTrafficPolicy: "Local", healthCheckNodePort: 30000 } },
            {},
        ],
        [
            "a pod behind a node-local NodePort",
            { spec: { externalTrafficPolicy: "Local" } },
            { hasLocalNodePort: true },
        ],
        [
            "a node-local pod with clients outside the cluster",
            { spec: { internalTrafficPolicy: "Local", type: "NodePort" } },
            { isReplaceable: false },
        ],
        [
            "a pod that is published when unready",
            { spec: { publishNotReadyAddresses: true } },
            { isReplaceable: false },
        ],
        ["the last ready pod", { other: terminating }, { isReplaceable: false }],
        ["a pod whose sibling is on the same node", { other: { nodeName: "w1" } }, { isReplaceable: false }],
    ])
        it(`include ${title}`, async () =>
            assert.deepEqual(await listServingPods(cluster), [
                { ...POD, node: "w1", nodeWorkload: "shop/DaemonSet/web", ...usual, ...expected },
            ]));

    for (const [title, cluster] of [
        ["an unready pod", { own: { conditions: { ready: false, serving: false } } }],
        ["a pod that is only scraped", { port: { name: "http-metrics" } }],
        ["a pod whose clients stop with its node", { spec: { internalTrafficPolicy: "Local", type: "ClusterIP" } }],
    ])
        it(`exclude ${title}`, async () => assert.deepEqual(await listServingPods(cluster), []));

    it("are marked unready by a patch that keeps their other conditions", async () => {
        server = await startRebootApi(() => ({ body: {} }));
        assert.equal(await openPodControl(server.api).markUnready(POD, { dryRun: true }), undefined);
        const [{ method, path, query, contentType, body }] = server.requests;
        assert.deepEqual(
            [method, path, query.get("dryRun"), contentType],
            ["PATCH", "/api/v1/namespaces/shop/pods/web-a/status", "All", "application/strategic-merge-patch+json"],
        );
        assert.deepEqual(
            body.status.conditions.map(({ type, status }) => `${type} ${status}`),
            ["Ready False"],
        );
    });

    for (const [code, expected] of [
        [403, "the reason"],
        [404, undefined],
    ])
        it(`are not marked after a ${code}, which is no error`, async () => {
            server = await startRebootApi(() => refusal(code, "the reason"));
            assert.equal(await openPodControl(server.api).markUnready(POD, { dryRun: false }), expected);
        });
});
