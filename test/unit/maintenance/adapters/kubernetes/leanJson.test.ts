import assert from "node:assert/strict";
import { parseLean } from "../../../../../maintenance/adapters/kubernetes/leanJson";

/** As the API server writes it: the last of an object's metadata. */
const pod = (name: string, fields: object) => ({
    metadata: { name, labels: { app: "shop" }, managedFields: [{ manager: "kubelet" }, { fieldsV1: fields }] },
    spec: { containers: [{ name: "c" }] },
});

const lean = (object: object) => parseLean(Buffer.from(JSON.stringify(object)));

describe("JSON of an API server, read lean", () => {
    it("has everything but the managed fields, which are left out of each object", () => {
        const items = [pod("a", { "f:spec": {} }), pod("b", { 'k:{"name":"c"}': { ".": {} } })];
        const read = lean({ items }) as { items: object[] };
        const metadata = { labels: { app: "shop" } };
        const spec = { containers: [{ name: "c" }] };
        assert.deepEqual(read.items, [
            { metadata: { name: "a", ...metadata }, spec },
            { metadata: { name: "b", ...metadata }, spec },
        ]);
    });

    it("is read as a whole where the end of the managed fields cannot be told", () => {
        const object = pod("a", { 'v:[{"x":1}]': {} });
        assert.deepEqual(lean(object), object);
    });

    it("keeps text that speaks of managed fields", () => {
        const object = { metadata: { annotations: { applied: '{"metadata":{"name":"a","managedFields":[{}]}}' } } };
        assert.deepEqual(lean(object), object);
    });

    it("is refused when it is none", () => assert.throws(() => parseLean(Buffer.from("<html>")), SyntaxError));
});
