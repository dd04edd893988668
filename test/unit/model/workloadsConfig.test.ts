import assert from "node:assert/strict";
import { parseWorkloadsConfig } from "../../../model/workloadsConfig";
import { validWorkloads } from "../hostile/rightConfigs";

type Application = NonNullable<(typeof validWorkloads)["applications"]>[number];

const [web] = validWorkloads.applications!;
const withAnother = (change: Partial<Application>) =>
    parseWorkloadsConfig({ ...validWorkloads, applications: [web, { ...web, ...change }] });

describe("applications", () => {
    it("have unique names, even across namespaces, because Pulumi's resources are named after them", () => {
        for (const namespace of ["default", "shop"])
            assert.throws(
                () => withAnother({ host: "shop.example.org", namespace }),
                /applications\[1\]\.name: web is already applications\[0\]; each needs its own/,
            );
    });

    it("have unique host names, because requests could reach either", () => {
        assert.throws(
            () => withAnother({ name: "shop" }),
            /applications\[1\]\.host: web\.example\.org is already applications\[0\]; each needs its own/,
        );
    });
});
