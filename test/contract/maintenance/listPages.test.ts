import assert from "node:assert/strict";
import { readJson, writeJson } from "../../../maintenance/adapters/kubernetes/client/apiRequests";
import { readApis } from "../../../maintenance/adapters/kubernetes/client/apiResources";
import { freshReads } from "../../../maintenance/adapters/kubernetes/client/freshReads";
import { componentCrashes, sandboxFailures } from "../../../maintenance/adapters/kubernetes/componentCrashes";
import { evictionsAreWatched } from "../../../maintenance/drain/evictions/tryEvictions";
import { mayListAllPods } from "../../../maintenance/doctor/workloadFacts";
import { refusal, startRebootApi, type FakeResponse, type RebootApi } from "./rebootApi";

/** A page with the objects of these names, and its continue token. */
const page = (next: string, ...names: readonly string[]): FakeResponse => ({
    body: { metadata: { continue: next }, items: names.map((name) => ({ metadata: { name } })) },
});

describe("long lists over the Kubernetes API", () => {
    let server: RebootApi | undefined;
    afterEach(() => server?.close());
    const names = async (answer: (next: string | null) => FakeResponse) => {
        server = await startRebootApi(({ query }) => answer(query.get("continue")));
        const nodes = await freshReads(server.api).list("v1/nodes");
        return nodes.map(({ metadata }) => metadata?.name);
    };

    it("are read one page at a time", async () => {
        const seen = await names((next) => (next === null ? page("two", "w1", "w2") : page("", "w3")));
        assert.deepEqual(seen, ["w1", "w2", "w3"]);
        assert.deepEqual(
            server?.requests.map(({ query }) => Object.fromEntries(query)),
            [{ limit: "500" }, { limit: "500", continue: "two" }],
        );
    });

    it("are relisted from the start if the continue token has expired", async () => {
        let isForgotten = false;
        const seen = await names((next) => {
            if (next !== null) isForgotten = true;
            if (next !== null) return refusal(410, "The provided continue parameter is too old");
            return isForgotten ? page("", "w1", "w3") : page("two", "w1", "w2");
        });
        assert.deepEqual(seen, ["w1", "w3"]);
    });

    it("may be empty, with null for their items", async () => {
        assert.deepEqual(await names(() => ({ body: { metadata: {}, items: null } })), []);
    });

    for (const read of [
        ...[componentCrashes, mayListAllPods, readApis, sandboxFailures],
        function evictionWatchers(api) {
            return evictionsAreWatched(freshReads(api));
        },
        function nodes(api) {
            return freshReads(api).list("v1/nodes");
        },
    ]) {
        it(`are not empty for ${read.name} if a proxy responds with 200 and something else`, async () => {
            server = await startRebootApi(() => ({ body: { message: "login required" } }));
            await assert.rejects(read(server.api), /response .*is not a (list|Kubernetes object)/);
        });
    }

    for (const body of [{ status: "error", data: null }, { kind: "Status", metadata: {}, status: "Failure" }, null]) {
        it(`and single objects are an error if the response is 200 and ${JSON.stringify(body)}`, async () => {
            server = await startRebootApi(() => ({ body: body ?? "<html>Log in</html>" }));
            const error = /response .*is not a Kubernetes object/;
            await assert.rejects(readJson(server.api, "/api/v1/namespaces/kube-system/configmaps/a"), error);
            await assert.rejects(freshReads(server.api).read("v1/nodes", "w1"), error);
        });
    }

    it("and writes are an error if the response is 200 and a login page", async () => {
        server = await startRebootApi(() => ({ body: Buffer.from("<html>Log in</html>") }));
        const error = /response for \/api\/v1\/nodes\/w1 is not a Kubernetes object; .* log in to any proxy/;
        await assert.rejects(writeJson(server.api, "DELETE", { path: "/api/v1/nodes/w1" }), error);
    });

    it("and deletions may be confirmed by a Status", async () => {
        const body = { kind: "Status", metadata: {}, status: "Success" };
        server = await startRebootApi(() => ({ body }));
        assert.deepEqual(await writeJson(server.api, "DELETE", { path: "/api/v1/nodes/w1" }), body);
    });

    it("are refused with the server's own message", async () => {
        const reason = 'nodes is forbidden: User "eve" cannot list resource "nodes"';
        await assert.rejects(
            names(() => refusal(403, reason)),
            { code: 403, reason },
        );
    });

    it("fail if any page fails", async () => {
        const seen = names((next) => (next === null ? page("two", "w1") : refusal(500, "etcd is gone")));
        await assert.rejects(seen, /etcd is gone/);
    });
});
