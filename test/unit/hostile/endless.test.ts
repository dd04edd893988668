import { z } from "zod";
import { clusterSchema } from "../../../model/clusterConfig";
import { workloadsSchema } from "../../../model/workloadsConfig";
import { endlessTexts } from "./hostileTexts";
import { rightText } from "./acceptedTexts";
import { rightClusters, rightWorkloads } from "./rightConfigs";
import { stringKeys } from "./stringKeys";

/** A pattern that backtracks would take minutes, and hit the suite's timeout. */
describe("a string of 100,000 characters", () => {
    for (const [name, schema, inputs] of [
        ["a cluster's configuration", clusterSchema, rightClusters],
        ["the configuration of workloads", workloadsSchema, [rightWorkloads]],
    ] as const) {
        it(`is validated in time at every key of ${name}`, () => {
            for (const key of stringKeys(schema)) {
                for (const text of endlessTexts(rightText(inputs, key) ?? "")) z.core.safeParse(key.schema, text);
            }
        });
    }
});
