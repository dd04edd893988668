import assert from "node:assert/strict";
import { objectLabel, type ApiObject } from "../../../../maintenance/export/apiObject";
import { selectObjects, type Selection } from "../../../../maintenance/export/selectObjects";

const RESOURCES = Object.entries({ ConfigMap: true, PersistentVolume: false, Namespace: false }).map(
    ([kind, namespaced]) => ({ apiVersion: "v1", kind, namespaced, name: "", verbs: [] }),
);
const object = (kind: string, name: string, namespace?: string, apiVersion = "v1"): ApiObject => {
    return { apiVersion, kind, metadata: { name, ...(namespace && { namespace }) } };
};

function select(objects: readonly ApiObject[], change: Partial<Selection> = {}) {
    const warnings: string[] = [];
    const selection = { namespaces: [], defaultNamespace: "context", likeKubectl: false, ...change };
    const selected = selectObjects(objects, RESOURCES, selection, (message) => warnings.push(message));
    return { selected, labels: selected.map(objectLabel), warnings };
}

describe("the objects of an import", () => {
    const chart = [object("ConfigMap", "a"), object("PersistentVolume", "b", "shop")];

    it("get the context's namespace if they need one, and lose a namespace that they cannot have", () => {
        assert.deepEqual(select(chart).labels, ["ConfigMap context/a", "PersistentVolume b"]);
    });

    it("get a namespace if their definition is in the same import", () => {
        const definition = {
            ...object("CustomResourceDefinition", "x", undefined, "apiextensions.k8s.io/v1"),
            spec: { group: "example.org", scope: "Namespaced", names: { kind: "Widget" } },
        };
        const { labels } = select([object("Widget", "w", undefined, "example.org/v1"), definition]);
        assert.equal(labels[0], "Widget context/w");
    });

    it("are filtered by --namespace, with a warning", () => {
        const { labels, warnings } = select([...chart, object("Namespace", "shop")], { namespaces: ["shop"] });
        assert.deepEqual(labels, ["ConfigMap shop/a", "Namespace shop"]);
        assert.deepEqual(warnings, ["skipped 1 of 3 objects: not in shop"]);
    });

    it("include cluster-scoped objects with -f and --namespace, unless there are other namespaces", () => {
        const options = { namespaces: ["shop"], likeKubectl: true };
        assert.deepEqual(select(chart, options).labels, ["ConfigMap shop/a", "PersistentVolume b"]);
        assert.deepEqual(select([...chart, object("ConfigMap", "c", "other")], options).labels, ["ConfigMap shop/a"]);
    });

    it("use the last of two definitions", () => {
        const last = { ...object("ConfigMap", "a", "context"), data: {} };
        const { selected, warnings } = select([object("ConfigMap", "a"), last]);
        assert.deepEqual(selected, [last]);
        assert.match(warnings.join(), /ConfigMap context\/a is defined more than once/);
    });
});
