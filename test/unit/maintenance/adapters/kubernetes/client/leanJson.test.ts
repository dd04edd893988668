import assert from "node:assert/strict";
import { parseLean } from "../../../../../../maintenance/adapters/kubernetes/client/leanJson";

/** As the API server writes it, with managedFields last in the metadata. */
const pod = (name: string, fields: object) => ({
    metadata: { name, labels: { app: "shop" }, managedFields: [{ manager: "kubelet" }, { fieldsV1: fields }] },
    spec: { containers: [{ name: "c" }] },
});

const lean = (object: object) => parseLean(Buffer.from(JSON.stringify(object)));

describe("parsing API responses without managedFields", () => {
    it("keeps everything except each object's managedFields", () => {
        const items = [pod("a", { "f:spec": {} }), pod("b", { 'k:{"name":"c"}': { ".": {} } })];
        const read = lean({ items }) as { items: object[] };
        const metadata = { labels: { app: "shop" } };
        const spec = { containers: [{ name: "c" }] };
        assert.deepEqual(read.items, [
            { metadata: { name: "a", ...metadata }, spec },
            { metadata: { name: "b", ...metadata }, spec },
        ]);
    });

    it("parses everything if the end of managedFields cannot be found", () => {
        const object = pod("a", { 'v:[{"x":1}]': {} });
        assert.deepEqual(lean(object), object);
    });

    it("keeps strings that mention managedFields", () => {
        const object = { metadata: { annotations: { applied: '{"metadata":{"name":"a","managedFields":[{}]}}' } } };
        assert.deepEqual(lean(object), object);
    });

    it("throws for invalid JSON", () => assert.throws(() => parseLean(Buffer.from("<html>")), SyntaxError));
});
