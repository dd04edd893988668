import assert from "node:assert/strict";
import { parseWorkloadsConfig } from "../../../model/workloadsConfig";
import { validWorkloads } from "../hostile/rightConfigs";

type Application = NonNullable<(typeof validWorkloads)["applications"]>[number];

const [web] = validWorkloads.applications!;
const withAnother = (change: Partial<Application>) =>
    parseWorkloadsConfig({ ...validWorkloads, applications: [web, { ...web, ...change }] });

describe("applications", () => {
    it("have unique names within a namespace", () => {
        assert.throws(
            () => withAnother({ host: "shop.example.org" }),
            /applications\[1\]\.name: default\/web is already applications\[0\]; each needs its own/,
        );
        withAnother({ host: "shop.example.org", namespace: "shop" });
    });

    it("have unique host names, because requests could reach either", () => {
        assert.throws(
            () => withAnother({ name: "shop" }),
            /applications\[1\]\.host: web\.example\.org is already applications\[0\]; each needs its own/,
        );
    });
});
