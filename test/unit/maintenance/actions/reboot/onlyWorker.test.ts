import assert from "node:assert/strict";
import { checkedReboot } from "../../../../fakes/checkedPlans";
import { sampleNode, samplePod, sampleDisruptionFacts } from "../../checks/disruption/sampleDisruptionFacts";

describe("the plan for the only worker", () => {
    const healthy = sampleDisruptionFacts();
    const facts = {
        ...healthy,
        inventory: { ...healthy.inventory, hosts: healthy.inventory.hosts.filter(({ name }) => !/^w[23]$/.test(name)) },
        nodes: ["cp1", "cp2", "cp3", "w1"].map((name) => sampleNode(name)),
        pods: [samplePod("w1", "coredns-1", { namespace: "kube-system", owner: "Deployment/coredns" })],
    };
    const selection = { hosts: [], roles: ["worker" as const], onlyRequired: false };
    const options = { selection, maxParallelWorkers: 1, policy: "block" as const, surge: false, runId: "r1" };

    it("relies on control planes for pods that tolerate their taint, such as cluster DNS", () => {
        const planned = checkedReboot(facts, options);
        assert.ok(planned.kind === "plan", JSON.stringify(planned));
        assert.deepEqual(planned.plan.steps, [{ role: "worker", hosts: ["w1"] }]);
    });

    it("is refused if the control planes lack the capacity", () => {
        const full = { cpu: 1950, memory: 0 };
        const nodes = facts.nodes.map((node) => ({ ...node, requested: full }));
        const planned = checkedReboot({ ...facts, nodes }, options);
        assert.ok(planned.kind === "refused");
        assert.match(planned.blockers.join(), /coredns-1 of w1 fits onto no other node/);
    });
});
