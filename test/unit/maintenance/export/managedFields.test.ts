import assert from "node:assert/strict";
import { changedFields, conflictsBetween } from "../../../../maintenance/export/managedFields";

const element = { ".": {}, "f:name": {}, "f:value": {} };
const FIELDS = { "f:spec": { "f:replicas": {}, "f:env": { 'k:{"name":"A"}': element, 'k:{"name":"B"}': element } } };
const object = (replicas: number, env: Readonly<Record<string, string>>) => ({
    apiVersion: "v1",
    kind: "X",
    metadata: { name: "x", managedFields: [{ manager: "helm", fieldsV1: FIELDS }] },
    spec: { replicas, env: Object.entries(env).map(([name, value]) => ({ name, value })) },
});

describe("managed fields", () => {
    it("are narrowed to those that changed or were added", () => {
        assert.deepEqual(changedFields(FIELDS, object(2, { A: "1" }), object(2, { B: "1", A: "2" })), {
            "f:spec": { "f:env": { 'k:{"name":"A"}': { "f:value": {} }, 'k:{"name":"B"}': element } },
        });
    });

    it("keep what an earlier import has set", () => {
        const same = object(2, { A: "1", B: "1" });
        const earlier = { "f:spec": { "f:env": { 'k:{"name":"B"}': element } } };
        assert.deepEqual(changedFields(FIELDS, same, same, earlier), earlier);
    });

    it("conflict where a change touches them", () => {
        assert.deepEqual(conflictsBetween(object(2, { A: "1" }), object(3, { A: "1", C: "1" })), [
            { field: ".spec.replicas", manager: "helm" },
        ]);
    });
});
