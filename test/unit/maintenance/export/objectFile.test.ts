import assert from "node:assert/strict";
import fc from "fast-check";
import { parseYaml } from "../../../../maintenance/export/kubernetesYaml";
import { objectFile } from "../../../../maintenance/export/objectFile";
import type { ApiResource } from "../../../../maintenance/adapters/kubernetes/client/apiResources";
import { yamlDocuments } from "../../../../steps/yaml";
import { awkwardSpec } from "../../../contract/maintenance/awkwardValues";
import { manyObjects } from "../../../contract/maintenance/manyObjects";

const kind = (apiVersion: string, name: string): ApiResource => {
    return { apiVersion, name, kind: "X", namespaced: true, verbs: [] };
};
const ROLES = kind("rbac.authorization.k8s.io/v1", "clusterroles");
const object = (name: string, namespace?: string) => {
    return { apiVersion: "v1", kind: "X", metadata: { name, ...(namespace && { namespace }) } };
};
const pathOf = (name: string, namespace?: string, of = ROLES) => objectFile(of, object(name, namespace)).path;

describe("an object's file", () => {
    it("is in its namespace's directory, under its kind and group", () => {
        assert.equal(pathOf("web", "shop", kind("apps/v1", "deployments")), "shop/deployments.apps/web.yaml");
        assert.equal(pathOf("shop", undefined, kind("v1", "namespaces")), "shop/namespaces/shop.yaml");
        assert.equal(pathOf("admin"), "_cluster/clusterroles.rbac.authorization.k8s.io/admin.yaml");
    });

    it("has a name that every file system accepts", () => {
        const file = (name: string) => pathOf(name).split("/").at(-1);
        assert.equal(file("system:node"), "system%3anode.yaml");
        assert.equal(file(".hidden"), "%2ehidden.yaml");
        assert.equal(file("con.fig"), "%63on.fig.yaml");
        assert.equal(file("config"), "config.yaml");
        assert.equal(pathOf("x", "aux").split("/")[0], "%61ux");
    });

    it("has a unique name, even on a case-insensitive file system", async () => {
        const names = fc.string({ unit: fc.constantFrom("a", "A", ":", ".", "-", "ä", "\\", " "), maxLength: 253 });
        await fc.assert(
            fc.property(names, names, (one, other) => {
                fc.pre(one !== other);
                assert.notEqual(pathOf(one).toLowerCase(), pathOf(other).toLowerCase());
            }),
        );
        const long = "a".repeat(252);
        assert.notEqual(pathOf(`${long}b`), pathOf(`${long}c`));
        assert.ok((pathOf(`${long}b`).split("/").at(-1) ?? "").length < 255);
    });

    it("round-trips the object, whatever strings, numbers and keys it contains", async () => {
        await fc.assert(
            fc.property(awkwardSpec, (spec) => {
                const given = { ...object("x"), spec };
                assert.deepEqual(parseYaml(objectFile(ROLES, given).text, assert.fail)[0]?.value, given);
            }),
            { seed: 29, numRuns: 1000 },
        );
    });

    it("escapes what kubectl rejects or reads differently", () => {
        for (const [value, written] of [
            ["\x93", String.raw`"\u0093"`],
            ["a\u2028b", String.raw`"a\u2028b"`],
            ["\ta\nb\n", String.raw`"\ta\nb\n"`],
            ["0b-1", '"0b-1"'],
        ])
            assert.equal(objectFile(ROLES, { ...object("x"), value }).text.split("value: ")[1], `${written}\n`);
    });

    it("is plain YAML for ordinary objects, with block scalars", () => {
        for (const one of manyObjects()) assert.equal(objectFile(ROLES, one).text, yamlDocuments([one]));
    });
});
