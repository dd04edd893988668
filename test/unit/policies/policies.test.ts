import assert from "node:assert/strict";
import { policiesOf } from "../../../policies/engine/policies";
import { budgetAllowsEviction } from "../../../policies/rules/budgetAllowsEviction";
import { imageTag } from "../../../policies/rules/imageTag";
import { budget, deployment, resource } from "./sample";

const BLOCKED = [deployment("web"), budget("web", { minAvailable: 3 })];

/**
 * Calls the policies as the engine does.
 * @param outputsOf what stack policies get; by default nothing, as while the provider is unknown
 */
async function preview(stack, { outputsOf = () => ({}), config = {}, rules = [imageTag, budgetAllowsEviction] } = {}) {
    const reported: string[] = [];
    const policies = policiesOf(rules);
    const reporter = (name) => (message) => reported.push(`${name}: ${message}`);
    const getConfig = () => config;
    for (const each of stack) {
        const args = { ...each, props: each.properties, opts: {}, getConfig };
        for (const policy of policies) await policy.validateResource?.(args, reporter(policy.name));
    }
    const resources = stack.map((each) => ({ ...each, props: outputsOf(each), opts: {} }));
    for (const policy of policies) await policy.validateStack?.({ resources, getConfig }, reporter(policy.name));
    return reported;
}

describe("the pack's policies", () => {
    it("check the inputs of objects whose provider is unknown", async () => {
        assert.match((await preview(BLOCKED)).join("\n"), /^budget-allows-eviction: PodDisruptionBudget \S*web: .*$/);
    });

    it("check the inputs, not what the cluster has made of them", async () => {
        const scaled = deployment("web", { replicas: 9 }).properties;
        const outputsOf = ({ type, properties }) => (type.endsWith(":Deployment") ? scaled : properties);
        assert.equal((await preview(BLOCKED, { outputsOf })).length, 1);
    });

    it("report each object of which they know nothing", async () => {
        const reported = await preview(BLOCKED, { rules: [budgetAllowsEviction] });
        assert.match(reported.join("\n"), /^not-checked: PodDisruptionBudget web: .* \(budget-allows-eviction\)$/m);
    });

    it("leave out an exempt object", async () => {
        assert.deepEqual(await preview(BLOCKED, { config: { exempt: ["*/web"] } }), []);
    });

    for (const type of ["helm.sh/v3:Chart", "helm.sh/v4:Chart", "helm.sh/v3:Release", "yaml/v2:ConfigFile"]) {
        const chart = resource(`kubernetes:${type}`, "queue", {});

        it(`report ${type} without children, and still check the other workloads`, async () => {
            const reported = await preview([...BLOCKED, chart]);
            assert.match(reported.join("\n"), /^budget-allows-eviction: .*\nnot-checked: \w+ queue: .*doctor -f`$/);
        });
    }

    it("take a chart with children as checked", async () => {
        const parent = resource("kubernetes:helm.sh/v4:Chart", "queue", {});
        assert.deepEqual(await preview([parent, { ...deployment("web"), parent }]), []);
    });
});
