import { z } from "zod";
import { clusterSchema } from "../../../model/clusterConfig";
import { workloadsSchema } from "../../../model/workloadsConfig";
import { endlessTexts } from "./hostileTexts";
import { validText } from "./acceptedTexts";
import { validClusters, validWorkloads } from "./rightConfigs";
import { stringKeys } from "./stringKeys";

/** A pattern that backtracks would take minutes, and hit the suite's timeout. */
describe("a string of 100,000 characters", () => {
    for (const [name, schema, inputs] of [
        ["a cluster's configuration", clusterSchema, validClusters],
        ["the configuration of workloads", workloadsSchema, [validWorkloads]],
    ] as const) {
        it(`is validated in time at every key of ${name}`, () => {
            for (const key of stringKeys(schema)) {
                for (const text of endlessTexts(validText(inputs, key) ?? "")) z.core.safeParse(key.schema, text);
            }
        });
    }
});
