import assert from "node:assert/strict";
import { ApiError } from "../../maintenance/ports/apiErrors";
import { createBody, patchBody, readJson } from "../../maintenance/adapters/kubernetes/client/apiRequests";
import { systemClock } from "../../maintenance/base/clock";
import { importObjects } from "../../maintenance/export/importObjects";
import { startApiServer } from "./startApiServer";

const MAPS = "/api/v1/namespaces/default/configmaps";
const COUNT = 100;
const map = (name, a = "imported") => ({
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { namespace: "default", name },
    data: { a },
});

describe("an import of many objects of one kind, on a real API server", function () {
    this.timeout(10 * 60_000);
    let server;
    before(async () => {
        server = await startApiServer();
    });
    after(() => server?.stop());

    /** @param onList runs when the list of all ConfigMaps has been read */
    async function importMaps(prefix, onList = async () => undefined) {
        const methods = [];
        async function call(request, options) {
            if (request.path.startsWith(MAPS)) methods.push(request.method);
            const body = await server.api.call(request, options);
            if (request.path === "/api/v1/configmaps") await onList();
            return body;
        }
        const maps = Array.from({ length: COUNT }, (_, index) => map(`${prefix}-${index}`));
        const watch = { clock: systemClock, begin: () => undefined };
        const imported = await importObjects({ call }, maps, { force: false, dryRun: false }, watch);
        return { methods, results: imported.map(({ result }) => result) };
    }
    const all = (value, count = COUNT) => Array.from({ length: count }, () => value);

    it("sends one request for each new object, and none for one that is unchanged", async () => {
        assert.deepEqual(await importMaps("new"), { methods: all("PATCH"), results: all("created") });
        assert.deepEqual(await importMaps("new"), { methods: [], results: all("unchanged") });
        const edit = { path: `${MAPS}/new-0`, query: { fieldManager: "operator" }, object: { data: { a: "theirs" } } };
        await patchBody(server.api, "merge", edit);
        const results = ["conflict", ...all("unchanged", COUNT - 1)];
        assert.deepEqual(await importMaps("new"), { methods: ["GET", "PATCH"], results });
    });

    it("treats an object that appears after the list as existing", async () => {
        const { results } = await importMaps("raced", async () => {
            for (const object of [map("raced-0"), map("raced-1", "theirs")])
                await createBody(server.api, { path: MAPS, query: { fieldManager: "operator" }, object });
        });
        assert.deepEqual(results, ["unchanged", "conflict", ...all("created", COUNT - 2)]);
        const { metadata } = await readJson(server.api, `${MAPS}/raced-0`);
        assert.deepEqual(
            metadata.managedFields.map(({ manager }) => manager),
            ["operator"],
        );
    });

    it("needs no permission to list the kind", async () => {
        const { results } = await importMaps("confined", () => Promise.reject(new ApiError(403, "forbidden", [])));
        assert.deepEqual(results, all("created"));
    });
});
