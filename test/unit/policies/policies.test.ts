import assert from "node:assert/strict";
import { policyOf } from "../../../policies/engine/policies";
import { budgetAllowsEviction } from "../../../policies/rules/budgetAllowsEviction";
import { budget, deployment, resource } from "./sample";

describe("a stack rule, given a resource without outputs", () => {
    async function findings(type: string) {
        const stack = [deployment("web"), budget("web", { minAvailable: 3 }), resource(`kubernetes:${type}`, "x", {})];
        const resources = stack.map((each) => ({ ...each, props: each.properties, opts: {} }));
        const reported = [];
        await policyOf(budgetAllowsEviction).validateStack({ resources, getConfig: () => ({}) }, (message) =>
            reported.push(message),
        );
        return reported;
    }

    for (const type of ["helm.sh/v3:Chart", "helm.sh/v4:Chart", "helm.sh/v3:Release", "yaml/v2:ConfigFile"]) {
        it(`still checks the other workloads next to ${type}`, async () => {
            assert.equal((await findings(type)).length, 1);
        });
    }

    it("takes an autoscaler's target as unknown", async () => {
        assert.deepEqual(await findings("autoscaling/v2:HorizontalPodAutoscaler"), []);
    });
});
