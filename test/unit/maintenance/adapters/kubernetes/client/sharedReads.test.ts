import assert from "node:assert/strict";
import type { ClusterReads, ListFilter } from "../../../../../../maintenance/ports/clusterReads";
import { sharedReads } from "../../../../../../maintenance/adapters/kubernetes/client/sharedReads";
import { fakeClock } from "../../../../../fakes/fakeClock";

const pod = (name: string, nodeName: string, namespace = "shop") => ({
    metadata: { name, namespace },
    spec: { nodeName },
});

describe("shared reads", () => {
    let pods = [pod("a", "w1")];
    let requests: string[] = [];
    let failures = 0;
    const fakeList = (resource: string, where: ListFilter = {}) => {
        requests.push([resource, ...Object.values(where)].join(" "));
        return failures-- > 0 ? Promise.reject(new Error("no answer")) : Promise.resolve(pods);
    };
    const fresh = {
        list: fakeList,
        listMetadata: fakeList,
        read: (resource: string, name: string) => fakeList(resource, { name }).then(([first]) => first),
    } as unknown as ClusterReads;

    beforeEach(() => {
        pods = [pod("a", "w1"), pod("b", "w1"), pod("b", "w2", "other"), pod("c", "w2")];
        requests = [];
        failures = 0;
    });

    const namesOf = (found: readonly { readonly metadata?: { readonly name?: string } }[]) =>
        found.map(({ metadata }) => metadata?.name).join(" ");

    it("list a resource once, whatever each caller selects", async () => {
        const reads = sharedReads(fresh, fakeClock());
        const found = await Promise.all([
            reads.list("v1/pods"),
            reads.list("v1/pods", { node: "w2" }),
            reads.list("v1/pods", { namespace: "other" }),
            reads.list("v1/pods", { namespace: "shop", name: "b" }),
            reads.list("v1/pods", { node: "w9" }),
        ]);
        assert.deepEqual(found.map(namesOf), ["a b b c", "b c", "b", "b", ""]);
        assert.equal((await reads.read("v1/pods", "b", "other"))?.spec?.nodeName, "w2");
        assert.equal(await reads.read("v1/pods", "b", "nowhere"), undefined);
        assert.deepEqual(requests, ["v1/pods"]);
    });

    it("pass on a list by label or field, and one that may be forbidden in other namespaces", async () => {
        const asked = [];
        const list = async (...request) => (asked.push(request), []);
        const reads = sharedReads({ list, listMetadata: list }, fakeClock());
        const wanted = [
            ["v1/pods", { labels: { matchLabels: { app: "web" } } }],
            ["v1/events", { fields: { type: "Warning" } }],
            ["ceph.rook.io/v1/cephblockpools", { namespace: "ceph" }],
            ["v1/secrets", { namespace: "shop" }],
        ];
        for (const request of wanted.slice(0, -1)) await reads.list(...request);
        await reads.listMetadata(...wanted.at(-1));
        assert.deepEqual(asked, wanted);
    });

    it("list again if the list is stale or failed", async () => {
        const clock = fakeClock();
        const reads = sharedReads(fresh, clock);
        failures = 1;
        await assert.rejects(reads.list("v1/pods"), /no answer/);
        assert.equal(namesOf(await reads.list("v1/pods", { node: "w1" })), "a b");
        pods = [pod("new", "w1")];
        await clock.pause(5000);
        assert.equal(namesOf(await reads.list("v1/pods", { node: "w1" })), "a b");
        await clock.pause(1);
        assert.equal(namesOf(await reads.list("v1/pods", { node: "w1" })), "new");
    });

    it("list the endpoints of only one namespace, once for hundreds of nodes", async () => {
        const reads = sharedReads(fresh, fakeClock());
        const slices = (namespace: string) => reads.list("discovery.k8s.io/v1/endpointslices", { namespace });
        const found = await Promise.all([slices("shop"), slices("other"), slices("shop")]);
        assert.deepEqual(found.map(namesOf), ["a b c", "b", "a b c"]);
        assert.deepEqual(
            requests,
            ["shop", "other"].map((one) => `discovery.k8s.io/v1/endpointslices ${one}`),
        );
    });

    it("get a single ReplicaSet by name, instead of listing thousands of old ones", async () => {
        await sharedReads(fresh, fakeClock()).read("apps/v1/replicasets", "a", "shop");
        assert.deepEqual(requests, ["apps/v1/replicasets a"]);
    });
});
