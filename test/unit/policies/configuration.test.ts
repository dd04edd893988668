import assert from "node:assert/strict";
import { CLUSTER_RULE_NAMES, parseRuleConfiguration } from "../../../policies/rules/configuration";
import { RULES } from "../../../policies/rules/rules";
import { WORKLOAD_RULES } from "../../../policies/rules/workloadRules";
import example from "../../../examples/policies/policies.json";

describe("the policy configuration", () => {
    it("accepts the example, and every rule of the pack", () => {
        parseRuleConfiguration(example);
        assert.deepEqual(
            [...CLUSTER_RULE_NAMES, ...WORKLOAD_RULES.map(({ name }) => name)],
            RULES.map(({ name }) => name),
        );
    });

    for (const [json, words] of [
        [{ prestop: "disabled" }, /prestop/],
        [{ "pre-stop": "off" }, /pre-stop\.enforcementLevel/],
        [{ "pre-stop": { exempt: ["web"] } }, /pre-stop\.exempt\.0: must be namespace\/name/],
        [{ "pre-stop": { seconds: 0 } }, /pre-stop\.seconds/],
        [[], /expected object/],
    ])
        it(`refuses ${JSON.stringify(json)}`, () => assert.throws(() => parseRuleConfiguration(json), words));
});
